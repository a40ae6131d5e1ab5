import assert from 'node:assert/strict';
import { createMemoryHistory } from '../../../../../src/aggregator/collect/history/memoryHistory.ts';
import type { HistoryStore } from '../../../../../src/aggregator/store/records/historyStore.ts';
import { emptyRecords, type FleetRecords } from '../../../../../src/contract/model/fleet.ts';
import { FakeClock, settle } from '../../../../support/fakeClock.ts';
import {
  buildCluster,
  buildError,
  buildFencing,
  buildFleet,
  buildGroup,
  buildGuest,
  buildLrm,
  buildMaster,
  buildNode,
  buildOfflineNode,
  buildResource,
  buildRule,
} from '../../../../support/fleetBuilders.ts';
import { toListResult } from '../../../../support/listResults.ts';
import { fleetWith, formatEvent, RecordedFleet, roundMs } from './harness.ts';

const nodes = ['pve1', 'pve2'].map((name) => buildNode(name));
const withPve3 = (node: Parameters<typeof buildNode>[1]): FleetRecords =>
  fleetWith({ nodes: [...nodes, buildNode('pve3', node)] });

describe("a cluster's timeline", () => {
  let fleet: RecordedFleet;
  beforeEach(async () => {
    fleet = new RecordedFleet();
    await fleet.simulatePoll(fleetWith());
  });

  /** Applies these snapshots and returns all recorded events. */
  const eventsAfter = async (...snapshots: FleetRecords[]): Promise<string[]> => {
    for (const snapshot of snapshots) await fleet.simulatePoll(snapshot);
    return fleet.eventSummaries();
  };

  it('loses no events when the clock is wrong at startup', async () => {
    let clock = new FakeClock();
    const rightMs = clock.now();
    const store = createMemoryHistory(1_000, { now: () => clock.now() });
    const lost = fleetWith({ nodes: [buildNode('pve1'), buildNode('pve2', { online: false })] });
    /** Starts a recorder with its own clock, applies one snapshot and stops. */
    const start = async (startMs: number, snapshot: FleetRecords): Promise<number> => {
      clock = new FakeClock(startMs);
      const started = new RecordedFleet(store, clock, { clusterTimeMs: rightMs });
      await started.simulatePoll(snapshot);
      await started.recorder.dispose();
      return (await started.events()).length;
    };
    await start(rightMs, fleetWith());
    const before = await start(rightMs + 60_000, lost);
    const wrong = await start(rightMs + 40 * 86_400_000, fleetWith());
    assert.ok(wrong > before, 'nothing was removed');
    assert.ok((await start(rightMs + 120_000, lost)) > wrong, 'later changes are recorded');
  });

  it("prunes events that are old by the cluster's clock too", async () => {
    const { store, clock } = fleet;
    const later = new RecordedFleet(store, new FakeClock(clock.now() + 40 * 86_400_000));
    await settle();
    assert.deepEqual(await later.events(), []);
    await later.recorder.dispose();
  });

  it('records only its start time for the first snapshot', async () => {
    assert.deepEqual(
      (await fleet.events()).map(({ kind, subject, from, to, detail }) => [kind, subject, from, to, detail]),
      [['reading', 'reading', null, 'read', 'began']],
    );
    assert.deepEqual(await fleet.store.listRecordedSince(), [
      { cluster: 'prod', sinceMs: fleet.clock.now() },
    ]);
    assert.deepEqual(await eventsAfter(fleetWith(), fleetWith()), []);
  });

  it('records HA resources that change, move, appear and disappear', async () => {
    const [first] = buildFleet('prod').resources;
    assert.ok(first);
    const change = (over: Partial<typeof first>): FleetRecords =>
      fleetWith({ resources: [{ ...first, ...over }, buildResource(102, { node: 'pve2' })] });
    assert.deepEqual(
      await eventsAfter(
        change({ state: 'migrate' }),
        change({ state: 'started', node: 'pve2' }),
        fleetWith({ resources: [{ ...first, node: 'pve2' }] }),
        fleetWith({ resources: [{ ...first, node: 'pve2' }, buildResource(102), buildResource(103)] }),
      ),
      [
        'service vm:101 started@pve1>migrate@pve1',
        'service vm:101 migrate@pve1>started@pve2',
        'service vm:102 started@pve2>removed',
        'service vm:102 removed@pve2>started@pve1',
        'service vm:103 null>started@pve1',
      ],
    );
  });

  it('records changes of requested and LRM states, but not their initial values', async () => {
    const snapshot = (
      requested: string,
      lrm: Parameters<typeof buildLrm>[0],
      more: number[] = [],
    ): FleetRecords =>
      fleetWith({
        nodes: [buildNode('pve1', { lrm: buildLrm(lrm) })],
        resources: [101, 102, ...more].map((vmid) =>
          buildResource(vmid, { requestState: requested, node: 'pve1' }),
        ),
      });
    await fleet.simulatePoll(snapshot('started', { state: 'active' }));
    await fleet.simulatePoll(snapshot('enabled', { state: 'unknown' }));
    await fleet.simulatePoll(snapshot('stopped', { state: 'restarting' }));
    await fleet.simulatePoll(snapshot('stopped', { state: 'restarting' }, [109]));
    assert.deepEqual(
      (await fleet.eventSummaries()).filter((text) => /wanted:|lrm:/.test(text)),
      [
        'node lrm:pve1 active@pve1>restarting@pve1',
        'service wanted:vm:101 started>stopped',
        'service wanted:vm:102 started>stopped',
      ],
    );
  });

  it('records guests that change status, appear and disappear', async () => {
    const others = [buildGuest(101), buildGuest(102, { node: 'pve2' })];
    assert.deepEqual(
      await eventsAfter(
        fleetWith({ guests: [...others, buildGuest(103, { status: 'stopped', haManaged: 'notManaged' })] }),
        fleetWith({ guests: others }),
        fleetWith({ guests: [...others, buildGuest(104)] }),
      ),
      [
        'guest guest:103 running@pve1>stopped@pve1',
        'guest guest:103 stopped@pve1>removed',
        'guest guest:104 null>running@pve1',
      ],
    );
  });

  it('keeps the name of a removed guest and its HA resource', async () => {
    await fleet.simulatePoll(
      fleetWith({ guests: [buildGuest(101), buildGuest(103)], resources: [buildResource(101)] }),
    );
    const removed = (await fleet.events()).filter(({ to }) => to === 'removed');
    assert.deepEqual(removed.map(({ subject, name }) => `${subject} ${name}`).sort(), [
      'guest:102 guest-102',
      'vm:102 guest-102',
    ]);
  });

  it('records nodes that go offline, are fenced, return and enter maintenance', async () => {
    const lost = buildOfflineNode('pve3', 0);
    assert.deepEqual(
      await eventsAfter(
        withPve3(lost),
        withPve3({ ...lost, haState: 'fence' }),
        withPve3(lost),
        withPve3({}),
        withPve3({ haState: 'maintenance' }),
        withPve3({ ...lost, haState: 'maintenance' }),
        fleetWith({ nodes }),
      ),
      [
        'node node:pve3 online@pve3>offline@pve3',
        'fencing node:pve3 offline@pve3>fence@pve3',
        'fencing node:pve3 fence@pve3>offline@pve3',
        'node node:pve3 offline@pve3>online@pve3',
        'node node:pve3 online@pve3>maintenance@pve3',
        'node node:pve3 maintenance@pve3>maintenanceOff@pve3',
        'node node:pve3 maintenanceOff@pve3>removed',
      ],
    );
  });

  it("does not record a removed cluster's guests as removed, and resumes when it is added again", async () => {
    const { taskReads } = fleet;
    assert.deepEqual(await eventsAfter(emptyRecords()), []);
    assert.deepEqual(await eventsAfter(fleetWith(), withPve3({ online: false })), [
      'node node:pve3 online@pve3>offline@pve3',
    ]);
    assert.ok(fleet.taskReads > taskReads);
  });

  it('reads tasks after a change, and again once all related tasks are listed', async () => {
    const quiet = fleetWith();
    const readsOf = async (...snapshots: FleetRecords[]): Promise<number[]> => {
      const reads: number[] = [];
      for (const snapshot of snapshots) {
        const before = fleet.taskReads;
        await fleet.simulatePoll(snapshot);
        reads.push(fleet.taskReads - before);
      }
      return reads;
    };
    assert.deepEqual(await readsOf(...Array(9).fill(quiet)), [0, 0, 1, 0, 0, 0, 0, 0, 1]);
    const lost = withPve3({ online: false });
    // Two seconds after the last read is too early.
    await fleet.simulatePoll(lost, 2_000);
    assert.deepEqual(await readsOf(lost, lost, lost, lost, lost), [1, 0, 1, 0, 0]);
  });

  it('records the HA master, arm state, quorum and quorum device', async () => {
    const cluster = (over: Parameters<typeof buildCluster>[1]): FleetRecords =>
      fleetWith({ clusters: [buildCluster('prod', over)] });
    const device = { votes: 1, algorithm: null, host: null, rawState: null };
    const reported = await eventsAfter(
      cluster({ master: buildMaster({ node: 'pve2' }) }),
      cluster({ master: buildMaster({ node: 'pve2', state: 'unresponsive' }) }),
      cluster({ fencing: buildFencing({ state: 'disarming', resourceMode: 'freeze' }) }),
      cluster({ quorum: { device: { ...device, state: 'notConnected' } } }),
      cluster({ quorum: { state: 'notQuorate', votes: 1 } }),
      cluster({}),
    );
    assert.deepEqual(
      [...reported].sort(),
      [
        'master master active@pve1>active@pve2',
        'master master active@pve2>silent@pve2',
        'master master silent@pve2>active@pve1',
        'arming arming armed>disarming',
        'arming arming disarming>armed',
        'quorum quorumDevice none>notConnected',
        'quorum quorum quorate>notQuorate',
        'quorum quorumDevice notConnected>none',
        'quorum quorum notQuorate>quorate',
      ].sort(),
    );
  });

  it('records rules and groups that are created, changed, disabled, infeasible and removed', async () => {
    const rule = buildRule('db-apart');
    const apart = 'keeps apart vm:101, vm:102';
    assert.deepEqual(
      await eventsAfter(
        fleetWith({ rules: [{ ...rule, disabled: true }] }),
        fleetWith({ rules: [{ ...rule, errors: { resources: ['too few nodes'] } }] }),
        fleetWith({
          rules: [buildRule('web', { kind: 'nodeAffinity', affinity: 'positive', strict: false })],
        }),
        fleetWith({
          rules: [],
          clusters: [buildCluster('prod', { sections: { haGroups: { state: 'read' } } })],
          groups: [buildGroup('db', { restricted: true })],
        }),
      ),
      [
        `rule rule:db-apart ${apart}>${apart}; disabled`,
        `rule rule:db-apart ${apart}; disabled>${apart}; infeasible`,
        'rule rule:web null>prefers vm:101, vm:102',
        `rule rule:db-apart ${apart}; infeasible>removed`,
        'rule rule:web prefers vm:101, vm:102>removed',
        'rule group:db null>nodes pve1:2, pve2:1; restricted',
      ],
    );
  });

  it('marks unknown settings of rules and groups', async () => {
    const home = buildRule('home', { kind: 'nodeAffinity', affinity: 'positive', strict: null });
    assert.deepEqual(
      await eventsAfter(
        fleetWith({ rules: [{ ...home, disabled: null }] }),
        fleetWith({
          rules: [],
          clusters: [buildCluster('prod', { sections: { haGroups: { state: 'read' } } })],
          groups: [buildGroup('db', { restricted: null, nofailback: null })],
        }),
      ),
      [
        'rule rule:home null>prefers or allows only vm:101, vm:102; disabled: not told',
        'rule rule:db-apart keeps apart vm:101, vm:102>removed',
        'rule rule:home prefers or allows only vm:101, vm:102; disabled: not told>removed',
        'rule group:db null>nodes pve1:2, pve2:1; restricted: not told; failback: not told',
      ],
    );
  });

  it('records the interval in which a change happened', async () => {
    const beforeMs = fleet.clock.now();
    await fleet.simulatePoll(withPve3(buildOfflineNode('pve3', 0)));
    const event = (await fleet.events()).at(-1);
    assert.deepEqual([event?.afterMs, event?.atMs], [beforeMs, beforeMs + roundMs]);
  });

  describe('when a node goes offline', () => {
    const snapshot = (isLost: boolean, status: string, node = 'pve3'): FleetRecords => ({
      ...withPve3(isLost ? buildOfflineNode('pve3', 0) : {}),
      guests: [
        buildGuest(101),
        buildGuest(102, { node: 'pve2' }),
        buildGuest(103, { node, status, haManaged: 'notManaged' }),
      ],
    });
    const eventsOf103 = async (): Promise<string[]> =>
      (await fleet.events()).filter(({ subject }) => subject === 'guest:103').map(formatEvent);

    it('marks its guests as down until it returns, regardless of their reported status', async () => {
      await fleet.simulatePoll(snapshot(false, 'running'));
      await fleet.simulatePoll(snapshot(true, 'running'));
      const lostMs = fleet.clock.now();
      await fleet.simulatePoll(snapshot(true, 'unknown'));
      await fleet.simulatePoll(snapshot(true, 'stopped'));
      await fleet.simulatePoll(snapshot(false, 'stopped'));
      assert.deepEqual((await eventsOf103()).slice(1), [
        'guest guest:103 running@pve3>nodeLost@pve3',
        'guest guest:103 nodeLost@pve3>stopped@pve3',
      ]);
      const lost = (await fleet.events()).find(({ to }) => to === 'nodeLost');
      assert.equal(lost?.atMs, lostMs);
    });

    it('records a guest that HA recovers on another node', async () => {
      await fleet.simulatePoll(snapshot(false, 'running'));
      await fleet.simulatePoll(snapshot(true, 'running'));
      await fleet.simulatePoll(snapshot(true, 'stopped', 'pve2'));
      await fleet.simulatePoll(snapshot(true, 'running', 'pve2'));
      assert.deepEqual((await eventsOf103()).slice(1), [
        'guest guest:103 running@pve3>nodeLost@pve3',
        'guest guest:103 nodeLost@pve3>stopped@pve2',
        'guest guest:103 stopped@pve2>running@pve2',
      ]);
    });

    it('records nothing for a stopped guest, and dates its next change from the last report', async () => {
      await fleet.simulatePoll(snapshot(false, 'stopped'));
      const reportedMs = fleet.clock.now();
      await fleet.simulatePoll(snapshot(true, 'stopped'));
      await fleet.simulatePoll(snapshot(true, 'unknown'));
      await fleet.simulatePoll(snapshot(false, 'running'));
      const events = (await fleet.events()).filter(({ subject }) => subject === 'guest:103').slice(1);
      assert.deepEqual(
        events.map((event) => [formatEvent(event), event.afterMs, event.atMs]),
        [['guest guest:103 stopped@pve3>running@pve3', reportedMs, reportedMs + 3 * roundMs]],
      );
    });
  });

  it('dates changes during a loss of quorum from the last quorate poll', async () => {
    const reportedMs = fleet.clock.now();
    const minority = fleetWith({ clusters: [buildCluster('prod', { quorum: { state: 'notQuorate' } })] });
    await fleet.simulatePoll(minority);
    await fleet.simulatePoll(minority);
    await fleet.simulatePoll(fleetWith({ resources: [buildResource(101, { state: 'error' })] }));
    const events = (await fleet.events()).filter(({ kind }) => kind === 'service');
    assert.deepEqual(
      events.map(({ subject, afterMs }) => [subject, afterMs]),
      [
        ['vm:101', reportedMs],
        ['vm:102', reportedMs],
      ],
    );
  });

  describe('when polling fails', () => {
    it('records only the loss and recovery of the connection', async () => {
      await fleet.fail();
      assert.deepEqual(await fleet.eventSummaries(), [], 'one failed round is not an event');
      await fleet.fail();
      await fleet.fail();
      const failedMs = fleet.clock.now();
      await fleet.simulatePoll(fleetWith());
      assert.deepEqual(await fleet.eventSummaries(), [
        'reading reading read>lost',
        'reading reading lost>read',
      ]);
      const lost = (await fleet.events()).find(({ to }) => to === 'lost');
      assert.equal(lost?.detail, 'timeout');
      assert.equal(lost?.afterMs, failedMs - 3 * roundMs);
    });

    it('records changes from the outage once it ends', async () => {
      const seenMs = fleet.clock.now();
      await fleet.fail();
      await fleet.fail();
      await fleet.simulatePoll(withPve3(buildOfflineNode('pve3', 0)));
      const event = (await fleet.events()).find(({ kind }) => kind === 'node');
      assert.deepEqual([event?.afterMs, event?.atMs], [seenMs, fleet.clock.now()]);
    });

    it('does not treat a failed list as a change', async () => {
      const sections = Object.fromEntries(
        (['status', 'resources', 'haStatus', 'haRules', 'haResources'] as const).map((name) => [
          name,
          { state: 'failed' as const, error: buildError() },
        ]),
      );
      await fleet.fail({
        ...fleetWith({ nodes: [], guests: [], resources: [], rules: [] }),
        clusters: [
          buildCluster('prod', {
            sections,
            quorum: { state: 'unknown' },
            master: buildMaster({ state: 'unknown', node: null }),
            fencing: buildFencing({ state: 'unknown' }),
          }),
        ],
      });
      await fleet.simulatePoll(fleetWith());
      assert.deepEqual(await fleet.eventSummaries(), []);
    });

    it('records a gap in polling once', async () => {
      await fleet.simulatePoll(fleetWith(), 30_000);
      assert.deepEqual(await fleet.eventSummaries(), [], 'a short gap is not an event');
      const lastMs = fleet.clock.now();
      await fleet.simulatePoll(fleetWith(), 600_000);
      await fleet.simulatePoll(fleetWith());
      const events = (await fleet.events()).slice(1);
      assert.deepEqual(
        events.map(({ to, atMs }) => [to, atMs]),
        [
          ['paused', lastMs],
          ['read', lastMs + 600_000],
        ],
      );
    });
  });

  describe('with incomplete data', () => {
    it('records nothing for unknown quorum, states and nodes', async () => {
      assert.deepEqual(
        await eventsAfter(
          fleetWith({
            clusters: [buildCluster('prod', { quorum: { state: 'unknown', votes: null } })],
            nodes: [...nodes, buildNode('pve3', { online: null })],
            resources: [buildResource(101, { state: null, node: null }), buildResource(102, { node: null })],
            guests: [
              buildGuest(101, { status: 'unknown' }),
              buildGuest(102, { node: 'pve2', status: null }),
              buildGuest(103, { haManaged: 'unknown' }),
            ],
          }),
          fleetWith(),
        ),
        [],
      );
    });

    it('records no removals from a list with dropped rows', async () => {
      const sections = { haStatus: { droppedRows: 1 }, resources: { droppedRows: 1 } };
      assert.deepEqual(
        await eventsAfter(
          fleetWith({
            clusters: [buildCluster('prod', { sections })],
            resources: [buildResource(101)],
            guests: [buildGuest(101)],
          }),
          fleetWith(),
        ),
        [],
      );
    });

    it('ignores the stale HA state of a node without quorum, and marks its peers as unseen', async () => {
      const minority = fleetWith({
        clusters: [
          buildCluster('prod', {
            quorum: { state: 'notQuorate', votes: 1 },
            master: buildMaster({ state: 'unresponsive' }),
          }),
        ],
        nodes: [
          buildNode('pve1'),
          buildOfflineNode('pve2', 0),
          buildOfflineNode('pve3', 0, { haState: 'fence' }),
        ],
        resources: [buildResource(101, { state: 'stopped' })],
      });
      const reported = await eventsAfter(minority);
      assert.deepEqual(reported.sort(), [
        'node node:pve2 online@pve2>unseen@pve2',
        'node node:pve3 online@pve3>unseen@pve3',
        'quorum quorum quorate>notQuorate',
      ]);
      await fleet.simulatePoll(
        fleetWith({ nodes: [buildNode('pve1'), buildNode('pve2'), buildOfflineNode('pve3', 0)] }),
      );
      assert.deepEqual((await fleet.eventSummaries()).slice(-3).sort(), [
        'node node:pve2 unseen@pve2>online@pve2',
        'node node:pve3 unseen@pve3>offline@pve3',
        'quorum quorum notQuorate>quorate',
      ]);
    });
  });
});

