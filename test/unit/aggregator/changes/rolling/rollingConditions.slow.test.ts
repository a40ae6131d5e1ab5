import assert from 'node:assert/strict';
import { outageMessages } from '../../../../../src/aggregator/changes/checks/guards/nodes/outageMessages.ts';
import {
  gateMessages,
  previewMessages,
  rollingMessages,
} from '../../../../../src/aggregator/changes/workflows/rolling/rollingMessages.ts';
import type { RollingUpdate } from '../../../../../src/contract/rolling/rollingUpdate.ts';
import { bootKernel, installUpdates } from '../../../../../src/simulator/world/packages.ts';
import { type RigOptions, RollingRig } from '../../../../support/rollingSimulation/rollingRig.ts';

const needsUser = ({ state }: RollingUpdate): boolean => state === 'waiting_for_user';
const codesOf = (messages: readonly { code: string }[]): string[] => messages.map(({ code }) => code);
const outcomeOf = ({ state, reason, leftovers }: RollingUpdate) => [
  reason?.code ?? state,
  ...leftovers.map(({ kind, vmid, node }) => `${kind} ${vmid ?? node ?? ''}`.trim()),
];

function makeCurrent(rig: RollingRig, ...nodes: string[]): void {
  for (const { packages } of nodes.map((node) => rig.node(node))) {
    installUpdates(packages);
    bootKernel(packages);
  }
}

async function waitingForUpdateOfN2(options: RigOptions): Promise<RollingRig> {
  const rig = await RollingRig.start(options);
  await rig.begin({ mode: 'update', nodes: ['n2'] });
  await rig.until(needsUser);
  return rig;
}

async function confirmAndWait(rig: RollingRig): Promise<RollingUpdate> {
  await rig.perform((await rig.until(needsUser)).manual_step ?? assert.fail());
  return rig.until(({ state }) => state === 'waiting' || rig.reboots.includes('n2'));
}

describe('a rolling update with HA', () => {
  for (const shutdownPolicy of ['conditional', 'freeze', 'failover', 'migrate'] as const)
    it(`keeps stopped and immovable guests in place during a slow boot with the policy ${shutdownPolicy}`, async () => {
      const rig = await RollingRig.start({
        spec: { shutdownPolicy },
        timings: { bootMs: 75_000 },
        guests: [
          { vmid: 100, node: 'n2', status: 'stopped', ha: { state: 'stopped' } },
          { vmid: 101, node: 'n2', iso: 'local:iso/virtio-win-0.1.271.iso', ha: { state: 'started' } },
          { vmid: 102, node: 'n1', ha: { state: 'started' } },
        ],
      });
      const { nodes } = await rig.begin({ nodes: ['n2'] });
      assert.equal(
        nodes[0]?.steps.some(({ is_manual }) => is_manual),
        shutdownPolicy === 'failover',
      );
      assert.deepEqual(outcomeOf(await rig.finish()), ['succeeded']);
      assert.deepEqual([rig.placementOf(100), rig.placementOf(101)], ['n2 stopped', 'n2']);
    });

  it('asks for maintenance mode if the policy changes to failover during the run', async () => {
    const rig = await waitingForUpdateOfN2({
      timings: { bootMs: 75_000 },
      guests: [{ vmid: 100, node: 'n2', status: 'stopped', ha: { state: 'stopped' } }],
    });
    rig.cluster.actualState.shutdownPolicy = 'failover';
    assert.deepEqual([outcomeOf(await rig.finish()), rig.placementOf(100)], [['succeeded'], 'n2 stopped']);
  });

  it('moves guests before the update, even with the policy migrate', async () => {
    const rig = await waitingForUpdateOfN2({
      guests: [{ vmid: 100, node: 'n2', ha: { state: 'started' } }],
      spec: {
        shutdownPolicy: 'migrate',
        rules: [{ type: 'node-affinity', rule: 'home', resources: ['vm:100'], nodes: new Map([['n2', 1]]) }],
      },
    });
    await rig.perform((await rig.read()).manual_step ?? assert.fail());
    await rig.until(({ manual_step }) => manual_step?.step === 'update');
    assert.notEqual(rig.placementOf(100), 'n2');
  });

  it('uses maintenance mode instead of competing with automatic rebalancing', async () => {
    const rig = await RollingRig.start({
      spec: { scheduler: 'static', rebalances: true, shutdownPolicy: 'migrate' },
      guests: Array.from({ length: 18 }, (_, index) => ({
        vmid: 100 + index,
        node: `n${1 + (index % 3)}`,
        ha: { state: 'started' },
      })),
    });
    const { warnings } = await rig.begin({ nodes: ['n2'] });
    assert.deepEqual(codesOf(warnings), [previewMessages.maintenanceForRebalancing.code]);
    assert.deepEqual([outcomeOf(await rig.finish()), rig.writes.length], [['succeeded'], 1]);
  });
});

