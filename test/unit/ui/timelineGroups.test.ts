import assert from 'node:assert/strict';
import { type HistoryEntry, historyKinds } from '../../../src/contract/model/history.ts';
import type { MissingPrivilege } from '../../../src/contract/model/missingPrivilege.ts';
import type { TableRow } from '../../../src/contract/pages/pageElements.ts';
import { guestStateMessages } from '../../../src/domain/states/guestStateMessages.ts';
import { changeTextMessages } from '../../../src/ui/changes/changeTextMessages.ts';
import { eventTable } from '../../../src/ui/history/eventTable.ts';
import { historyPageMessages } from '../../../src/ui/history/historyPageMessages.ts';
import { recordedStateMessages } from '../../../src/ui/history/recordedStateMessages.ts';
import { buildEvent, buildFleet, builtAtMs } from '../../support/fleetBuilders.ts';
import { guestEvent, haEvent, openModel } from './support.ts';

const ago = (minutes: number): number => builtAtMs - minutes * 60_000;

function rowsOf(
  events: readonly HistoryEntry[],
  guest: number | null = null,
  missingReadPrivileges: MissingPrivilege[] = [],
): readonly TableRow[] {
  const { model } = openModel({ demo: buildFleet('prod', { missingReadPrivileges }) });
  return eventTable({
    model,
    filter: { cluster: 'cluster:demo.prod', guest, kinds: historyKinds, range: 'hour' },
    snapshot: {
      events: events.map((event, index) => ({ connectionId: 'demo', event: { ...event, id: `e${index}` } })),
      completeFromMs: new Map(),
      recordedFromMs: new Map(),
      errors: new Map(),
      notices: new Map(),
      gaps: [],
      hasMore: false,
      isLoading: false,
    },
    nowMs: builtAtMs,
  }).rows;
}

const changes = (rows: readonly TableRow[]): (string | undefined)[] =>
  rows.map(({ cells }) => cells.change?.text);
const heads = (rows: readonly TableRow[]): TableRow[] =>
  rows.filter(({ parentId }) => parentId === undefined);

function task(type: string, minutes: number, vmid: number | null): HistoryEntry {
  return buildEvent({
    kind: 'task',
    subject: `task:UPID:pve3:${type}`,
    vmid,
    from: null,
    to: 'OK',
    detail: type,
    user: 'root@pam',
    atMs: ago(minutes),
    endMs: ago(minutes - 0.1),
  });
}

const online = recordedStateMessages.online();
const offline = recordedStateMessages.offline();
const fencing = recordedStateMessages.fencing();
const runningOn = (node: string): string =>
  recordedStateMessages.onNode({ state: guestStateMessages.running(), node });
const stopOnPve3 = `${runningOn('pve3')} → ${recordedStateMessages.onNode({ state: guestStateMessages.stopped(), node: 'pve3' })}`;
const nodeSummary = historyPageMessages.afterOffline({
  change: historyPageMessages.repeatedState({ state: online }),
  duration: '10m',
});
const guestSummary = historyPageMessages.afterDowntime({
  change: `${runningOn('pve3')} → ${runningOn('pve1')}`,
  duration: '6m',
});

