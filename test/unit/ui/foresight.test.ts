import assert from 'node:assert/strict';
import type { Clock } from '../../../src/base/clock.ts';
import type { Guest } from '../../../src/contract/model/guest.ts';
import type { GuestTies } from '../../../src/contract/model/guestTies.ts';
import { FleetModel } from '../../../src/domain/fleet/fleetModel.ts';
import { DecidingRecords } from '../../../src/domain/prediction/decidingRecords.ts';
import { pictureNow } from '../../../src/domain/prediction/pictureOf.ts';
import { SurvivalWatch } from '../../../src/domain/prediction/survivalWatch.ts';
import { nodesToLose, survivalState } from '../../../src/domain/states/survival.ts';
import type { ClusterPicture } from '../../../src/ha/prediction/clusterPicture.ts';
import { unreportedInputs } from '../../../src/ha/prediction/missingInputs.ts';
import { whatIf } from '../../../src/ha/prediction/whatIf.ts';
import { failureAnswer } from '../../../src/ui/prediction/failureAnswer.ts';
import { FakeClock } from '../../support/fakeClock.ts';
import {
  buildCluster,
  buildFencing,
  buildMaster,
  buildNode,
  buildTies,
  builtAtMs,
  FakeConnection,
} from '../../support/fleetBuilders.ts';
import { gib, guest, pictureWith, rule, service } from '../ha/pictureBuilders.ts';

const stateOf = (picture: ReturnType<typeof pictureWith>) =>
  survivalState(
    nodesToLose(picture).map((node) => whatIf(picture, [node])),
    unreportedInputs(picture),
  );

const strict = rule('gpu', {
  kind: 'nodeAffinity',
  nodes: [{ name: 'pve3', priority: 0 }],
  resources: ['vm:103'],
  strict: true,
});

