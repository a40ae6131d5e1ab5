import assert from 'node:assert/strict';
import { auditEntrySchema } from '../../../../src/contract/intent/audit.ts';
import { runSchema } from '../../../../src/contract/intent/run.ts';
import { activityRows } from '../../../../src/ui/activity/activityRows.ts';
import { nowMs, pictureWith, requestWith } from './deletionSupport.ts';

const run = (fields: object = {}) =>
  runSchema.parse({
    run_uuid: 'aa-1',
    cluster: 'lab',
    actor: 'mira',
    state: 'done',
    created_at: nowMs / 1000 - 60,
    results: [],
    ...fields,
  });
const entry = (seq: number, at: number) =>
  auditEntrySchema.parse({
    seq,
    entry_id: `e${seq}`,
    at,
    actor: 'tom',
    action: 'login',
    result: 'succeeded',
  });
const rowsOf = (...pictures: Parameters<typeof pictureWith>[0][]) =>
  activityRows(
    pictures.map((fields) => pictureWith(fields)),
    () => nowMs,
  );

describe('rows of the Activity view', () => {
  it('say what will be here while there is nothing', () => {
    assert.deepEqual(
      rowsOf({}).map(({ label }) => label),
      ['Runs and long tasks appear here.'],
    );
  });

  it('put the newest run of all servers first, and the journal last', () => {
    const rows = rowsOf(
      { runs: [run({ run_uuid: 'old', created_at: nowMs / 1000 - 500 })], entries: [entry(1, 5)] },
      { connectionId: 'b', runs: [run({ run_uuid: 'new' })], entries: [entry(1, 9)] },
    );
    assert.deepEqual(
      rows.map(({ id }) => id),
      ['run/b/new', 'run/api/old', 'journal'],
    );
    assert.deepEqual(
      rows.at(-1)?.children.map(({ id }) => id),
      ['entry/b/e1', 'entry/api/e1'],
    );
  });

  it('keep what was known beside the reason why it is not read, and never a server without a write side', () => {
    const rows = rowsOf(
      { runs: [run()], failure: 'prod-api: no answer.' },
      { connectionId: 'old', isOffered: false, runs: [run()] },
    );
    assert.deepEqual(
      rows.map(({ id }) => id),
      ['failure/api', 'run/api/aa-1'],
    );
    assert.equal(rows[0]?.state?.tone, 'unknown');
  });

  it('name clusters as the tree does, in runs and in the journal', () => {
    const picture = pictureWith({ runs: [run()], entries: [{ ...entry(1, 1), cluster: 'prod' }] });
    const [row, journal] = activityRows([{ ...picture, nameCluster: (key) => `${key} (demo)` }], () => nowMs);
    assert.match(row?.label ?? '', / \(demo\), /);
    assert.match(journal?.children[0]?.label ?? '', /prod \(demo\)$/);
  });

  it('reckon ages by the clock of the server that wrote the times', () => {
    const [row] = activityRows([pictureWith({ runs: [run()] })], () => nowMs + 60_000);
    assert.match(row?.description ?? '', /2 min ago/);
  });

  it('open the log of the task behind a run, a change and an entry of the journal', () => {
    const upid = 'UPID:pve1:0001:0002:69200000:qmcreate:140:root@pam:';
    const made = { index: 0, op: 'create', kind: 'qemu', vmid: 140, proxmox_upid: upid };
    const written = { ...entry(1, 5), cluster: 'lab', outcome: { upid, outcome: 'done' } };
    const [applied, journal] = rowsOf({
      runs: [run({ results: [{ ...made, status: 'succeeded' }] })],
      entries: [written, entry(2, 4)],
    });
    const task = { connectionId: 'api', cluster: 'lab', upid };
    const opened = { command: 'proxbox.intent.openTaskLog', argument: task };
    assert.deepEqual(applied?.task, task);
    assert.deepEqual(applied?.children[0]?.open, opened);
    assert.deepEqual(
      journal?.children.map(({ open }) => open),
      [opened, null],
    );
  });

  it('name what a run does with several guests', () => {
    const labelOf = (...ops: string[]) => {
      const results = ops.map((op, index) => ({
        index,
        op,
        kind: 'qemu',
        vmid: 101 + index,
        status: 'running',
      }));
      return rowsOf({ runs: [run({ results })] })[0]?.label;
    };
    assert.deepEqual(
      [
        labelOf('migrate', 'migrate', 'shutdown'),
        labelOf('start', 'start'),
        labelOf('start', 'stop', 'reset'),
      ],
      ['Migrate and Shut Down 3 guests on lab', 'Start 2 guests on lab', 'Operate 3 guests on lab'],
    );
  });

  it('open the request that a run left', () => {
    const [row] = rowsOf({
      runs: [
        run({
          results: [
            {
              index: 0,
              op: 'delete',
              kind: 'qemu',
              vmid: 105,
              name: 'db\n01',
              status: 'delete-pending-approval',
              deletion_request_id: 42,
            },
          ],
        }),
      ],
    });
    const [item] = row?.children ?? [];
    assert.equal(item?.label, 'delete vm 105 db\ufffd01');
    assert.deepEqual(item?.open?.argument, { connectionId: 'api', requestId: 42 });
  });

  it('say how that request stands by now', () => {
    const upid = 'UPID:pve1:0001:0002:69200000:qmdestroy:105:root@pam:';
    const asked = { index: 0, op: 'delete', kind: 'qemu', vmid: 105, deletion_request_id: 42 };
    const results = [{ ...asked, status: 'delete-pending-approval', message: 'It waits.' }];
    const itemWith = (fields: object) => {
      const requests = [requestWith({ id: 42, ...fields })];
      return rowsOf({ requests, runs: [run({ results })] })[0]?.children[0];
    };
    assert.equal(itemWith({ state: 'pending' })?.description, 'needs your decision');
    assert.equal(itemWith({ id: 43 })?.description, 'asked for · It waits.');
    const gone = itemWith({ state: 'succeeded', outcome: 'done', upid });
    assert.deepEqual([gone?.description, gone?.task?.upid], ['destroyed', upid]);
  });
});
