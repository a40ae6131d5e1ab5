import assert from 'node:assert/strict';
import { deletionRequestSchema } from '../../../../src/contract/intent/deletionRequest.ts';
import { runSchema } from '../../../../src/contract/intent/run.ts';
import { taskLogSchema, upidSchema } from '../../../../src/contract/intent/taskLog.ts';
import { taskAt } from '../../../../src/domain/model/taskAddress.ts';
import { knownTasks, taskLogText, taskOfRun, taskTitle } from '../../../../src/ui/changes/taskLogText.ts';

const upid = (start: string, type = 'qmclone', id = '9000'): string =>
  `UPID:pve1:0001A2B3:0012C4D5:${start}:${type}:${id}:ops@pve!console:`;
const run = (...items: (readonly [status: string, upid: string | null])[]) =>
  runSchema.parse({
    run_uuid: 'r1',
    state: 'running',
    cluster: 'lab',
    results: items.map(([status, proxmox_upid], index) => ({
      index,
      op: 'create',
      kind: 'qemu',
      vmid: 140 + index,
      status,
      proxmox_upid,
    })),
  });
const log = (fields: object) =>
  taskLogSchema.parse({
    cluster: 'lab',
    upid: upid('69200000'),
    state: 'stopped',
    exit_status: 'OK',
    read_at: Date.UTC(2026, 2, 1, 12, 30, 5) / 1000,
    lines: ['create full clone of drive scsi0', 'TASK OK'],
    left_out: 'none',
    ...fields,
  });

describe('the log of a task', () => {
  it('is a text with how the task stands first', () => {
    assert.equal(
      taskLogText(log({}), 'prod-api', 'lab (demo)'),
      `# Task ${upid('69200000')} of lab (demo), through prod-api, read 12:30:05 UTC.\n# It has ended: OK.\n\ncreate full clone of drive scsi0\nTASK OK\n`,
    );
  });

  it('claims no end that was not reported', () => {
    for (const state of ['running', 'odd', undefined])
      assert.doesNotMatch(
        taskLogText(log({ state, exit_status: null }), 'x', 'lab'),
        /It has ended/,
        String(state),
      );
    assert.match(taskLogText(log({ exit_status: null }), 'x', 'lab'), /ended without a status/);
    assert.match(taskLogText({ ...log({}), state: 'unknown' }, 'x', 'lab'), /not reported/);
  });

  it('says which lines are missing', () => {
    assert.match(taskLogText(log({ left_out: 'beginning' }), 'x', 'lab'), /beginning is left out/);
    assert.match(taskLogText(log({ left_out: 'end' }), 'x', 'lab'), /more than could be read/);
    assert.match(taskLogText(log({ left_out: 7 }), 'x', 'lab'), /Whether lines are missing/);
    assert.match(taskLogText(log({ lines: [] }), 'x', 'lab'), /No output so far/);
  });

  it('keeps control characters of a task out of the text', () => {
    assert.ok(!taskLogText(log({ lines: ['a\u001b[31mb\u202ec'] }), 'x', 'lab').includes('\u001b'));
  });

  it('is found by its cluster, whatever the key of that is', () => {
    assert.deepEqual(taskAt('cluster:main.site/a.b', 'UPID:x'), {
      connectionId: 'main',
      cluster: 'site/a.b',
      upid: 'UPID:x',
    });
    assert.equal(taskAt('guest:main.lab/105', 'UPID:x'), null);
  });

  it('is found for a run: the task under way, else the newest', () => {
    const [first, second] = [upid('69200000'), upid('69200010')];
    assert.equal(taskOfRun('c', run(['running', first], ['queued', null]))?.upid, first);
    assert.equal(taskOfRun('c', run(['succeeded', first], ['failed', second]))?.upid, second);
    assert.equal(taskOfRun('c', run(['queued', null])), null);
    assert.equal(taskOfRun('c', null), null);
  });

  it('is offered newest first', () => {
    const runs = [run(['succeeded', upid('69200000')], ['succeeded', upid('69200010')])];
    assert.deepEqual(
      knownTasks({ nameCluster: (key) => `${key} (demo)`, connectionId: 'c', runs, requests: [] }).map(
        ({ label }) => label,
      ),
      ['create vm 141 on lab (demo)', 'create vm 140 on lab (demo)'],
    );
  });

  it('is offered by what was done', () => {
    const asked = { cluster: 'lab', vmid: 105, kind: 'qemu', upid: upid('69200000') };
    const requests = ['rollback', 'destroy'].map((action, id) =>
      deletionRequestSchema.parse({ ...asked, id, action }),
    );
    assert.deepEqual(
      knownTasks({ nameCluster: (key) => `${key} (demo)`, connectionId: 'c', runs: [], requests }).map(
        ({ label }) => label,
      ),
      ['roll back lab (demo)/vm 105', 'destroy lab (demo)/vm 105'],
    );
  });

  it('has a title that is no path', () => {
    assert.equal(taskTitle(upid('69200000')), 'qmclone 9000 on pve1');
    assert.ok(!taskTitle('UPID:a/b:0:0:0:x/y:z/w:u:').includes('/'));
  });

  it('is named by the id of a task and by nothing else', () => {
    for (const good of [
      upid('69200000'),
      upid('6A', 'vzdump', ''),
      'UPID:pve1:1:2:3:srvreload:networking:root@pam:',
    ])
      assert.equal(upidSchema.safeParse(good).success, true, good);
    for (const bad of [
      '',
      'UPID',
      `${upid('69')}/../../x`,
      upid('69', 'a/b'),
      upid('69', 'x', '..\\..'),
      upid('69').replace('pve1', '../pve1'),
      `${upid('69')}\n`,
      upid('6g'),
    ])
      assert.equal(upidSchema.safeParse(bad).success, false, bad);
  });
});