describe('surviving the loss of any one node', () => {
  it('is yes only when quorum holds and every resource finds a node, whichever node it is', () => {
    assert.deepEqual([stateOf(pictureWith()).label, stateOf(pictureWith()).tone], ['yes', 'ok']);
    assert.equal(stateOf(pictureWith({ rules: [strict] })).label, 'no (pve3: 1 guest stuck)');
    const two = pictureWith();
    const state = stateOf({
      ...two,
      nodes: two.nodes.slice(0, 2),
      resources: [service(101, 'pve1')],
      cluster: { ...two.cluster, quorum: { ...two.cluster.quorum, votes: 2, neededVotes: 2 } },
    });
    assert.equal(state.label, 'no (pve1: quorum is lost; pve2: quorum is lost)');
  });

  it('is not simply yes when memory gets short, or when HA leaves a running guest alone', () => {
    const large = guest(103, 'pve3', { maxMemoryBytes: 12 * gib });
    const tight = stateOf(pictureWith({ guests: [guest(101, 'pve1'), guest(102, 'pve2'), large] }));
    assert.deepEqual(
      [tight.label, tight.badge, tight.tone],
      ['short of memory (pve1 without pve3)', 'short of memory without pve3', 'warn'],
    );
    assert.deepEqual(tight.stranded, ['pve1 runs short of memory without pve3.']);
    const gaveUp = service(103, 'pve3', { crmState: 'error', state: 'error' });
    const state = stateOf(pictureWith({ resources: [service(101, 'pve1'), gaveUp] }));
    assert.equal(state.label, 'no (pve3: 1 guest cannot start elsewhere)');
  });

  it('is not known while no HA manager works', () => {
    const cluster = buildCluster('prod', { master: buildMaster({ state: 'silent' }) });
    assert.equal(stateOf(pictureWith({ cluster })).tone, 'unknown');
  });

  it('is no while HA is disarmed, because nobody starts anything elsewhere', () => {
    for (const state of ['disarming', 'disarmed'] as const) {
      const reported = stateOf(
        pictureWith({ cluster: buildCluster('prod', { fencing: buildFencing({ state }) }) }),
      );
      assert.deepEqual(
        [reported.label, reported.tone, reported.badge],
        ['no (HA is disarmed)', 'warn', 'no failover'],
      );
    }
  });

  it('is never yes when something was not reported', () => {
    const picture = pictureWith();
    const silent = stateOf({ ...picture, nodes: picture.nodes.map((node) => ({ ...node, votes: null })) });
    assert.equal(silent.tone, 'unknown');
    const stale = stateOf({
      ...picture,
      cluster: { ...picture.cluster, freshness: { ...picture.cluster.freshness, consecutiveFailures: 1 } },
    });
    assert.deepEqual([stale.label, stale.tone], ['yes, as far as known', 'held']);
    assert.equal(survivalState([], []).tone, 'unknown');
  });

  it('is unknown as soon as a list could not be read, or not whole', () => {
    for (const name of ['status', 'haStatus', 'haResources', 'haRules', 'resources'] as const) {
      for (const section of [{ droppedRows: 5 }, { state: 'failed' as const }, { state: 'never' as const }]) {
        const state = stateOf(
          pictureWith({ cluster: buildCluster('prod', { sections: { [name]: section } }) }),
        );
        assert.deepEqual([state.tone, state.badge], ['unknown', 'failover unknown'], name);
      }
    }
    const unlisted = rule('odd', { kind: 'unknown', resources: ['vm:103'] });
    assert.equal(stateOf(pictureWith({ rules: [unlisted] })).tone, 'unknown');
    // What is lost for sure stays bad news whatever else was not reported.
    const broken = { ...buildCluster('prod', { sections: { resources: { droppedRows: 1 } } }) };
    assert.equal(stateOf(pictureWith({ rules: [strict], cluster: broken })).tone, 'warn');
  });

  it('says in a few words for the row of the cluster which loss is the worst', () => {
    assert.equal(stateOf(pictureWith()).badge, 'survives any one node');
    const stranding = stateOf(pictureWith({ rules: [strict] }));
    assert.equal(stranding.badge, '1 guest down if pve3 fails');
    assert.deepEqual(stranding.stranded, ['vm:103 guest-103: Rule gpu allows only pve3.']);
    const picture = pictureWith();
    const few = {
      ...picture,
      nodes: picture.nodes.slice(0, 2),
      resources: [service(101, 'pve1')],
      cluster: { ...picture.cluster, quorum: { ...picture.cluster.quorum, votes: 2, neededVotes: 2 } },
    };
    assert.equal(stateOf(few).badge, 'no quorum if pve1 or 1 other node fails');
    assert.equal(survivalState([], []).badge, 'failover unknown');
  });

  it('counts a guest as stranded that is placed where it cannot start, and never says yes of one that was not read', () => {
    const picture = pictureWith();
    const tied = (ties: GuestTies | null) =>
      stateOf({
        ...picture,
        guests: picture.guests.map((one) => (one.vmid === 103 ? { ...one, ties } : one)),
      });
    const local = buildTies({ storages: [{ name: 'local-lvm', shared: false, use: 'disk' }] });
    assert.deepEqual(
      [tied(local).label, tied(local).badge],
      ['no (pve3: 1 guest cannot start elsewhere)', '1 guest down if pve3 fails'],
    );
    assert.deepEqual([tied(null).tone, tied(null).badge], ['unknown', 'failover unknown']);
    assert.match(
      tied(null).explanation,
      /whether 1 guest can start elsewhere\. vm:103: .* its disks and devices were not read/,
    );
    assert.equal(tied(buildTies()).label, 'yes');
  });

  it('is worked out beside everything else once a cluster was quiet, and again when it changed', async () => {
    const clock = new FakeClock(builtAtMs);
    const model = new FleetModel(clock);
    const { cluster, nodes, resources, guests } = pictureWith();
    const connection = new FakeConnection({
      clusters: [cluster],
      nodes: [...nodes],
      resources: [...resources],
      guests: [...guests],
    });
    model.setConnections([{ id: 'c0', name: 'c0', kind: 'proxmox', tls: null, connection }]);
    const watch = new SurvivalWatch(model, clock);
    const [{ id } = { id: '' }] = model.clusters();
    assert.equal(model.survival(id), undefined);
    await clock.advance(2_000);
    assert.equal(model.survival(id)?.label, 'yes');
    connection.change({ rules: [strict] });
    await clock.advance(3_000);
    assert.equal(model.survival(id)?.label, 'no (pve3: 1 guest stuck)');
    const local = buildTies({ storages: [{ name: 'local-lvm', shared: false, use: 'disk' }] });
    connection.change({ guests: [guest(102, 'pve2', { ties: local })] });
    await clock.advance(3_000);
    assert.equal(model.survival(id)?.label, 'no (pve2: 1 guest cannot start elsewhere; pve3: 1 guest stuck)');
    // News that come while it is worked out are looked at next, however often they come.
    for (let vmid = 110; vmid < 120; vmid += 1) {
      connection.change({ guests: [guest(vmid, 'pve1')] });
      await clock.advance(500);
    }
    connection.change({ rules: [{ ...strict, disabled: true }], guests: [guest(102, 'pve2')] });
    await clock.advance(6_000);
    assert.equal(model.survival(id)?.label, 'yes');
    watch.dispose();
    model.dispose();
    assert.equal(clock.pendingTimers, 0);
  });
});

