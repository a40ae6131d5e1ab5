import assert from 'node:assert/strict';
import type { MapBlock } from '../../../src/contract/pages/clusterMap.ts';
import type { PageAction } from '../../../src/contract/pages/pageElements.ts';
import { predictionFixes } from '../../../src/domain/fixes/predictionFixes.ts';
import { fitAddedGuests } from '../../../src/domain/prediction/addedGuests.ts';
import { predictFailure } from '../../../src/domain/prediction/predictFailure.ts';
import type { ClusterSnapshot } from '../../../src/ha/prediction/clusterSnapshot.ts';
import { haChangeMap } from '../../../src/ui/map/haChangeMap.ts';
import { liveMap } from '../../../src/ui/map/liveMap.ts';
import { pageText } from '../../../src/ui/pages/pageText.ts';
import { failureReport } from '../../../src/ui/prediction/failureReport.ts';
import { maintenanceReport } from '../../../src/ui/prediction/maintenanceReport.ts';
import {
  addedGuestsMessages,
  predictionPageMessages,
} from '../../../src/ui/prediction/predictionPageMessages.ts';
import { buildCluster, buildNode, buildOfflineNode, builtAtMs } from '../../support/fleetBuilders.ts';
import { clusterId, mapOf, openPredictions } from '../../support/predictionFixture.ts';
import { guest, rule, service, snapshotWith } from '../ha/snapshotBuilders.ts';
import { assertIncludes } from './expectedTexts.ts';
import { onlyConnection } from './support.ts';

const gib = 1024 ** 3;
const unmanaged = { haManaged: 'notManaged', haState: null } as const;
const onlyPve3 = rule('gpu', {
  kind: 'nodeAffinity',
  nodes: [{ name: 'pve3', priority: 0 }],
  resources: ['vm:104'],
  strict: true,
});
const mixed = snapshotWith({
  rules: [onlyPve3],
  resources: [service(101, 'pve1'), service(103, 'pve3'), service(104, 'pve3')],
  guests: [guest(101, 'pve1'), guest(103, 'pve3'), guest(104, 'pve3'), guest(200, 'pve3', unmanaged)],
});

const rolesOf = ({ nodes }: MapBlock) =>
  Object.fromEntries(
    nodes.map(({ name, guests }) => [name, guests.map((item) => `${item.name} ${item.role}`)]),
  );

