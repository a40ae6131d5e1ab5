import assert from 'node:assert/strict';
import { assessDrain, planDrain } from '../../../../src/aggregator/changes/workflows/operations/drainPlan.ts';
import { localResourceMessages } from '../../../../src/ha/localResources/localResourceMessages.ts';
import { HttpFailure } from '../../../../src/http/httpFailure.ts';
import { FakeClock, settle } from '../../../support/fakeClock.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { FakeCluster } from './fakeCluster.ts';

describe('a drain plan', () => {
  const free = { local_disks: [], local_resources: [] };
  const unresponsive = new HttpFailure('httpError', 'pve1:8006', 'no answer', { httpStatus: 500 });
  const three = () => {
    const cluster = new FakeCluster();
    for (const vmid of [105, 106, 107]) {
      cluster.change(vmid, { status: 'running', maxmem: 1024 ** 3 });
      cluster.set(`/nodes/pve1/qemu/${vmid}/migrate`, free);
    }
    return cluster;
  };
  const operations = (plan: Awaited<ReturnType<typeof planDrain>>) =>
    plan?.steps.map(({ vmid, action: operation, target }) => [vmid, operation, target]);

  it('states a reason that rules out several nodes once, and names them all', async () => {
    const cluster = three();
    const rejection = { unavailable_storages: ['fast'] };
    cluster.set('/nodes/pve1/qemu/107/migrate', {
      ...free,
      allowed_nodes: [],
      not_allowed_nodes: { pve2: rejection, pve3: rejection },
    });
    const plan = (await assessDrain(cluster.api, 'pve1', new FakeClock(), null))?.plan;
    const reason = plan?.steps.find(({ vmid }) => vmid === 107)?.reason ?? '';
    assert.deepEqual(reason.match(/fast|pve\d/g)?.sort(), ['fast', 'pve2', 'pve3'], reason);
  });

  it('reads the cluster once, and only the migration targets per guest', async () => {
    const cluster = three();
    cluster.set('/nodes/pve1/qemu/107/migrate', { local_disks: [], local_resources: ['usb0'] });
    const plan = (await assessDrain(cluster.api, 'pve1', new FakeClock(), null))?.plan ?? null;
    assert.deepEqual(operations(plan), [
      [106, 'migrate', 'pve2'],
      [107, 'shutdown', null],
      [105, 'undecided', null],
    ]);
    assert.match(
      plan?.steps[1]?.reason ?? '',
      messagePattern(localResourceMessages.passthroughBlocksMigration, { device: 'usb0' }),
    );
    const requested = cluster.readPaths.filter((path) => !path.endsWith('/migrate'));
    assert.deepEqual(requested, [...new Set(requested)]);
    assert.equal(cluster.readPaths.length - requested.length, 3);
  });

  it('avoids a node that lacks the bridge of a guest that HA would also migrate', async () => {
    const cluster = three();
    cluster.set('/nodes/pve1/qemu/106/migrate', { ...free, 'dependent-ha-resources': ['vm:107'] });
    cluster.set('/nodes/pve1/qemu/107/config', { digest: 'd', net0: 'virtio,bridge=vmbr1' });
    const target = async () =>
      (await planDrain(cluster, 'pve1', new FakeClock(), null))?.steps.find(({ vmid }) => vmid === 106)
        ?.target;
    assert.equal(await target(), 'pve2');
    cluster.set('/nodes/pve2/network?type=any_bridge', [{ iface: 'vmbr0' }]);
    assert.equal(await target(), null);
  });

  it('states a reason once for all nodes that it applies to', async () => {
    const cluster = three();
    const nodes = ['pve1', 'pve2', 'pve3', 'pve4'];
    cluster.set('/cluster/status', [
      { type: 'cluster', name: 'lab', quorate: 1, nodes: 4 },
      ...nodes.map((name) => ({ type: 'node', name, online: Number(name !== 'pve3') })),
    ]);
    cluster.set('/nodes/pve1/qemu/107/migrate', { ...free, local_resources: ['usb0'] });
    const plan = await planDrain(cluster, 'pve1', new FakeClock(), null);
    assert.equal(
      plan?.steps.find(({ vmid }) => vmid === 107)?.reason,
      [
        localResourceMessages.passthroughBlocksMigration({ device: 'usb0' }),
        localResourceMessages.nodeOffline({ node: 'pve3' }),
      ].join(' '),
    );
  });

  it('retries a failed read, then leaves the guest undecided instead of shutting it down', async () => {
    const cluster = three();
    const clock = new FakeClock();
    const path = '/nodes/pve1/qemu/107/migrate';
    cluster.set(path, unresponsive);
    const requested = () => cluster.readPaths.filter((item) => item === path).length;
    const once = planDrain(cluster, 'pve1', clock, null);
    await settle();
    assert.equal(requested(), 1);
    cluster.set(path, free);
    await clock.advance(1_000);
    assert.equal(operations(await once)?.find(([vmid]) => vmid === 107)?.[1], 'migrate');

    cluster.set(path, unresponsive);
    const before = requested();
    const never = planDrain(cluster, 'pve1', clock, null);
    await clock.advance(60_000);
    const plan = await never;
    assert.deepEqual(
      operations(plan)?.find(([vmid]) => vmid === 107),
      [107, 'undecided', null],
    );
    assert.match(plan?.steps.find(({ vmid }) => vmid === 107)?.reason ?? '', /no answer/);
    assert.equal(requested() - before, 3);
  });

  it('is rejected for an offline node', async () => {
    await assert.rejects(planDrain(new FakeCluster(), 'pve3', new FakeClock(), null), {
      reason: 'node_offline',
      status: 409,
    });
  });
});