describe('foresight of a cluster that takes long to look at', () => {
  /** Looks at a cluster while news of its guests come all the time, each turn of the work taking a second. */
  async function looksInTwoMinutes(ties: GuestTies | null): Promise<number> {
    const clock = new FakeClock(builtAtMs);
    const busy: Clock = {
      now: () => clock.now(),
      monotonicMs: () => clock.monotonicMs(),
      setTimeout: (work, delayMs) => clock.setTimeout(work, delayMs + 1_000),
    };
    let looks = 0;
    const model = new (class extends FleetModel {
      override setDrains(...reported: Parameters<FleetModel['setDrains']>): void {
        looks += 1;
        super.setDrains(...reported);
      }
    })(busy);
    const { cluster, nodes, resources, guests } = pictureWith();
    const connection = new FakeConnection({
      clusters: [cluster],
      nodes: [...nodes],
      resources: [...resources],
      guests: guests.map((one) => (one.vmid === 101 ? { ...one, ties } : one)),
    });
    model.setConnections([{ id: 'c0', name: 'c0', kind: 'proxmox', tls: null, connection }]);
    const watch = new SurvivalWatch(model, busy);
    for (let vmid = 1_000; vmid < 1_120; vmid += 1) {
      connection.change({ guests: [guest(vmid, 'pve1')] });
      await clock.advance(1_000);
    }
    watch.dispose();
    model.dispose();
    return looks;
  }

  it('is renewed without delay while it promises something, and rests in between while it cannot', async () => {
    assert.ok((await looksInTwoMinutes(buildTies())) >= 12);
    assert.ok((await looksInTwoMinutes(null)) <= 5);
  });
});