describe('a rolling update next to a second administrator', () => {
  it('waits for a node that was just rebooted in Proxmox', async () => {
    const rig = await waitingForUpdateOfN2({ timings: { stopAllMs: 20_000 } });
    rig.rebootDirectly('n3');
    assert.deepEqual(
      [outcomeOf(await confirmAndWait(rig)), rig.reboots],
      [[gateMessages.nodeShuttingDown.code], []],
    );
    assert.deepEqual([outcomeOf(await rig.finish()), rig.reboots], [['succeeded'], ['n2']]);
  });

  it("waits for another aggregator's reboot that Proxmox does not show yet", async () => {
    const rig = await waitingForUpdateOfN2({ timings: { shutdownDelayMs: 20_000 } });
    await rig.control({ action: 'pause' });
    await rig.second.start({ operation: 'reboot_node', node: 'n3' });
    await rig.until(() => rig.reboots.length > 0);
    await rig.control({ action: 'resume' });
    const run = await rig.until(({ state }) => state !== 'running');
    assert.deepEqual([outcomeOf(run), rig.reboots], [[gateMessages.nodeShuttingDown.code], ['n3']]);
  });

  it('does not reboot while another node fails to report its time, as at the start of a shutdown', async () => {
    const rig = await waitingForUpdateOfN2({});
    rig.cluster.faults.set({ kind: '500', path: '/nodes/n3/time' });
    assert.deepEqual(
      [outcomeOf(await rig.finish()), rig.reboots],
      [[gateMessages.nodeStateUnknown.code], []],
    );
  });

  it('waits for an incoming migration, and moves that guest before the reboot', async () => {
    const rig = await waitingForUpdateOfN2({ guests: [{ vmid: 100, node: 'n1' }] });
    rig.cluster.command((world, nowMs) => world.migrateGuest(100, 'n2', nowMs));
    assert.deepEqual([(await confirmAndWait(rig)).reason?.params.vmid, rig.reboots], [100, []]);
    assert.deepEqual(
      [outcomeOf(await rig.finish()), rig.placementOf(100)],
      [['succeeded', 'guest_moved 100'], 'n2'],
    );
  });

  it('reports guests that changed on other nodes', async () => {
    const rig = await waitingForUpdateOfN2({ guests: [100, 101, 102].map((vmid) => ({ vmid, node: 'n1' })) });
    await rig.second.run({ operation: 'migrate', vmid: 100, options: { target: 'n3' } });
    await rig.second.run({ operation: 'stop', vmid: 101 });
    assert.deepEqual(outcomeOf(await rig.finish()), ['succeeded', 'guest_moved 100', 'guest_stopped 101']);
  });
});

describe('the packages and the disk in a rolling update', () => {
  it('leave out a node with nothing to do, unless it is requested or always rebooted', async () => {
    const rig = await RollingRig.start();
    makeCurrent(rig, 'n2');
    installUpdates(rig.node('n3').packages);
    const selection = async (request: object) => {
      const { nodes, up_to_date_nodes } = await rig.preview({ mode: 'update', ...request });
      return [
        nodes
          .map(({ node }) => node)
          .sort()
          .join(),
        up_to_date_nodes.join(),
      ];
    };
    assert.deepEqual(await selection({}), ['n1,n3', 'n2']);
    assert.deepEqual(await selection({ nodes: ['n2'] }), ['n2', '']);
    assert.deepEqual(await selection({ always_reboot: true }), ['n1,n2,n3', '']);
    makeCurrent(rig, 'n1', 'n3');
    await rig.begin({ mode: 'update' });
    assert.deepEqual([outcomeOf(await rig.finish()), rig.writes], [['succeeded'], []]);
  });

  it('keep a node whose refresh failed, and warn in the preview and the result', async () => {
    const rig = await RollingRig.start();
    makeCurrent(rig, 'n1', 'n2', 'n3');
    for (const task of rig.cluster.actualState.tasks.listByNode('n2'))
      if (task.type === 'aptupdate') task.status = "command 'apt-get update' failed: exit code 100";
    const preview = await rig.begin({ mode: 'update' });
    const expected = [previewMessages.refreshFailed.code];
    assert.deepEqual(
      [codesOf(preview.warnings), codesOf((await rig.finish()).warnings)],
      [expected, expected],
    );
  });

  it('block the start and the reboot while the system disk is full', async () => {
    const rig = await waitingForUpdateOfN2({});
    Object.assign(rig.node('n2'), { rootBytes: 200 * 2 ** 20, usedRootBytes: 0 });
    await rig.perform((await rig.read()).manual_step ?? assert.fail());
    const { code } = gateMessages.systemDiskFull;
    assert.deepEqual(
      [outcomeOf(await rig.until(({ reason }) => reason !== null)), rig.reboots],
      [[code], []],
    );
    assert.ok(codesOf((await rig.preview({ mode: 'update' })).blockers).includes(code));
  });
});

