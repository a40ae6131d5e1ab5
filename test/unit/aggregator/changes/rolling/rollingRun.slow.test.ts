import assert from 'node:assert/strict';
import {
  gateMessages,
  rollingMessages,
} from '../../../../../src/aggregator/changes/workflows/rolling/rollingMessages.ts';
import { parseRunState } from '../../../../../src/aggregator/changes/workflows/rolling/rollingState.ts';
import type { RollingUpdate } from '../../../../../src/contract/rolling/rollingUpdate.ts';
import { installUpdates } from '../../../../../src/simulator/world/packages.ts';
import { putGuest } from '../../../../support/putGuest.ts';
import {
  measureGateDelays,
  runRandomRollingUpdate,
} from '../../../../support/rollingSimulation/randomRollingUpdate.ts';
import { gatePollMs, type RigOptions, RollingRig } from '../../../../support/rollingSimulation/rollingRig.ts';
import { actorNamed } from '../fakeCluster.ts';

const localIso = 'local:iso/virtio-win-0.1.271.iso';
const isPaused = ({ state }: RollingUpdate): boolean => state === 'paused';
const needsUser = ({ state }: RollingUpdate): boolean => state === 'waiting_for_user';
const outcomeOf = ({ state, reason, leftovers }: RollingUpdate) => [
  state,
  reason?.code,
  leftovers.map(({ kind }) => kind),
];
const cleanSuccess = ['succeeded', undefined, []];

function wasStopped({ cluster }: RollingRig, vmid: number): boolean {
  return [...cluster.actualState.tasks.all].some(
    ({ id, type }) => id === String(vmid) && /^qm(?:shutdown|stop)$/.test(type),
  );
}

/** An HA guest that fails back to n2. */
const homeOnN2 = (shutdownPolicy: 'conditional' | 'migrate'): RigOptions => ({
  guests: [{ vmid: 100, node: 'n2', ha: { state: 'started' } }],
  spec: {
    shutdownPolicy,
    rules: [{ type: 'node-affinity', rule: 'home', resources: ['vm:100'], nodes: new Map([['n2', 1]]) }],
  },
});

