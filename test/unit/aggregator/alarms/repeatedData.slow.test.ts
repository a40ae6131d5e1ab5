import assert from 'node:assert/strict';
import { cephStateMessages } from '../../../../src/domain/states/cephStateMessages.ts';
import { failureToleranceMessages } from '../../../../src/domain/states/failureToleranceMessages.ts';
import { guestStateMessages } from '../../../../src/domain/states/guestStateMessages.ts';
import { HttpFailure } from '../../../../src/http/httpFailure.ts';
import { stopGuest } from '../../../../src/simulator/world/guestJobs.ts';
import { openSurfaces, servedGuests } from '../../../support/alarmSimulation/surfaces.ts';
import {
  WatchedCluster,
  type WatchedClusterOptions,
} from '../../../support/alarmSimulation/watchedCluster.ts';

describe('data that Proxmox or Ceph only repeats', function () {
  this.timeout(120_000);
  let cluster: WatchedCluster;
  let surfaces: ReturnType<typeof openSurfaces>;

  async function watch(options: WatchedClusterOptions = {}) {
    cluster = new WatchedCluster({ ha: 0, ...options });
    surfaces = openSurfaces(cluster);
    await cluster.startNotifying();
    await cluster.run(30_000);
    return cluster.actualState.ceph ?? assert.fail();
  }
  const events = () => cluster.notifications.flatMap((notification) => notification.events);
  const sent = () =>
    events().map(({ change, incident: { alarm } }) => `${change} ${alarm.severity} ${alarm.kind}`);
  const power = (node: string, isOn: boolean) =>
    cluster.command((world, now) => world.setNodePower(node, isOn, now));
  const statesOn = (node: string) => [
    ...new Set(servedGuests(cluster, `node:${node}`).map(({ state }) => state)),
  ];
  const alarm = (kind: string) => cluster.alarms(kind)[0] ?? assert.fail(JSON.stringify(cluster.alarms()));

  afterEach(async () => {
    surfaces.dispose();
    await cluster.dispose();
  });

  it('does not cause an all-clear while the guests of a rejoined node are off', async () => {
    await watch();
    for (const guest of cluster.guestsOn('sim-n02')) Object.assign(guest, { onboot: false });
    power('sim-n02', false);
    await cluster.run(60_000);
    power('sim-n02', true);
    await cluster.run(180_000, () => assert.ok(!statesOn('sim-n02').includes('running')));
    const resolved = events().filter(({ change }) => change === 'resolved');
    assert.deepEqual(
      resolved.map(({ remaining }) => remaining.length),
      [1],
    );
    assert.deepEqual(statesOn('sim-n02'), ['down']);
    assert.equal(alarm('guestStopped').severity, 'critical');
    assert.ok(
      alarm('guestStopped').explanation.includes(guestStateMessages.stoppedByRestart({ node: 'sim-n02' })),
    );
  });

  it('reveals a stopped pvestatd within two minutes, and the crash that it hid afterward', async () => {
    await watch();
    const node = cluster.actualState.nodes.get('sim-n03') ?? assert.fail();
    node.isPvestatdStopped = true;
    stopGuest(cluster.guestsOn('sim-n03')[0] ?? assert.fail());
    await cluster.run(110_000);
    assert.deepEqual(sent(), ['started warning nodeUnresponsive']);
    assert.deepEqual(
      [statesOn('sim-n03').sort(), statesOn('sim-n01'), surfaces.disagreements()],
      [['running', 'stopped'], ['running'], []],
    );
    await cluster.run(300_000);
    assert.equal(sent().length, 1);
    node.isPvestatdStopped = false;
    await cluster.run(45_000);
    assert.equal(events().find(({ change }) => change === 'resolved')?.remaining.length, 1);
    assert.deepEqual(sent().slice(1).sort(), [
      'resolved warning nodeUnresponsive',
      'started critical guestStopped',
    ]);
  });

  it('ends the alarm of a hung VM that is stopped while its node sends no statistics', async () => {
    await watch();
    const vm =
      cluster.guestsOn('sim-n03').find(({ type, startedAtMs }) => type === 'qemu' && startedAtMs !== null) ??
      assert.fail();
    vm.isHung = true;
    await cluster.run(240_000);
    cluster.node(2).isPvestatdStopped = true;
    await cluster.run(60_000);
    assert.equal(cluster.alarms('guestUnresponsive').length, 1);
    Object.assign(vm, { isHung: false, status: 'stopped', startedAtMs: null });
    await cluster.run(60_000);
    assert.deepEqual(cluster.alarms('guestUnresponsive'), []);
    assert.ok(!statesOn('sim-n03').includes('down'));
  });

  it('waits for the guests of a busy node without statistics', async () => {
    await watch();
    const latencyMs = 4_000;
    for (const endpoint of cluster.endpoints) {
      const get = endpoint.get.bind(endpoint);
      endpoint.get = (path: string, timeoutMs = latencyMs) =>
        path === '/nodes/sim-n03/qemu' && timeoutMs < latencyMs
          ? Promise.reject(new HttpFailure('timeout', endpoint.endpoint, 'timeout'))
          : get(path);
    }
    cluster.node(2).isPvestatdStopped = true;
    await cluster.run(400_000);
    assert.deepEqual(statesOn('sim-n03'), ['running']);
  });

  it('stops asking a node without statistics once it has failed to list its guests', async () => {
    await watch();
    let attempts = 0;
    for (const endpoint of cluster.endpoints) {
      const get = endpoint.get.bind(endpoint);
      endpoint.get = (path, ...rest) => {
        if (path !== '/nodes/sim-n03/lxc') return get(path, ...rest);
        attempts += 1;
        return Promise.reject(
          new HttpFailure('httpError', endpoint.endpoint, 'timeout', { httpStatus: 596 }),
        );
      };
    }
    cluster.node(2).isPvestatdStopped = true;
    await cluster.run(400_000);
    assert.deepEqual([attempts, statesOn('sim-n03')], [1, ['unknown']]);
  });

  for (const [onboot, severity] of [
    [true, 'critical'],
    [false, 'warning'],
  ] as const)
    it(`delays the ${severity} message about a crash by at most 35s`, async () => {
      await watch();
      const guest = cluster.guestsOn('sim-n03')[0] ?? assert.fail();
      await cluster.operatorApi.write('PUT', `/nodes/sim-n03/${guest.type}/${guest.vmid}/config`, {
        onboot: Number(onboot),
      });
      stopGuest(guest);
      await cluster.run(35_000);
      assert.deepEqual(sent(), [`started ${severity} guestStopped`]);
    });

  it('keeps the warning about an OSD that Ceph has marked out, also while its node reboots', async () => {
    const osd = (await watch()).osds[4] ?? assert.fail();
    osd.isStopped = true;
    await cluster.run(700_000);
    assert.ok(osd.isOut);
    assert.ok(
      alarm('cephDegraded').explanation.includes(cephStateMessages.osdsOut({ count: 1, osds: 'osd.4' })),
    );
    await cluster.post('operator', `/nodes/${osd.node}/status`, { command: 'reboot' });
    await cluster.run(180_000, () => alarm('cephDegraded'));
    assert.deepEqual(sent(), ['started warning cephDegraded']);
    osd.isStopped = false;
    await cluster.run(45_000);
    assert.equal(sent()[1], 'resolved warning cephDegraded');
  });

  it('does not hide monitors without a quorum', async () => {
    const ceph = await watch({ ha: 3 });
    ceph.stoppedMonitors = ceph.monitors.slice(1);
    await cluster.run(100_000);
    assert.deepEqual(sent(), ['started critical cephUnknown']);
    assert.equal(events()[0]?.incident.alarm.guests.length, 9);
    assert.deepEqual(statesOn('sim-n01'), ['unknown']);
  });

  it('does not hide blocked I/O while the manager is being replaced', async () => {
    const ceph = await watch({ ha: 3 });
    for (const osd of ceph.osds) osd.isStopped = osd.node === 'sim-n03';
    await cluster.run(60_000);
    power(ceph.manager.node, false);
    await cluster.run(25_000);
    assert.notEqual(ceph.manager.lostAtMs, null);
    assert.deepEqual(
      cluster
        .alarms()
        .slice(0, 2)
        .map(({ kind, guests }) => [kind, guests.length]),
      [
        ['cephBlocked', 6],
        ['nodeLost', 3],
      ],
    );
    assert.ok(
      alarm('cephBlocked').nextStep.includes(
        cephStateMessages.startOsds({ osds: 'osd.4 and osd.5', nodes: 'sim-n03' }),
      ),
    );
    assert.deepEqual(
      [statesOn('sim-n01'), statesOn('sim-n02'), surfaces.disagreements()],
      [['down'], ['frozen'], []],
    );
    assert.equal(
      cluster.engine.model.failureTolerance(cluster.clusterId)?.code,
      failureToleranceMessages.cephStalled.code,
    );
  });

  it('does not hide a failed failover or its cause', async () => {
    await watch({ nodes: 5, guests: 10, ha: 5 });
    const error = "bridge 'vmbr1' does not exist";
    cluster.live.workers.faults.add({ kind: 'fail', error });
    power('sim-n03', false);
    await cluster.run(420_000);
    const failure = events().find(({ incident }) => incident.alarm.kind === 'resourceError');
    assert.ok(failure?.incident.alarm.explanation.includes(error), JSON.stringify(sent()));
    assert.equal(alarm('nodeLost').guests.length, servedGuests(cluster, 'is:down').length);
    assert.equal(cluster.engine.model.failureTolerance(cluster.clusterId)?.tone, 'warn');
  });
});