describe('a stopped guest that starts at boot', () => {
  it('is named in the preview and in the result', async () => {
    const rig = await RollingRig.start({
      guests: [{ vmid: 100, node: 'n2', status: 'stopped', onboot: true }],
    });
    assert.ok(
      codesOf((await rig.begin({ nodes: ['n2'] })).warnings).includes(outageMessages.startAtBoot.code),
    );
    assert.deepEqual(outcomeOf(await rig.finish()), ['succeeded', 'guest_started 100']);
  });

  it('pauses the run if it was stopped after the preview', async () => {
    const rig = await RollingRig.start({ guests: [{ vmid: 100, node: 'n2' }] });
    const preview = await rig.preview({ nodes: ['n2'] });
    await rig.second.run({ operation: 'stop', vmid: 100 });
    await rig.startPreview(preview);
    assert.deepEqual(
      [outcomeOf(await rig.finish()), rig.reboots],
      [[rollingMessages.bootStartNotPreviewed.code], []],
    );
  });
});

describe('a rolling update with Ceph', () => {
  for (const [version, reboots, leftovers] of [
    ['19.2.9', ['n2'], []],
    ['20.2.0', [], ['ceph_daemons n2']],
  ] as const)
    it(`restarts or reports the outdated daemons after an update to ${version}`, async () => {
      const rig = await waitingForUpdateOfN2({ hasCeph: true });
      makeCurrent(rig, 'n2');
      rig.node('n2').packages.ceph.candidate = version;
      assert.deepEqual([outcomeOf(await rig.finish()), rig.reboots], [['succeeded', ...leftovers], reboots]);
    });

  const errors = (...codes: string[]) =>
    codes.map((code) => ({ code, severity: 'HEALTH_ERR' as const, message: code }));

  it('continues after one acceptance of the CephX errors, which raise one warning', async () => {
    const rig = await waitingForUpdateOfN2({ hasCeph: true });
    rig.ceph.checks = errors('AUTH_INSECURE_SERVICE_KEY_TYPE', 'AUTH_INSECURE_SERVICE_TICKETS');
    assert.equal((await rig.finish()).reason?.code, gateMessages.cephErrorToAccept.code);
    assert.deepEqual([rig.cluster.alarms('cephWarning').length, rig.cluster.alarms('cephError')], [1, []]);
    await rig.control({ action: 'resume' });
    assert.deepEqual(outcomeOf(await rig.finish()), ['succeeded']);
  });

  it('changes nothing until a user has accepted an unknown error, and never starts with a harmful one', async () => {
    const rig = await RollingRig.start({ hasCeph: true });
    rig.ceph.checks = errors('PG_DAMAGED');
    assert.deepEqual(codesOf((await rig.preview()).blockers), [gateMessages.cephError.code]);
    rig.ceph.checks = errors('NEW_CHECK');
    await rig.begin({ nodes: ['n2'] });
    assert.deepEqual(
      [outcomeOf(await rig.finish()), rig.writes],
      [[gateMessages.cephErrorToAccept.code], []],
    );
    await rig.control({ action: 'resume' });
    assert.deepEqual([outcomeOf(await rig.finish()), rig.reboots], [['succeeded'], ['n2']]);
  });

  it('asks for noout once, and notifies at each manual step and at the end', async () => {
    const privileges = ['Sys.Audit', 'Sys.PowerMgmt', 'VM.Audit', 'Datastore.Audit'];
    const rig = await RollingRig.start({ hasCeph: true, permissions: [{ path: '/', privileges }] });
    await rig.startNotifying();
    await rig.begin();
    const steps: unknown[] = [];
    await rig.until(async ({ manual_step: step, ended_at: endedAt }) => {
      if (step === null) return endedAt !== null;
      await rig.cluster.run(5_000);
      steps.push([step.step, rig.reboots.length, rig.notified.at(-1)]);
      await rig.perform(step);
      await rig.cluster.run(5_000);
      return false;
    });
    assert.deepEqual(steps, [
      ['set_noout', 0, 'firing rollingUpdateWaiting'],
      ['clear_noout', 3, 'firing rollingUpdateWaiting'],
    ]);
    await rig.cluster.run(5_000);
    assert.ok(rig.notified.includes('firing rollingUpdateEnded'));
  });
});
