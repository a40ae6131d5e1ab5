import assert from 'node:assert/strict';
import type { ClusterTask, StateChange } from '../../src/aggregator/store/records/historyStore.ts';
import { buildNode, buildOfflineNode } from '../support/fleetBuilders.ts';
import { fleetWith, formatEvent, RecordedFleet } from '../unit/aggregator/collect/history/harness.ts';
import { describeOnEngines } from './support/engines.ts';

const baseMs = Date.UTC(2026, 0, 1);

function change(subject: string, state: string, atMs: number, over: Partial<StateChange> = {}): StateChange {
  return {
    subject,
    kind: 'node',
    state,
    node: null,
    atMs,
    afterMs: null,
    vmid: null,
    name: null,
    detail: null,
    isSilent: false,
    ...over,
  };
}

function task(number: number, over: Partial<ClusterTask> = {}): ClusterTask {
  return {
    upid: `UPID:pve1:0000000${number}:00000000:00000000:qmstart:10${number}:root@pam:`,
    type: 'qmstart',
    node: 'pve1',
    vmid: 100 + number,
    user: 'root@pam',
    startMs: baseMs + number,
    endMs: null,
    status: null,
    ...over,
  };
}

const withPve3 = (isOnline: boolean) =>
  fleetWith({
    nodes: ['pve1', 'pve2']
      .map((name) => buildNode(name))
      .concat(isOnline ? buildNode('pve3') : buildOfflineNode('pve3', 0)),
  });

