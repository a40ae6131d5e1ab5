import assert from 'node:assert/strict';
import { type FleetEvent, fleetEventKinds } from '../../../src/contract/model/fleetEvent.ts';
import type { MissingRight } from '../../../src/contract/model/missingRight.ts';
import type { TableRow } from '../../../src/contract/panels.ts';
import { eventTable } from '../../../src/ui/timeline/eventTable.ts';
import { buildEvent, buildFleet, builtAtMs } from '../../support/fleetBuilders.ts';
import { guestMove, haMove, openModel } from './support.ts';

const ago = (minutes: number): number => builtAtMs - minutes * 60_000;

function rowsOf(
  events: readonly FleetEvent[],
  guest: number | null = null,
  missingRights: MissingRight[] = [],
): readonly TableRow[] {
  const { model } = openModel({ demo: buildFleet('prod', { missingRights }) });
  return eventTable({
    model,
    choice: { cluster: 'cluster:demo.prod', guest, kinds: fleetEventKinds, range: 'hour' },
    picture: {
      events: events.map((event, index) => ({ connectionId: 'demo', event: { ...event, id: `e${index}` } })),
      completeFromMs: new Map(),
      recordedFromMs: new Map(),
      errors: new Map(),
      notices: new Map(),
      hasMore: false,
      isReading: false,
    },
    nowMs: builtAtMs,
  }).rows;
}

const changes = (rows: readonly TableRow[]): (string | undefined)[] =>
  rows.map(({ cells }) => cells.change?.text);
const heads = (rows: readonly TableRow[]): TableRow[] => rows.filter(({ partOf }) => partOf === undefined);

function task(type: string, minutes: number, vmid: number | null): FleetEvent {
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

describe('events that belong together', () => {
  const loss = [
    buildEvent({ atMs: ago(40) }),
    guestMove(40, 'running', 'nodeLost'),
    haMove(38, 'started', 'fence'),
    buildEvent({ kind: 'fencing', atMs: ago(38), from: 'offline', to: 'fence' }),
    haMove(36, 'fence', 'recovery'),
    guestMove(35, 'nodeLost', 'stopped', 'pve3', 'pve1'),
    haMove(35, 'recovery', 'started', 'pve3', 'pve1'),
    guestMove(34, 'stopped', 'running', 'pve1'),
    buildEvent({ kind: 'fencing', atMs: ago(30), from: 'fence', to: 'online' }),
  ];

  it('tell the loss of a node in one row, which unfolds its guests, and each of them what happened to it', () => {
    const rows = rowsOf(loss);
    const [node, ...others] = heads(rows);
    assert.equal(others.length, 0);
    assert.equal(node?.cells.what?.text, 'node pve3');
    assert.equal(node?.cells.change?.text, 'online again, lost 10 min · 1 guest runs again');
    assert.equal(node?.problem, true, 'that it is over does not make it good');
    const parts = rows.filter(({ partOf }) => partOf === node?.id);
    assert.deepEqual(changes(parts), [
      'online → lost',
      'lost → being fenced',
      'being fenced → online',
      'running on pve3 → running on pve1, down 6 min',
    ]);
    assert.equal(rows.filter(({ partOf }) => partOf === parts.at(-1)?.id).length, 6);
  });

  it('say while it lasts how many guests are down', () => {
    assert.deepEqual(changes(heads(rowsOf(loss.slice(0, 2)))), ['online → lost · 1 guest down']);
    assert.deepEqual(changes(heads(rowsOf(loss.slice(0, 8)))), [
      'online → being fenced · 1 guest runs again',
    ]);
  });

  it('stand by themselves on the page of a guest', () => {
    assert.deepEqual(changes(heads(rowsOf(loss, 101))), [
      'online again, lost 10 min',
      'running on pve3 → running on pve1, down 6 min',
    ]);
  });

  it('are a problem when a guest went off without anybody asking', () => {
    const shown = (...events: FleetEvent[]) =>
      heads(rowsOf(events)).map(({ cells, problem }) => [cells.change?.text, problem]);
    const stop = guestMove(20, 'running', 'stopped');
    assert.deepEqual(shown(stop), [['running on pve3 → stopped on pve3', true]]);
    assert.deepEqual(shown(task('qmshutdown', 20.1, 101), stop), [
      ['running on pve3 → stopped on pve3', false],
    ]);
    assert.ok(shown(task('stopall', 20.1, null), stop).every(([, problem]) => problem === false));
    assert.deepEqual(shown(stop, guestMove(19, 'stopped', 'running')), [
      ['running on pve3 again, down 1 min', true],
    ]);
  });

  it('are no problem when a task asked for it while nobody looked, or one of others that are hidden may have', () => {
    const isProblem = (events: readonly FleetEvent[], missing: MissingRight[] = []) =>
      rowsOf(events, null, missing).find(({ cells }) => /→ stopped/.test(cells.change?.text ?? ''))?.problem;
    const seenLate = { ...guestMove(5, 'running', 'stopped'), afterMs: ago(55) };
    assert.equal(isProblem([task('qmshutdown', 30, 101), seenLate]), false);
    assert.equal(isProblem([seenLate]), true);
    const right = { part: 'tasks', extent: 'all', privilege: 'Sys.Audit', path: '/' } as const;
    assert.equal(isProblem([seenLate], [right]), false);
  });

  it('are not what lies apart, nor tasks that moved nothing', () => {
    const rows = rowsOf([
      guestMove(50, 'running', 'stopped'),
      guestMove(20, 'stopped', 'running'),
      task('vzdump', 19.9, 101),
      task('qmshutdown', 10, 102),
    ]);
    assert.deepEqual(heads(rows), rows);
  });

  it('have the log of a task behind its row', () => {
    const [row] = rowsOf([task('vzdump', 20, 102)]);
    assert.deepEqual(row?.open, { kind: 'taskLog', id: 'cluster:demo.prod', upid: 'UPID:pve3:vzdump' });
  });
});
