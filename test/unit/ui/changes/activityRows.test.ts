import assert from 'node:assert/strict';
import { auditEntrySchema } from '../../../../src/contract/intent/audit.ts';
import { runSchema } from '../../../../src/contract/intent/run.ts';
import { activityMessages } from '../../../../src/ui/activity/activityMessages.ts';
import { activityRows } from '../../../../src/ui/activity/activityRows.ts';
import { destroyRequestMessages } from '../../../../src/ui/changes/destroyRequestMessages.ts';
import { operationName } from '../../../../src/ui/changes/operationText.ts';
import { formatGuestTitle } from '../../../../src/ui/changes/planText.ts';
import { requestStateMessages } from '../../../../src/ui/changes/requestStateMessages.ts';
import { runStateMessages } from '../../../../src/ui/changes/runStateMessages.ts';
import { commonMessages } from '../../../../src/ui/text/commonMessages.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { nowMs, requestWith, snapshotWith } from './approvalRequestSupport.ts';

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
const rowsOf = (...snapshots: Parameters<typeof snapshotWith>[0][]) =>
  activityRows(
    snapshots.map((fields) => snapshotWith(fields)),
    () => nowMs,
  );

describe('rows of the Activity view', () => {
  it('show a placeholder when there is no activity', () => {
    assert.deepEqual(
      rowsOf({}).map(({ label }) => label),
      [activityMessages.empty()],
    );
  });

  it('list the newest run of all servers first, and the journal last', () => {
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

  it('keep the last known runs after a failure, and skip servers without write support', () => {
    const rows = rowsOf(
      { runs: [run()], failure: 'prod-api: no answer.' },
      { connectionId: 'old', supportsChanges: false, runs: [run()] },
    );
    assert.deepEqual(
      rows.map(({ id }) => id),
      ['failure/api', 'run/api/aa-1'],
    );
    assert.equal(rows[0]?.state?.tone, 'unknown');
  });

  it('use the display names of clusters in runs and in the journal', () => {
    const snapshot = snapshotWith({ runs: [run()], entries: [{ ...entry(1, 1), cluster: 'prod' }] });
    const [row, journal] = activityRows(
      [{ ...snapshot, clusterNameOf: (key) => `${key} (demo)` }],
      () => nowMs,
    );
    assert.equal(row?.label, activityMessages.applyRun({ count: 0, cluster: 'lab (demo)' }));
    assert.match(journal?.children[0]?.label ?? '', /prod \(demo\)$/);
  });

  it("calculate ages with the server's clock", () => {
    const [row] = activityRows([snapshotWith({ runs: [run()] })], () => nowMs + 60_000);
    assert.match(row?.tooltip ?? '', messagePattern(commonMessages.ago, { age: '2m' }));
  });

  it('move the facts that do not fit to the tooltip and the accessible label', () => {
    const actor = 'an-operator-with-a-long-name';
    const [row] = rowsOf({ runs: [run({ actor })] });
    assert.deepEqual(
      [row?.description, row?.tooltip, row?.accessibleLabel].map((text) => text?.includes(actor)),
      [false, true, true],
    );
  });

  it('open the task log of a run, a run item and a journal entry', () => {
    const upid = 'UPID:pve1:0001:0002:69200000:qmcreate:140:root@pam:';
    const created = { index: 0, op: 'create', kind: 'qemu', vmid: 140, proxmox_upid: upid };
    const written = { ...entry(1, 5), cluster: 'lab', outcome: { upid, outcome: 'done' } };
    const [applied, journal] = rowsOf({
      runs: [run({ results: [{ ...created, status: 'succeeded' }] })],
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

  it('name the operations of a run on several guests', () => {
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
    const guests = (count: number): string => runStateMessages.guestCount({ count });
    assert.deepEqual(
      [
        labelOf('migrate', 'migrate', 'shutdown'),
        labelOf('start', 'start'),
        labelOf('start', 'stop', 'reset'),
      ],
      [
        `${runStateMessages.twoOperations({ first: operationName('migrate'), second: operationName('shutdown') })} ${guests(3)}`,
        `${operationName('start')} ${guests(2)}`,
        runStateMessages.multipleOperations({ subject: guests(3) }),
      ].map((operation) => activityMessages.operationRun({ operation, cluster: 'lab' })),
    );
  });

  it('open the approval request that a run created', () => {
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
    assert.equal(
      item?.label,
      `${operationName('delete')} ${formatGuestTitle({ kind: 'qemu', vmid: 105, name: 'db\ufffd01' })}`,
    );
    assert.deepEqual(item?.open?.argument, { connectionId: 'api', requestId: 42 });
  });

  it('show the current state of that request', () => {
    const upid = 'UPID:pve1:0001:0002:69200000:qmdestroy:105:root@pam:';
    const deletion = { index: 0, op: 'delete', kind: 'qemu', vmid: 105, deletion_request_id: 42 };
    const results = [{ ...deletion, status: 'delete-pending-approval', message: 'It waits.' }];
    const itemWith = (fields: object) => {
      const requests = [requestWith({ id: 42, ...fields })];
      return rowsOf({ requests, runs: [run({ results })] })[0]?.children[0];
    };
    assert.equal(itemWith({ state: 'pending' })?.description, requestStateMessages.needsYourApproval());
    assert.equal(itemWith({ id: 43 })?.description, runStateMessages.approvalRequested());
    const gone = itemWith({ state: 'succeeded', outcome: 'done', upid });
    assert.deepEqual([gone?.description, gone?.task?.upid], [destroyRequestMessages.succeeded(), upid]);
  });
});