describe('groups of timeline events', () => {
  const loss = [
    buildEvent({ atMs: ago(40) }),
    guestEvent(40, 'running', 'nodeLost'),
    haEvent(38, 'started', 'fence'),
    buildEvent({ kind: 'fencing', atMs: ago(38), from: 'offline', to: 'fence' }),
    haEvent(36, 'fence', 'recovery'),
    guestEvent(35, 'nodeLost', 'stopped', 'pve3', 'pve1'),
    haEvent(35, 'recovery', 'started', 'pve3', 'pve1'),
    guestEvent(34, 'stopped', 'running', 'pve1'),
    buildEvent({ kind: 'fencing', atMs: ago(30), from: 'fence', to: 'online' }),
  ];

  it('summarize a node failure in one row that expands to its guests and their events', () => {
    const rows = rowsOf(loss);
    const [node, ...others] = heads(rows);
    assert.equal(others.length, 0);
    assert.equal(node?.cells.what?.text, changeTextMessages.node({ name: 'pve3' }));
    assert.equal(
      node?.cells.change?.text,
      historyPageMessages.guestsRecovered({ change: nodeSummary, count: 1 }),
    );
    assert.equal(node?.hasProblem, true, 'an outage remains a problem after it has ended');
    const parts = rows.filter(({ parentId }) => parentId === node?.id);
    assert.deepEqual(changes(parts), [
      `${online} → ${offline}`,
      `${offline} → ${fencing}`,
      `${fencing} → ${online}`,
      guestSummary,
    ]);
    assert.equal(rows.filter(({ parentId }) => parentId === parts.at(-1)?.id).length, 6);
  });

  it('count the affected guests during an outage', () => {
    assert.deepEqual(changes(heads(rowsOf(loss.slice(0, 2)))), [
      historyPageMessages.guestsDown({ change: `${online} → ${offline}`, count: 1 }),
    ]);
    assert.deepEqual(changes(heads(rowsOf(loss.slice(0, 8)))), [
      historyPageMessages.guestsRecovered({ change: `${online} → ${fencing}`, count: 1 }),
    ]);
  });

  it('are not nested when the page is filtered to a guest', () => {
    assert.deepEqual(changes(heads(rowsOf(loss, 101))), [nodeSummary, guestSummary]);
  });

  it('are a problem if a guest stopped unexpectedly', () => {
    const shown = (...events: HistoryEntry[]) =>
      heads(rowsOf(events)).map(({ cells, hasProblem }) => [cells.change?.text, hasProblem]);
    const stop = guestEvent(20, 'running', 'stopped');
    assert.deepEqual(shown(stop), [[stopOnPve3, true]]);
    assert.deepEqual(shown(task('qmshutdown', 20.1, 101), stop), [[stopOnPve3, false]]);
    assert.ok(shown(task('stopall', 20.1, null), stop).every(([, problem]) => problem === false));
    assert.deepEqual(shown(stop, guestEvent(19, 'stopped', 'running')), [
      [
        historyPageMessages.afterDowntime({
          change: historyPageMessages.repeatedState({ state: runningOn('pve3') }),
          duration: '1m',
        }),
        true,
      ],
    ]);
  });

  it('are not a problem if a task requested the stop during a gap, or a hidden task may have', () => {
    const isProblem = (events: readonly HistoryEntry[], missing: MissingPrivilege[] = []) =>
      rowsOf(events, null, missing).find(({ cells }) => cells.change?.text === stopOnPve3)?.hasProblem;
    const seenLate = { ...guestEvent(5, 'running', 'stopped'), afterMs: ago(55) };
    assert.equal(isProblem([task('qmshutdown', 30, 101), seenLate]), false);
    assert.equal(isProblem([seenLate]), true);
    const right = { part: 'tasks', extent: 'all', privilege: 'Sys.Audit', path: '/' } as const;
    assert.equal(isProblem([seenLate], [right]), false);
  });

  it('exclude events that are far apart and tasks that change no state', () => {
    const rows = rowsOf([
      guestEvent(50, 'running', 'stopped'),
      guestEvent(20, 'stopped', 'running'),
      task('vzdump', 19.9, 101),
      task('qmshutdown', 10, 102),
    ]);
    assert.deepEqual(heads(rows), rows);
  });

  it('give one row to a creation and its task, unless that failed or is unrelated', () => {
    const creation = buildEvent({
      kind: 'action',
      subject: 'qemu/140',
      vmid: 140,
      detail: 'intent_create_qemu',
      user: 'root@pam',
      actor: 'mira',
      result: 'succeeded',
      atMs: ago(20),
    });
    const own = task('qmcreate', 20, 140);
    const counts = (other: HistoryEntry) => {
      const rows = rowsOf([other, creation]);
      return [heads(rows).length, rows.length];
    };
    for (const nested of [own, task('qmclone', 20, 9000)]) assert.deepEqual(counts(nested), [1, 2]);
    for (const change of [{ to: 'no space' }, { vmid: 141 }, { actor: 'tom' }, { atMs: ago(30) }])
      assert.deepEqual(counts({ ...own, ...change }), [2, 2]);
    assert.equal(
      heads(rowsOf([task('qmclone', 20, 9000), own, creation, { ...creation, vmid: 141 }])).length,
      2,
    );
  });

  it("open a task's log from its row", () => {
    const [row] = rowsOf([task('vzdump', 20, 102)]);
    assert.deepEqual(row?.open, { kind: 'taskLog', id: 'cluster:demo.prod', upid: 'UPID:pve3:vzdump' });
  });
});