describe('the timeline across a restart', () => {
  it('repeats no events and records the changes in between', async () => {
    const store = createMemoryHistory(1_000);
    const first = new RecordedFleet(store);
    await first.simulatePoll(fleetWith());
    await first.simulatePoll(withPve3(buildOfflineNode('pve3', 0)));
    await first.recorder.dispose();
    const reported = await first.eventSummaries();

    const second = new RecordedFleet(store, first.clock);
    await second.simulatePoll(withPve3(buildOfflineNode('pve3', 0)));
    assert.deepEqual(await second.eventSummaries(), reported);
    await second.simulatePoll(fleetWith());
    assert.deepEqual((await second.eventSummaries()).slice(reported.length), [
      'node node:pve3 offline@pve3>online@pve3',
    ]);
    await second.recorder.dispose();

    const third = new RecordedFleet(store, first.clock);
    await third.simulatePoll(withPve3(buildOfflineNode('pve3', 0)), 120_000);
    assert.deepEqual((await third.eventSummaries()).slice(-3).sort(), [
      'node node:pve3 online@pve3>offline@pve3',
      'reading reading paused>read',
      'reading reading read>paused',
    ]);
  });
});

describe('the timeline of two aggregators with one store', () => {
  it('records each change once', async () => {
    const store = createMemoryHistory(1_000);
    const clock = new FakeClock();
    const one = new RecordedFleet(store, clock);
    const two = new RecordedFleet(store, clock);
    for (const fleet of [one, two]) await fleet.simulatePoll(fleetWith(), 1_000);
    for (const fleet of [one, two]) await fleet.simulatePoll(withPve3(buildOfflineNode('pve3', 0)), 1_000);
    // The second aggregator misses the period in which the node was online.
    await one.simulatePoll(fleetWith(), 1_000);
    await one.simulatePoll(withPve3(buildOfflineNode('pve3', 0)), 1_000);
    for (const fleet of [two, one]) await fleet.simulatePoll(withPve3({}), 1_000);
    assert.deepEqual(await one.eventSummaries(), [
      'node node:pve3 online@pve3>offline@pve3',
      'node node:pve3 offline@pve3>online@pve3',
      'node node:pve3 online@pve3>offline@pve3',
      'node node:pve3 offline@pve3>online@pve3',
    ]);
  });

  it('records no lost connection while the other aggregator can read', async () => {
    const store = createMemoryHistory(1_000);
    const clock = new FakeClock();
    const one = new RecordedFleet(store, clock);
    const two = new RecordedFleet(store, clock);
    for (const fleet of [one, two]) await fleet.simulatePoll(fleetWith(), 1_000);
    for (let round = 0; round < 20; round += 1) {
      await one.fail(undefined, 4_000);
      await two.simulatePoll(fleetWith(), 1_000);
    }
    assert.deepEqual(await one.eventSummaries(), []);
  });
});