describe('the picture of a loss', () => {
  const page = (fields: Partial<ClusterPicture>, ...lost: string[]) =>
    failureAnswer(pictureWith(fields), 'prod', lost);

  it('calls no node fine that is off, or that runs short of memory', () => {
    const nodes = ['pve1', 'pve2', 'pve3', 'pve4', 'pve5'].map((name) =>
      buildNode(name, {
        online: name !== 'pve5',
        memoryBytes: (name === 'pve1' ? 14 : 2) * gib,
        maxMemoryBytes: 16 * gib,
      }),
    );
    const cluster = buildCluster('prod', { quorum: { votes: 4, neededVotes: 3 } });
    const resources = [service(102, 'pve2'), service(103, 'pve3'), service(104, 'pve4')];
    const { columns, reasons } = page({ cluster, nodes, resources }, 'pve3');
    assert.deepEqual(
      columns.map(({ node, state }) => `${node} ${state.label}`),
      ['pve1 short of memory', 'pve2 stays', 'pve3 lost', 'pve4 stays', 'pve5 not online'],
    );
    assert.deepEqual(reasons, ['pve1 has too little memory if every arriving guest uses its limit.']);
    assert.equal(columns[0]?.load, 'memory 14 GiB → 18 GiB of 16 GiB · cpu 34 % → unknown');
  });

  it('draws of a crowded node first what changes, and counts what it leaves out', () => {
    const crowd = Array.from({ length: 100 }, (_, index) => service(200 + index, 'pve1'));
    const { columns } = page({ resources: [...crowd, service(900, 'pve3')] }, 'pve3');
    const target = columns.find(({ after }) => after.some(({ id }) => id === 'vm:900'));
    assert.equal(target?.node, 'pve2');
    const { columns: back } = page({ resources: [service(900, 'pve1'), ...crowd] }, 'pve1');
    const lost = back[0]?.before ?? [];
    assert.deepEqual([lost.length, lost.at(-1)?.label], [81, 'and 21 more']);
    const moved = [...crowd, service(900, 'pve3')];
    const home = rule('home', {
      kind: 'nodeAffinity',
      nodes: [{ name: 'pve1', priority: 0 }],
      resources: ['vm:900'],
    });
    const [first] = page({ resources: moved, rules: [home] }, 'pve3').columns[0]?.after ?? [];
    assert.equal(first?.id, 'vm:900');
  });

  it('keeps on the lost node what finds no other, and what HA does not manage', () => {
    const picture = pictureWith({
      rules: [strict],
      resources: [
        service(101, 'pve1'),
        service(103, 'pve3'),
        service(104, 'pve3'),
        service(105, 'pve3', { requestState: 'ignored' }),
      ],
      guests: [
        guest(101, 'pve1'),
        guest(103, 'pve3'),
        guest(104, 'pve3'),
        guest(105, 'pve3'),
        guest(200, 'pve3', { haManaged: 'notManaged' }),
      ],
    });
    const { columns } = failureAnswer(picture, 'prod', ['pve3']);
    const drawn = columns.map(({ node, before, after }) => [
      node,
      ...[before, after].map((cells) => cells.map(({ label, state }) => `${label}: ${state.label}`).join()),
    ]);
    assert.deepEqual(drawn, [
      ['pve1', '101 guest-101: stays', '101 guest-101: stays'],
      ['pve2', '', '104 guest-104: to pve2'],
      [
        'pve3',
        '103 guest-103: stuck,104 guest-104: to pve2,105 guest-105: stays down,200 guest-200: stays down',
        '103 guest-103: stuck,105 guest-105: stays down,200 guest-200: stays down',
      ],
    ]);
  });
});

describe('the nodes beside a loss', () => {
  it('are not said to go on when they do not run even now', () => {
    const { nodes, ...rest } = pictureWith();
    const picture = {
      ...rest,
      nodes: nodes.map((node) => (node.name === 'pve2' ? { ...node, online: false } : node)),
    };
    const { columns } = failureAnswer(picture, 'prod', ['pve3']);
    assert.deepEqual(columns.map(({ node, state }) => [node, state.label]).slice(0, 2), [
      ['pve1', 'stays'],
      ['pve2', 'not online'],
    ]);
  });
});

describe('a cluster of which nothing was heard for long', () => {
  it('gives no exact answer, although its own last reading was good', async () => {
    const clock = new FakeClock(builtAtMs);
    const model = new FleetModel(clock);
    const { cluster, nodes, resources, guests } = pictureWith();
    const connection = new FakeConnection({
      clusters: [cluster],
      nodes: [...nodes],
      resources: [...resources],
      guests: [...guests],
    });
    model.setConnections([{ id: 'c0', name: 'c0', kind: 'proxmox', tls: null, connection }]);
    const [{ id } = { id: '' }] = model.clusters();
    const ask = () => {
      const picture = pictureNow(model, id);
      assert.ok(picture);
      return whatIf(picture, ['pve3']);
    };
    assert.equal(ask().isExact, true);
    await clock.advance(10 * 60_000);
    assert.deepEqual(ask().unknowns, ['The picture of this cluster is old.']);
    model.dispose();
  });
});

