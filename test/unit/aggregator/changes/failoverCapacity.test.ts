import assert from 'node:assert/strict';
import { compareFailover } from '../../../../src/aggregator/changes/checks/consequences/compareFailover.ts';
import { consequenceMessages } from '../../../../src/aggregator/changes/checks/consequences/consequenceMessages.ts';
import {
  type GuestTransition,
  newGuest,
} from '../../../../src/aggregator/changes/checks/consequences/guestTransitions.ts';
import { haEffectMessages } from '../../../../src/aggregator/changes/checks/consequences/haEffectMessages.ts';
import type { ClusterSnapshot } from '../../../../src/ha/prediction/clusterSnapshot.ts';
import {
  buildCluster,
  buildGuest,
  buildLocalResources,
  buildNode,
  buildNodeRule,
  buildResource,
} from '../../../support/fleetBuilders.ts';
import { messagePattern } from '../../../support/messagePattern.ts';

const gib = 1024 ** 3;

/** Three nodes with 64 GiB, of which 30 are used. HA moves VM 101, which has 20 GiB, from pve1 to pve2. */
function snapshotWith({ usedBytes = (30 * gib) as number | null, isStopped = false } = {}): ClusterSnapshot {
  const node = (name: string, maxCpu: number) =>
    buildNode(name, { maxMemoryBytes: 64 * gib, memoryBytes: usedBytes, maxCpu });
  const state = isStopped ? 'stopped' : 'started';
  const localResources = buildLocalResources({ storages: [], vcpus: 2 });
  return {
    cluster: buildCluster(),
    nodes: [node('pve1', 32), node('pve2', 8), node('pve3', 8)],
    groups: [],
    rules: [buildNodeRule('pair', ['pve1', 'pve2'], ['vm:101'])],
    resources: [buildResource(101, { node: 'pve1', requestState: state, crmState: state, state })],
    guests: [
      buildGuest(101, {
        node: 'pve1',
        maxMemoryBytes: 20 * gib,
        maxCpu: 2,
        localResources,
        status: isStopped ? 'stopped' : 'running',
      }),
      buildGuest(102, { node: 'pve2', maxMemoryBytes: 4 * gib, maxCpu: 2, haManaged: 'notManaged' }),
    ],
  };
}

function sized(vmid: number, node: string, memoryGib: number, cores = 2): GuestTransition {
  const config = { memory: String(memoryGib * 1024), cores: String(cores) };
  const guest = newGuest({ vmid, kind: 'qemu', name: null, node, config });
  const bytes = snapshotWith().guests.find((existing) => existing.vmid === vmid)?.maxMemoryBytes;
  if (bytes == null) return guest;
  return {
    ...guest,
    isRunning: true,
    before: { ...guest.after, config: { memory: String(bytes / 1024 ** 2), cores: '2' } },
  };
}

describe('the failover capacity of a plan', () => {
  const compare = async (snapshot: ClusterSnapshot, planned: GuestTransition[]) =>
    (await compareFailover(snapshot, snapshot, planned)).consequences;
  const warned = async (...planned: GuestTransition[]) =>
    (await compare(snapshotWith(), planned)).map(({ vmid }) => vmid);
  const messageFor = async (snapshot: ClusterSnapshot, guest: GuestTransition) =>
    (await compare(snapshot, [guest]))[0]?.message ?? '';

  it('warns about a new guest that fits on its node, but not together with a recovered one', async () => {
    assert.deepEqual(await warned(sized(140, 'pve2', 14)), []);
    assert.match(
      await messageFor(snapshotWith(), sized(140, 'pve2', 16)),
      messagePattern(consequenceMessages.usesFailoverCapacity, {
        failedNode: 'pve1',
        node: 'pve2',
        size: '2 GiB',
      }),
    );
  });

  it('adds up the changes, and warns only about those that take the capacity', async () => {
    assert.deepEqual(
      await warned(sized(140, 'pve2', 8), sized(141, 'pve2', 8), sized(142, 'pve3', 30)),
      [140, 141],
    );
  });

  it('counts only the growth of a running guest', async () => {
    assert.deepEqual(
      [await warned(sized(102, 'pve2', 18)), await warned(sized(102, 'pve2', 19))],
      [[], [102]],
    );
  });

  it('lets a smaller HA guest make room for a new one', async () => {
    assert.deepEqual(await warned(sized(101, 'pve1', 10), sized(140, 'pve2', 20)), []);
  });

  it('warns when an HA guest outgrows its failover node, even if it is stopped now', async () => {
    for (const isStopped of [false, true])
      assert.match(
        await messageFor(snapshotWith({ isStopped }), sized(101, 'pve1', 40)),
        messagePattern(consequenceMessages.usesFailoverCapacity),
      );
    assert.match(
      await messageFor(snapshotWith(), sized(101, 'pve1', 20, 16)),
      messagePattern(consequenceMessages.cannotFailOver, { failed: 'pve1' }),
    );
  });

  it('reports a changed tolerance together with the warning about a stopped HA guest', async () => {
    const snapshot = snapshotWith({ isStopped: true });
    const { consequences, summary } = await compareFailover(snapshot, snapshot, [
      { ...sized(101, 'pve1', 4096), isRunning: false },
    ]);
    assert.notDeepEqual(consequences, []);
    assert.equal(summary?.code, haEffectMessages.toleranceChanges.code);
  });

  it('distinguishes a shortage that already exists, and ignores a change that adds nothing to it', async () => {
    const tight = snapshotWith({ usedBytes: 50 * gib });
    assert.match(
      await messageFor(tight, sized(140, 'pve2', 1)),
      messagePattern(consequenceMessages.failoverShortfallIncreased),
    );
    assert.equal(await messageFor(tight, sized(102, 'pve2', 4, 4)), '');
  });

  it('does not pass a plan silently if the load is unknown', async () => {
    const snapshot = snapshotWith({ usedBytes: null });
    assert.equal(
      await messageFor(snapshot, sized(140, 'pve2', 1)),
      consequenceMessages.failoverCapacityUnknown(),
    );
  });
});