describe('a temporarily failing store', () => {
  it('receives the queued changes when it recovers', async () => {
    const store = createMemoryHistory(1_000);
    let isDown = false;
    const failing: HistoryStore = {
      ...store,
      apply: (...given) => (isDown ? Promise.reject(new Error('down')) : store.apply(...given)),
    };
    const fleet = new RecordedFleet(failing);
    await fleet.simulatePoll(fleetWith());
    isDown = true;
    await fleet.simulatePoll(withPve3(buildOfflineNode('pve3', 0)));
    await fleet.simulatePoll(withPve3({}));
    assert.deepEqual(await fleet.eventSummaries(), []);
    isDown = false;
    await fleet.clock.advance(10_000);
    assert.deepEqual(await fleet.eventSummaries(), [
      'node node:pve3 online@pve3>offline@pve3',
      'node node:pve3 offline@pve3>online@pve3',
    ]);
  });
});

describe('tasks in the timeline', () => {
  const upid = 'UPID:pve1:0000A1B2:00C3D4E5:695D5A00:qmigrate:101:root@pam:';
  const task = { upid, node: 'pve1', type: 'qmigrate', user: 'root@pam', starttime: 1_767_225_600 };

  it('are stored once with their guest, and updated when they finish', async () => {
    const fleet = new RecordedFleet();
    fleet.tasks = toListResult('tasks', [task, { upid: 'broken' }]);
    await fleet.simulatePoll(fleetWith());
    await fleet.simulatePoll(fleetWith(), 30_000);
    fleet.tasks = toListResult('tasks', [{ ...task, endtime: 1_767_225_640, status: 'OK' }]);
    await fleet.simulatePoll(fleetWith(), 30_000);
    await fleet.simulatePoll(fleetWith(), 30_000);
    const tasks = (await fleet.events()).filter(({ kind }) => kind === 'task');
    assert.deepEqual(
      tasks.map(({ vmid, detail, to, atMs, endMs, user }) => [vmid, detail, to, atMs, endMs, user]),
      [[101, 'qmigrate', 'OK', 1_767_225_600_000, 1_767_225_640_000, 'root@pam']],
    );
  });

  it('do not affect other events if they cannot be read', async () => {
    const fleet = new RecordedFleet();
    fleet.tasks = { state: 'failed', error: buildError({ code: 'forbidden' }) };
    await fleet.simulatePoll(fleetWith());
    await fleet.simulatePoll(withPve3(buildOfflineNode('pve3', 0)));
    assert.deepEqual(await fleet.eventSummaries(), ['node node:pve3 online@pve3>offline@pve3']);
  });
});

describe('polling for the timeline', () => {
  it('runs continuously only with readAlways', async () => {
    assert.equal(new RecordedFleet().watchers, 0);
    const fleet = new RecordedFleet(createMemoryHistory(10), new FakeClock(), { readAlways: true });
    assert.equal(fleet.watchers, 1);
    await fleet.recorder.dispose();
    assert.equal(fleet.watchers, 0);
    assert.equal(fleet.clock.pendingTimers, 0);
  });
});