describeOnEngines('timeline', (stores) => {
  it('records a change whose name contains a NUL character', async () => {
    const { history, db } = await stores.fresh();
    await history.apply('prod', [change('pve1', 'online', baseMs)]);
    await history.apply('prod', [change('pve1', 'offline', baseMs + 1, { name: 'a\0b' })]);
    assert.partialDeepStrictEqual(await db.selectFrom('timeline_events').select('name').execute(), [
      { name: 'a\ufffdb' },
    ]);
  });

  it("finds a cluster's settings by the prefix of a key", async () => {
    const { history } = await stores.fresh();
    const baseline = { seq: 1, readAtMs: baseMs, sources: [], settings: { 'created:nas:a': '1' } };
    await history.saveSettings('prod', 100, baseline, []);
    await history.saveSettings('prod', 101, { ...baseline, settings: { cores: '1' } }, []);
    await history.saveSettings('lab', 102, baseline, []);
    assert.deepEqual([...(await history.findSettings('prod', 'created:'))], [[100, baseline.settings]]);
  });

  it('adds the first settings of several guests, and keeps those that are stored', async () => {
    const { history } = await stores.fresh();
    const baseline = { seq: 1, readAtMs: baseMs, sources: [], settings: { cores: '1' } };
    const other = { ...baseline, settings: { cores: '2' } };
    await history.saveSettings('prod', 100, baseline, []);
    const added = new Map([101, 100].map((vmid) => [vmid, other]));
    assert.deepEqual(await history.addBaselines('prod', added), [100]);
    assert.deepEqual(await history.baseline('prod', 100), baseline);
    assert.deepEqual(await history.baseline('prod', 101), other);
  });

  it('keeps events and last states when it is reopened', async () => {
    const location = await stores.next();
    const first = await stores.open(location);
    const fleet = new RecordedFleet(first.history, stores.clock);
    await fleet.simulatePoll(withPve3(true));
    await fleet.simulatePoll(withPve3(false));
    await fleet.recorder.dispose();
    const reported = await fleet.eventSummaries();
    assert.deepEqual(reported, ['node node:pve3 online@pve3>offline@pve3']);

    const second = await stores.open(location);
    const again = new RecordedFleet(second.history, stores.clock);
    await again.simulatePoll(withPve3(false));
    assert.deepEqual(await again.eventSummaries(), reported);
    await again.simulatePoll(withPve3(true));
    assert.deepEqual((await again.eventSummaries()).slice(1), ['node node:pve3 offline@pve3>online@pve3']);
    assert.deepEqual(await second.history.listRecordedSince(), [
      { cluster: 'prod', sinceMs: baseMs + 5_000 },
    ]);
    await again.recorder.dispose();
  });

  it('writes a change once when several aggregators observe it', async () => {
    const location = await stores.next();
    const opened = [await stores.open(location), await stores.open(location), await stores.open(location)];
    const subjects = Array.from({ length: 40 }, (_, index) => `node:n${index}`);
    await Promise.all(
      opened.map(({ history }, index) =>
        history.apply(
          'prod',
          (index === 1 ? [...subjects].reverse() : subjects).map((subject) =>
            change(subject, 'online', baseMs, { isSilent: true }),
          ),
        ),
      ),
    );
    for (const state of ['offline', 'online', 'offline']) {
      const atMs = baseMs + 1_000;
      await Promise.all(
        opened.map(({ history }) =>
          history.apply(
            'prod',
            subjects.map((subject) => change(subject, state, atMs)),
          ),
        ),
      );
    }
    const { events } = await opened[0]!.history.page({}, null, 1_000);
    assert.equal(events.length, 3 * subjects.length);
    assert.equal(new Set(events.map(({ id }) => id)).size, events.length);
  });

  it('skips an older observation and returns the stored state', async () => {
    const { history } = await stores.fresh();
    await history.apply('prod', [change('quorum', 'quorate', baseMs, { isSilent: true })]);
    await history.apply('prod', [
      change('quorum', 'notQuorate', baseMs + 10),
      change('quorum', 'quorate', baseMs + 20),
    ]);
    const [subject] = await history.apply('prod', [change('quorum', 'notQuorate', baseMs + 15)]);
    assert.deepEqual([subject?.state, subject?.atMs], ['quorate', baseMs + 20]);
    assert.deepEqual((await history.page({}, null, 10)).events.map(formatEvent), [
      'node quorum notQuorate>quorate',
      'node quorum quorate>notQuorate',
    ]);
  });

  it('pages without duplicates or gaps, and filters events', async () => {
    const { history } = await stores.fresh();
    for (const cluster of ['lab', 'prod']) {
      await history.apply(
        cluster,
        Array.from({ length: 25 }, (_, index) =>
          // Five events share each timestamp, so a page can end among them.
          change(`vm:${100 + index}`, 'started', baseMs + Math.floor(index / 5), {
            kind: index % 2 === 0 ? 'service' : 'guest',
            vmid: 100 + index,
            node: index < 10 ? 'pve1' : 'pve2',
          }),
        ),
      );
    }
    const ids: string[] = [];
    for (let before = null as Awaited<ReturnType<typeof history.page>>['next']; ; ) {
      const page = await history.page({}, before, 7);
      ids.push(...page.events.map(({ id }) => id));
      before = page.next;
      if (before === null) break;
    }
    assert.equal(ids.length, 50);
    assert.equal(new Set(ids).size, 50);
    const count = async (filter: Parameters<typeof history.page>[0]): Promise<number> =>
      (await history.page(filter, null, 1_000)).events.length;
    assert.equal(await count({ cluster: 'lab' }), 25);
    assert.equal(await count({ cluster: 'lab', vmid: 103 }), 1);
    assert.equal(await count({ node: 'pve1' }), 20);
    assert.equal(await count({ kinds: ['guest', 'task'] }), 24);
    assert.equal(await count({ kinds: [] }), 50);
    assert.equal(await count({ sinceMs: baseMs + 1, untilMs: baseMs + 2 }), 20);
  });

  it('stores a task once and adds its result', async () => {
    const { history } = await stores.fresh();
    await history.saveTasks('prod', [task(1), task(2)]);
    await history.saveTasks('prod', [task(1, { endMs: baseMs + 99, status: 'OK' }), task(2)]);
    await history.saveTasks('prod', [task(1)]);
    await history.saveTasks('prod', []);
    assert.deepEqual(
      (await history.page({ kinds: ['task'] }, null, 10)).events.map(({ vmid, endMs, to }) => [
        vmid,
        endMs,
        to,
      ]),
      [
        [102, null, null],
        [101, baseMs + 99, 'OK'],
      ],
    );
  });

  it('prunes by age and count, and reports since when it is complete', async () => {
    const { history } = await stores.fresh();
    await history.apply('prod', [
      change('began', 'read', baseMs, { isSilent: true }),
      ...Array.from({ length: 20 }, (_, index) =>
        change('node:pve1', index % 2 === 0 ? 'offline' : 'online', baseMs + index),
      ),
      change('node:pve2', 'removed', baseMs + 1),
    ]);
    await history.prune(baseMs + 5, 1_000);
    assert.equal((await history.page({}, null, 100)).events.length, 15);
    assert.deepEqual(await history.listRecordedSince(), [{ cluster: 'prod', sinceMs: baseMs + 5 }]);
    assert.deepEqual((await history.lastStates('prod')).map(({ subject }) => subject).sort(), [
      'began',
      'node:pve1',
    ]);
    await history.prune(baseMs, 4);
    const { events } = await history.page({}, null, 100);
    assert.deepEqual(
      events.map(({ atMs }) => atMs - baseMs),
      [19, 18, 17, 16],
    );
    assert.deepEqual(await history.listRecordedSince(), [{ cluster: 'prod', sinceMs: baseMs + 16 }]);
    // A pruned task is not restored by the next task list.
    await history.saveTasks('prod', [task(3, { startMs: baseMs + 3 })]);
    assert.equal((await history.page({}, null, 100)).events.length, 4);
  });

  it('stores the baseline of a large cluster in one call', async () => {
    const { history } = await stores.fresh();
    const changes = Array.from({ length: 5_000 }, (_, index) =>
      change(`vm:${100 + index}`, 'started', baseMs, { isSilent: true }),
    );
    await history.apply('prod', changes);
    assert.equal((await history.lastStates('prod')).length, 5_000);
    assert.equal((await history.page({}, null, 10)).events.length, 0);
  });
});