describe('the cluster map', () => {
  let opened: ReturnType<typeof openPredictions> | undefined;
  const load = (snapshot: ClusterSnapshot) => {
    opened = openPredictions(snapshot);
    return opened;
  };
  afterEach(() => opened?.fixture.model.dispose());

  it('draws a predicted move at both ends, and nothing of a prediction as real', () => {
    const map = mapOf(load(mixed).open(['pve3']).build(0));
    assert.notEqual(map.predictionLabel, null);
    assert.deepEqual(rolesOf(map), {
      pve1: ['guest-101 actual'],
      pve2: ['guest-103 arriving'],
      pve3: ['guest-104 predicted', 'guest-200 predicted', 'guest-103 leaving'],
    });
    assert.deepEqual(
      map.nodes.map(({ isPredicted, memory }) => ({ isPredicted, added: memory?.addedRatio })),
      [
        { isPredicted: false, added: 0 },
        { isPredicted: false, added: 0.25 },
        { isPredicted: true, added: undefined },
      ],
    );
  });

  it('does not claim that nothing has been changed on the page that follows a drain', () => {
    assert.equal(
      mapOf(load(mixed).open(['pve3'], 'maintenance').build(0)).predictionLabel,
      predictionPageMessages.drainPrediction({ node: 'pve3' }),
    );
  });

  it('draws a real outage as real, and where HA will restart the guests', async () => {
    const { fixture, entry } = load(mixed);
    onlyConnection(fixture).change({
      nodes: [buildOfflineNode('pve3', builtAtMs)],
      guests: [guest(103, 'pve3', { status: 'unknown' })],
    });
    await fixture.clock.advance(300);
    const outcome = {
      sid: 'vm:103',
      name: null,
      from: 'pve3',
      outcome: 'recovers',
      to: 'pve2',
      reason: null,
    } as const;
    fixture.model.setRecoveryPrediction(clusterId, {
      offlineNodes: ['pve3'],
      outcomes: new Map([['vm:103', outcome]]),
    });
    const map = liveMap(fixture.model, entry);
    const [, target, offline] = map.nodes;
    assert.equal(map.predictionLabel, null);
    assert.deepEqual(rolesOf(map).pve2, ['guest-103 arriving']);
    assert.deepEqual(
      {
        tone: offline?.state.tone,
        isPredicted: offline?.isPredicted,
        memory: offline?.memory,
        button: offline?.button,
      },
      { tone: 'fail', isPredicted: false, memory: null, button: null },
    );
    const down = offline?.guests.find(({ name }) => name === 'guest-103');
    assert.deepEqual({ role: down?.role, tone: down?.tone }, { role: 'actual', tone: 'fail' });
    assert.deepEqual(target?.button?.action, { kind: 'whatIf', id: 'node:demo.prod/pve2' });
  });

  it('names only the affected guests of 32 nodes, and counts all others', () => {
    const names = Array.from({ length: 32 }, (_, index) => `pve${index + 1}`);
    const placed = Array.from({ length: 1_000 }, (_, index) => ({
      vmid: 1_000 + index,
      node: names[index % 32] ?? '',
    }));
    const { open } = load(
      snapshotWith({
        cluster: buildCluster('prod', { quorum: { votes: 32, expectedVotes: 32, neededVotes: 17 } }),
        nodes: names.map((name) => buildNode(name, { haState: 'online', votes: 1 })),
        resources: placed.map(({ vmid, node }) => service(vmid, node)),
        guests: placed.map(({ vmid, node }) => guest(vmid, node)),
      }),
    );
    const { nodes } = mapOf(open(['pve1']).build(0));
    const named = nodes.flatMap(({ guests }) => guests);
    assert.ok(named.every(({ role }) => role !== 'actual'));
    assert.equal(named.filter(({ role }) => role === 'arriving').length, 32);
    const markerCount = nodes.reduce((sum, { others }) => sum + (others?.markers.length ?? 0), 0);
    assert.equal(named.length + markerCount, 1_032);
  });

  it('shows no green guest and no memory bar while the data is stale', async () => {
    const { fixture, entry } = load(mixed);
    const freshness = { ...mixed.cluster.freshness, consecutiveFailures: 5 };
    onlyConnection(fixture).change({ clusters: [{ ...mixed.cluster, freshness }] });
    await fixture.clock.advance(600_000);
    const { nodes } = liveMap(fixture.model, entry);
    assert.deepEqual(
      nodes.flatMap(({ state, guests }) => [state, ...guests]).filter(({ tone }) => tone === 'ok'),
      [],
    );
    assert.ok(nodes.every(({ memory }) => memory?.usedRatio === null));
  });

  describe('fixes', () => {
    const actionsFor = (snapshot: ClusterSnapshot, failed: string[]): PageAction[] => {
      const { fixture, entry } = load(snapshot);
      const { problems } = failureReport(snapshot, 'prod', failed);
      return predictionFixes(fixture.model, entry, problems, []).map(({ button }) => button.action);
    };

    it('edit the rule of a stuck guest, and add a guest without HA', () => {
      assert.deepEqual(actionsFor(mixed, ['pve3']), [
        { kind: 'operate', operation: 'change_ha_rule', ids: ['rule:demo.prod/gpu'] },
        { kind: 'operate', operation: 'add_to_ha', ids: ['guest:demo.prod/200'] },
      ]);
    });

    it('name only the quorum if it would be lost', () => {
      assert.deepEqual(actionsFor(mixed, ['pve2', 'pve3']), [{ kind: 'open', id: clusterId, tab: 'ha' }]);
    });

    it('lead to the guests of a node that would run out of memory', () => {
      const guests = [guest(103, 'pve3', { maxMemoryBytes: 12 * gib })];
      assert.deepEqual(actionsFor(snapshotWith({ resources: [service(103, 'pve3')], guests }), ['pve3']), [
        { kind: 'open', id: 'node:demo.prod/pve1', tab: 'guests' },
      ]);
    });
  });

  it('adds the guests that a drain migrates to the load of their target', () => {
    const step = {
      vmid: 200,
      name: null,
      kind: 'qemu',
      action: 'migrate',
      target: 'pve1',
      reason: null,
    } as const;
    const snapshot = snapshotWith({ resources: [], guests: [guest(200, 'pve3', unmanaged)] });
    const plan = { node: 'pve3', steps: [step], stopped: 0, warnings: [] };
    const { outcomes, columns } = maintenanceReport(snapshot, 'prod', 'pve3', undefined, plan);
    assert.equal(outcomes[0]?.to, 'pve1');
    assert.equal(columns[0]?.load?.afterBytes, 12 * gib);
  });

  it('draws the moves that a new HA rule causes, with the memory that they free and need', () => {
    const { fixture, entry } = load(
      snapshotWith({
        guests: [guest(101, 'pve1', { memoryBytes: 2 * gib })],
        resources: [service(101, 'pve1')],
      }),
    );
    const moves = [{ sid: 'vm:101', to: 'pve2', blocker: null }];
    const map = haChangeMap(fixture.model, entry, moves) ?? assert.fail();
    assert.deepEqual(rolesOf(map), { pve1: ['guest-101 leaving'], pve2: ['guest-101 arriving'], pve3: [] });
    assert.deepEqual(
      map.nodes.map(({ memory }) => (memory?.usedRatio ?? 0) + (memory?.addedRatio ?? 0)),
      [0.375, 0.75, 0.5],
    );
  });

  describe('added guests', () => {
    const place = (snapshot: ClusterSnapshot, failed: string[], count: number, sizeGib: number) =>
      fitAddedGuests(snapshot, predictFailure(snapshot, failed, new Set()), {
        count,
        memoryBytes: sizeGib * gib,
      });

    it('share the memory that remains after the failover, and do not span nodes', () => {
      // After the failover, pve1 has 4 GiB free and pve2 has 8 GiB.
      const result = place(snapshotWith(), ['pve3'], 10, 3);
      assert.equal(result?.maxCount, 3);
      assert.deepEqual(Object.fromEntries(result?.countByNode ?? []), { pve1: 1, pve2: 2 });
      assert.equal(place(snapshotWith(), ['pve3'], 1, 10)?.maxCount, 0);
    });

    it('count less room if the running VMs may claim more memory', () => {
      const guests = [guest(101, 'pve1', { maxMemoryBytes: 16 * gib })];
      const result = place(snapshotWith({ resources: [], guests }), [], 1, 8);
      assert.deepEqual([result?.maxCount, result?.maxCountByAllocation], [3, 2]);
    });

    it('are not placed on a node in maintenance mode, or if a node does not report its memory', () => {
      const withFirstNode = (fields: object) =>
        snapshotWith({
          nodes: snapshotWith().nodes.map((node, index) => (index === 0 ? { ...node, ...fields } : node)),
          resources: [],
          guests: [],
        });
      assert.equal(place(withFirstNode({ haState: 'maintenance' }), [], 1, 8)?.maxCount, 2);
      assert.equal(place(withFirstNode({ memoryBytes: null }), [], 1, 8), null);
    });

    it('appear on the map, and invalid sizes are explained', async () => {
      const page = load(snapshotWith()).open(['pve3']);
      await page.handle({ kind: 'input', name: 'count', value: '1' });
      assertIncludes(pageText(page.build(0)), addedGuestsMessages.fit({ count: 1, size: '8 GiB' }));
      assert.equal(mapOf(page.build(0)).nodes[1]?.memory?.addedRatio, 0.5);
      for (const value of ['0', '-1', '', '1e9']) {
        await page.handle({ kind: 'input', name: 'memoryGib', value });
        assertIncludes(
          pageText(page.build(0)),
          addedGuestsMessages.invalid({ maxCount: 10_000, maxGib: 16_384 }),
        );
      }
    });
  });
});