describe('a rolling update', () => {
  it('follows its preview, reboots each node once under noout, and brings every guest back', async () => {
    const rig = await RollingRig.start({
      hasCeph: true,
      guests: [
        { vmid: 100, node: 'n1', ha: { state: 'started' } },
        { vmid: 101, node: 'n2', type: 'lxc' },
        { vmid: 102, node: 'n2', iso: localIso },
      ],
    });
    await rig.startNotifying();
    const atReboot: string[] = [];
    rig.cluster.live.writes.event(({ params }) => {
      if (params.command === 'reboot')
        atReboot.push([rig.ceph.flags, ...[100, 101, 102].map((vmid) => rig.placementOf(vmid))].join());
    });
    const preview = await rig.begin({ mode: 'update' });
    const targetOf = (vmid: number) =>
      preview.nodes.flatMap(({ guests }) => guests).find((guest) => guest.vmid === vmid)?.target;
    const run = await rig.finish();
    assert.deepEqual([outcomeOf(run), run.warnings], [cleanSuccess, []]);
    assert.deepEqual(rig.reboots, ['n2', 'n3', 'n1']);
    assert.deepEqual(atReboot, [
      `noout,n1,${targetOf(101)},n2 stopped`,
      'noout,n1,n2,n2',
      `noout,${targetOf(100)},n2,n2`,
    ]);
    assert.deepEqual(
      [rig.ceph.flags, [100, 101, 102].map((vmid) => rig.placementOf(vmid))],
      [[], ['n1', 'n2', 'n2']],
    );
    assert.equal(wasStopped(rig, 100), false);
    assert.equal(wasStopped(rig, 102), true);
    await rig.cluster.run(15_000);
    assert.deepEqual(
      rig.notified.filter((event) => !event.endsWith('rollingUpdateWaiting')),
      ['firing rollingUpdateEnded'],
    );
    assert.equal(rig.journal.entries.filter(({ action }) => /noout|reboot/.test(action)).length, 9);
  });

  it('asks for maintenance mode if HA would move a guest back', async () => {
    const rig = await RollingRig.start(homeOnN2('conditional'));
    const preview = await rig.begin({ nodes: ['n2'] });
    const { manual_step: manual } = await rig.until(needsUser);
    assert.equal(manual?.command, 'ha-manager crm-command node-maintenance enable n2');
    const run = await rig.finish();
    assert.deepEqual([outcomeOf(run), rig.placementOf(100), rig.writes.length], [cleanSuccess, 'n2', 1]);
    assert.equal(run.nodes[0]?.guests[0]?.target, preview.nodes[0]?.guests[0]?.target);
  });

  it('switches maintenance mode itself where that has an API', async () => {
    const rig = await RollingRig.start({ ...homeOnN2('conditional'), release: '9.3' });
    const preview = await rig.begin({ nodes: ['n2'] });
    assert.deepEqual([preview.warnings, preview.nodes[0]?.steps.filter((step) => step.is_manual)], [[], []]);
    const run = await rig.until(({ state }) => state !== 'running' && state !== 'waiting');
    assert.deepEqual(
      [outcomeOf(run), rig.placementOf(100), wasStopped(rig, 100)],
      [cleanSuccess, 'n2', false],
    );
    assert.deepEqual(
      rig.writes.map(({ params }) => params['maintenance-mode'] ?? params.command),
      ['enable', 'reboot', 'disable'],
    );
  });

  it('keeps the record of its reboot after it has failed to end maintenance mode', async () => {
    const rig = await RollingRig.start({ ...homeOnN2('conditional'), release: '9.3' });
    await rig.begin({ nodes: ['n2'] });
    await rig.until(() => rig.reboots.length === 1);
    rig.cluster.live.workers.faults.add({ kind: 'refuse', times: 1 });
    const paused = await rig.until(isPaused);
    assert.equal(paused.reason?.code, rollingMessages.operationFailed.code);
    assert.equal(
      parseRunState((await rig.store.rolling.find('weekly')) ?? assert.fail()).nodes[0]?.reboot?.status,
      'done',
    );
    await rig.control({ action: 'resume' });
    assert.deepEqual([outcomeOf(await rig.finish()), rig.reboots], [cleanSuccess, ['n2']]);
  });

  it('asks users for a command only while no executor is alive', async () => {
    const rig = await RollingRig.start(homeOnN2('conditional'));
    rig.hasExecutor = true;
    await rig.startNotifying();
    await rig.begin({ nodes: ['n2'] });
    await rig.until(needsUser);
    await rig.cluster.run(60_000);
    assert.equal(rig.notified.length, 0);
    rig.hasExecutor = false;
    await rig.cluster.run(15_000);
    assert.deepEqual(rig.notified, ['firing rollingUpdateWaiting']);
  });

  it('leaves such a guest to HA with the shutdown policy "migrate"', async () => {
    const rig = await RollingRig.start(homeOnN2('migrate'));
    await rig.begin({ nodes: ['n2'] });
    const run = await rig.until(({ state }) => state !== 'running' && state !== 'waiting');
    assert.deepEqual([outcomeOf(run), rig.placementOf(100)], [cleanSuccess, 'n2']);
    assert.equal(wasStopped(rig, 100), false);
  });

  it('continues an update only after a confirmation that the API verifies', async () => {
    const rig = await RollingRig.start();
    const step = { node: 'n2', step: 'update' } as const;
    await rig.begin({ mode: 'update', nodes: ['n2'] });
    await rig.until(needsUser);
    await rig.control({ action: 'confirm', ...step });
    assert.equal((await rig.until(needsUser)).reason?.code, rollingMessages.stillPending.code);
    installUpdates(rig.node('n2').packages);
    await rig.cluster.run(20_000);
    assert.deepEqual(rig.reboots, []);
    await assert.rejects(rig.control({ action: 'confirm', ...step, node: 'n3' }), { reason: 'step_changed' });
    assert.deepEqual([outcomeOf(await rig.finish()), rig.reboots], [cleanSuccess, ['n2']]);
  });

  it('gives a manual step to one executor until the run is paused and resumed', async () => {
    const rig = await RollingRig.start();
    await rig.begin({ mode: 'update', nodes: ['n2'] });
    await rig.until(needsUser);
    const claim = (executorId: string) =>
      rig.control({ action: 'claim', node: 'n2', step: 'update', executorId });
    await Promise.all([claim('a'), assert.rejects(claim('b'), { reason: 'step_claimed' })]);
    await rig.cluster.run(60_000);
    await rig.control({ action: 'resume' });
    await assert.rejects(claim('b'), { reason: 'step_claimed' });
    await claim('a');
    await rig.control({ action: 'pause' });
    await assert.rejects(claim('a'), { reason: 'step_changed' });
    await rig.control({ action: 'resume' });
    await rig.until(needsUser);
    await claim('b');
  });

  it('neither reboots nor shuts guests down if no reboot is needed', async () => {
    const rig = await RollingRig.start({ guests: [{ vmid: 102, node: 'n2', iso: localIso }] });
    await rig.begin({ mode: 'update', nodes: ['n2'] });
    await rig.until(needsUser);
    await rig.control({ action: 'skip', node: 'n2', step: 'update' });
    const run = await rig.finish();
    assert.deepEqual([outcomeOf(run), rig.writes], [cleanSuccess, []]);
    assert.deepEqual(
      run.warnings.map(({ code }) => code),
      [rollingMessages.updateSkipped.code],
    );
  });

  it('reboots a node with a pinned kernel once, and says so', async () => {
    const rig = await RollingRig.start();
    const { packages } = rig.node('n2');
    packages.pinnedKernel = packages.runningKernel;
    await rig.begin({ mode: 'update', nodes: ['n2'] });
    const { state, warnings } = await rig.finish();
    assert.deepEqual(
      [state, rig.reboots, warnings.map(({ code }) => code)],
      ['succeeded', ['n2'], [rollingMessages.oldKernel.code]],
    );
  });

  it("leaves an administrator's noout flag alone", async () => {
    const rig = await RollingRig.start({ hasCeph: true });
    rig.ceph.flags = ['noout'];
    await rig.begin({ nodes: ['n2'] });
    assert.deepEqual(
      [outcomeOf(await rig.finish()), rig.ceph.flags, rig.writes.length],
      [cleanSuccess, ['noout'], 1],
    );
  });

  it('asks a user to change noout if the token lacks Sys.Modify', async () => {
    const privileges = ['Sys.Audit', 'Sys.PowerMgmt', 'VM.Audit', 'Datastore.Audit'];
    const rig = await RollingRig.start({ hasCeph: true, permissions: [{ path: '/', privileges }] });
    await rig.begin({ nodes: ['n2'] });
    assert.equal((await rig.until(needsUser)).manual_step?.command, 'ceph osd set noout');
    assert.deepEqual(
      [outcomeOf(await rig.finish()), rig.ceph.flags, rig.writes.length],
      [cleanSuccess, [], 1],
    );
  });

  it('pauses for an unknown Ceph check, and continues once a user has accepted it', async () => {
    const rig = await RollingRig.start({ hasCeph: true });
    await rig.begin({ mode: 'update', nodes: ['n2'] });
    await rig.until(needsUser);
    rig.ceph.checks = [{ code: 'NEW_CHECK', severity: 'HEALTH_WARN', message: 'something new' }];
    assert.deepEqual(outcomeOf(await rig.finish()), ['paused', gateMessages.cephWarning.code, ['ceph_flag']]);
    await rig.control({ action: 'resume' });
    assert.deepEqual([outcomeOf(await rig.finish()), rig.reboots], [cleanSuccess, ['n2']]);
  });

  it('pauses and notifies when the health of Ceph is unknown, and resuming does not override that', async () => {
    const rig = await RollingRig.start({ hasCeph: true });
    await rig.cluster.startNotifying();
    await rig.begin({ mode: 'update', nodes: ['n2'] });
    await rig.until(needsUser);
    rig.ceph.areManagersStopped = true;
    assert.deepEqual(outcomeOf(await rig.finish()), ['paused', gateMessages.cephUnknown.code, ['ceph_flag']]);
    await rig.cluster.run(30_000);
    assert.match(JSON.stringify(rig.cluster.notifications), /rollingUpdatePaused/);
    await rig.control({ action: 'resume' });
    assert.deepEqual([(await rig.finish()).state, rig.reboots], ['paused', []]);
    rig.ceph.areManagersStopped = false;
    await rig.control({ action: 'resume' });
    assert.deepEqual(
      [outcomeOf(await rig.finish()), rig.cluster.alarms('rollingUpdatePaused')],
      [cleanSuccess, []],
    );
  });

  it('pauses for a new critical alarm until a user accepts it', async () => {
    const rig = await RollingRig.start({ guests: [{ vmid: 100, node: 'n1', ha: { state: 'started' } }] });
    await rig.begin({ mode: 'update', nodes: ['n2'] });
    await rig.until(needsUser);
    rig.cluster.command((world, nowMs) => world.setHaResource('vm:100', { crmState: 'error' }, nowMs));
    assert.deepEqual(
      [(await rig.until(isPaused)).reason?.code, rig.reboots],
      [gateMessages.newAlarm.code, []],
    );
    await rig.control({ action: 'resume' });
    assert.deepEqual(outcomeOf(await rig.finish()), cleanSuccess);
  });

  it('never shuts down a guest that the preview did not show', async () => {
    const rig = await RollingRig.start();
    await rig.begin({ mode: 'update', nodes: ['n2'] });
    await rig.until(needsUser);
    putGuest(rig.cluster.actualState, { vmid: 300, node: 'n2', iso: localIso });
    assert.equal((await rig.finish()).reason?.code, rollingMessages.shutdownNotAllowed.code);
    await rig.control({ action: 'resume' });
    assert.deepEqual([(await rig.finish()).state, rig.writes], ['paused', []]);
  });

  it('stops at a node that does not return, and names what is left after a cancellation', async () => {
    const rig = await RollingRig.start({ hasCeph: true, guests: [{ vmid: 101, node: 'n2' }] });
    await rig.begin({ nodes: ['n2', 'n3'] });
    await rig.until(() => rig.node('n2').power === 'booting');
    rig.cluster.command((world, nowMs) => world.setNodePower('n2', false, nowMs));
    rig.cluster.clock.shiftWallClock(15 * 60_000);
    await rig.until(isPaused);
    await rig.control({ action: 'resume' });
    assert.equal((await rig.until(isPaused)).reason?.code, rollingMessages.nodeDidNotReturn.code);
    await rig.control({ action: 'cancel' });
    const run = await rig.until(({ ended_at: endedAt }) => endedAt !== null);
    assert.deepEqual(
      [outcomeOf(run), rig.reboots],
      [['cancelled', undefined, ['ceph_flag', 'node_down', 'guest_moved']], ['n2']],
    );
  });

  it('holds its cluster after a cancellation until a requested reboot is visible', async () => {
    const rig = await RollingRig.start(homeOnN2('migrate'));
    await rig.begin({ nodes: ['n2', 'n3'] });
    await rig.until(() => rig.reboots.length > 0);
    await rig.control({ action: 'cancel' });
    const { bootedAtMs } = rig.node('n2');
    await rig.until(({ state }) => state !== 'cancelling');
    assert.ok(!rig.node('n2').member || rig.node('n2').bootedAtMs !== bootedAtMs);
  });

  it('pauses when writes are disabled or its key is revoked, and continues under the key that resumes it', async () => {
    const rig = await RollingRig.start();
    await rig.begin({ mode: 'update', nodes: ['n2'] });
    rig.writesEnabled = false;
    assert.equal((await rig.finish()).reason?.code, rollingMessages.writesDisabled.code);
    rig.writesEnabled = true;
    rig.revokedActors.add('operator');
    await rig.control({ action: 'resume' });
    assert.equal((await rig.finish()).reason?.code, rollingMessages.keyRevoked.code);
    await assert.rejects(rig.control({ action: 'resume' }, actorNamed('viewer', ['view'])), { status: 403 });
    await rig.control({ action: 'resume' }, actorNamed('colleague'));
    assert.deepEqual(outcomeOf(await rig.finish()), cleanSuccess);
    assert.equal(
      rig.journal.entries.find(({ action }) => action === 'operate_reboot_node')?.actor,
      'colleague',
    );
  });

  it('does not repeat a reboot after the aggregator was killed while sending it', async () => {
    const rig = await RollingRig.start({ hasCeph: true });
    rig.cluster.live.writes.event(({ params }) => {
      if (params.command === 'reboot') rig.killAfter(0);
    });
    await rig.begin({ mode: 'update', nodes: ['n2'] });
    await rig.perform((await rig.until(needsUser)).manual_step ?? assert.fail());
    await rig.until(() => rig.isDead);
    rig.startProcess();
    assert.deepEqual(
      [outcomeOf(await rig.finish()), rig.reboots, rig.ceph.flags],
      [cleanSuccess, ['n2'], []],
    );
  });

  it('takes the next step within one poll of a gate opening', async () => {
    const delays = await measureGateDelays(1);
    assert.equal(delays.length, 3);
    assert.ok(Math.max(...delays) <= gatePollMs, String(delays));
  });

  for (const seed of [1, 2, 3, 4])
    it(`stays safe with the random faults and kills of seed ${seed}`, async () => {
      assert.deepEqual((await runRandomRollingUpdate(seed)).violations, []);
    });
});