describe('records that decide about foresight', () => {
  it('are those whose place, size or ties changed, not those whose load did', async () => {
    const clock = new FakeClock(builtAtMs);
    const model = new FleetModel(clock);
    const { cluster, nodes, resources, guests } = pictureWith();
    const connection = new FakeConnection({
      clusters: [cluster],
      nodes: [...nodes],
      resources: [...resources],
      guests: [...guests],
    });
    model.setConnections([{ id: 'c0', name: 'c0', kind: 'proxmox', tls: null, connection }]);
    const [{ id } = { id: '' }] = model.clusters();
    const deciding = new DecidingRecords(model);
    deciding.note(id);
    const reported: string[][] = [];
    const subscription = model.onDidChange((change) => reported.push([...deciding.touched(change)]));
    const seenAfter = async (fields: Partial<Guest>): Promise<string[]> => {
      reported.length = 0;
      connection.change({ guests: [guest(102, 'pve2', fields)] });
      await clock.advance(500);
      assert.ok(reported.length > 0);
      return reported.flat();
    };
    const ties = buildTies({ storages: [{ name: 'local-lvm', shared: false, use: 'disk' }] });
    assert.deepEqual(await seenAfter({ cpuRatio: 0.5 }), []);
    assert.deepEqual(await seenAfter({ ties }), [id]);
    assert.deepEqual(await seenAfter({ cpuRatio: 0.9, ties: { ...ties, readAtMs: builtAtMs + 1 } }), []);
    assert.deepEqual(await seenAfter({ ties: null }), [id]);
    assert.deepEqual(await seenAfter({ ties: null, maxCpu: 16 }), [id]);
    // What every reading brings: load, times and texts.
    const [busyNode] = nodes;
    assert.ok(busyNode);
    const busy = nodes.map((node) => ({ ...node, cpuRatio: 0.9, memoryBytes: 8.5 * gib }));
    const read = { ...cluster, freshness: { ...cluster.freshness, lastSuccessMs: builtAtMs + 5_000 } };
    const late = resources.map((one) => ({ ...one, rawStatus: 'vm:101 (pve1, started, again)' }));
    reported.length = 0;
    connection.change({ clusters: [read], nodes: busy, resources: late });
    await clock.advance(500);
    assert.ok(reported.length > 0);
    assert.deepEqual(reported.flat(), []);
    connection.change({ nodes: busy.map((node) => ({ ...node, online: node.name !== 'pve1' })) });
    await clock.advance(500);
    assert.deepEqual(reported.flat(), [id]);
    // Memory decides whether guests fit, once enough of it was taken, however slowly.
    for (const [memoryBytes, isReported] of [
      [9 * gib, false],
      [9.5 * gib, true],
      [9 * gib, false],
    ] as const) {
      reported.length = 0;
      connection.change({ nodes: [{ ...busyNode, online: false, memoryBytes }] });
      await clock.advance(500);
      assert.deepEqual(reported.flat(), isReported ? [id] : [], `${memoryBytes / gib} GiB`);
    }
    subscription.dispose();
    model.dispose();
  });
});

describe('a drain in the tree', () => {
  it('follows the states of resources, not only their places', async () => {
    const clock = new FakeClock(builtAtMs);
    const model = new FleetModel(clock);
    const { cluster, nodes, guests } = pictureWith();
    const maintained = nodes.map((node) =>
      node.name === 'pve3' ? { ...node, haState: 'maintenance' } : node,
    );
    const connection = new FakeConnection({
      clusters: [cluster],
      nodes: maintained,
      resources: [service(103, 'pve3'), service(104, 'pve3')],
      guests: [...guests],
    });
    model.setConnections([{ id: 'c0', name: 'c0', kind: 'proxmox', tls: null, connection }]);
    const label = (): string | undefined => model.state('node:c0.prod/pve3')?.label;
    assert.equal(label(), 'maintenance · 2 to move');
    const watch = new SurvivalWatch(model, clock);
    const gpu = rule('gpu', {
      kind: 'nodeAffinity',
      nodes: [{ name: 'pve3', priority: 0 }],
      resources: ['vm:104'],
      strict: true,
    });
    connection.change({ rules: [gpu] });
    await clock.advance(3_000);
    assert.deepEqual(
      [label(), model.state('node:c0.prod/pve3')?.tone],
      ['maintenance · 2 to move, 1 stuck', 'warn'],
    );
    connection.change({ rules: [{ ...gpu, strict: false }] });
    await clock.advance(3_000);
    assert.equal(label(), 'maintenance · 2 to move');
    watch.dispose();
    connection.change({ resources: [service(104, 'pve1')] });
    await clock.advance(250);
    assert.equal(label(), 'maintenance · 1 to move');
    connection.change({ resources: [service(103, 'pve3', { crmState: 'stopped' })] });
    await clock.advance(250);
    assert.equal(label(), 'maintenance · drained');
    connection.change({ resources: [service(103, 'pve3', { crmState: null })] });
    await clock.advance(250);
    assert.equal(label(), 'maintenance');
    model.dispose();
  });
});
