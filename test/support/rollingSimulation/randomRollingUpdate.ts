import { ChangeRejectedError } from '../../../src/aggregator/changes/facts/changeRejectedError.ts';
import { gateMessages } from '../../../src/aggregator/changes/workflows/rolling/rollingMessages.ts';
import type { RollingUpdate } from '../../../src/contract/rolling/rollingUpdate.ts';
import { limitedPermissions } from '../../../src/simulator/limitedToken.ts';
import { WorldCommandError } from '../../../src/simulator/world/behavior.ts';
import { createRandom, type Random } from '../../../src/simulator/world/random.ts';
import { type RigOptions, RollingRig } from './rollingRig.ts';
import { SafetyMonitor, type Violation } from './safetyMonitor.ts';

/** Rolling updates with seeded faults, kills, user actions, and a second administrator who works on the same cluster. */

export interface RandomRunResult {
  /** The final state. `paused` is never final here: the operator resumes a few times and then cancels. */
  readonly state: RollingUpdate['state'];
  readonly reboots: number;
  readonly faults: number;
  readonly kills: number;
  readonly colleagueActions: number;
  readonly violations: readonly Violation[];
}

const tickMs = 1_000;
const maxTicks = 3_600;

function randomCluster(seed: number, random: Random): RigOptions {
  const nodes = random.pick([3, 3, 3, 4]);
  const nodeName = (): string => `n${random.between(1, nodes)}`;
  const home = nodeName();
  const hasHa = random.next() < 0.65;
  const hasRule = hasHa && random.next() < 0.4;
  const rebalances = hasHa && random.next() < 0.2;
  const started = hasHa ? ({ ha: { state: 'started' } } as const) : {};
  const sometimes = <const Guest>(chance: number, guest: Guest): Guest[] =>
    random.next() < chance ? [guest] : [];
  return {
    seed,
    nodes,
    // A run needs to see every guest.
    ...(seed % 4 === 0 && { hasPast: true, permissions: limitedPermissions() }),
    hasCeph: random.next() < 0.75,
    addressing: random.pick(['everyNode', 'everyNode', 'firstNode'] as const),
    guests: [
      { vmid: 100, node: home, ...started },
      { vmid: 101, node: nodeName(), type: random.pick(['qemu', 'lxc'] as const) },
      ...sometimes(0.3, {
        vmid: 102,
        node: nodeName(),
        iso: 'local:iso/virtio-win-0.1.271.iso',
        ...(!rebalances && random.next() < 0.4 && started),
      }),
      ...sometimes(hasHa ? 0.5 : 0, {
        vmid: 103,
        node: nodeName(),
        status: 'stopped',
        ha: { state: 'stopped' },
      }),
      ...sometimes(0.2, { vmid: 104, node: nodeName(), status: 'stopped', onboot: true }),
      ...(rebalances ? [110, 111, 112].map((vmid) => ({ vmid, node: nodeName(), ...started })) : []),
    ],
    // At the simulator's speed, these boots take 40 seconds, four minutes and six minutes.
    timings: {
      bootMs: random.pick([10_000, 60_000, 90_000]),
      shutdownDelayMs: 2_000,
      stopAllMs: random.pick([0, 10_000, 30_000]),
    },
    spec: {
      shutdownPolicy: random.pick(['conditional', 'migrate', 'failover', 'freeze'] as const),
      ...(rebalances && { scheduler: 'static', rebalances }),
      rules: hasRule
        ? [{ type: 'node-affinity', rule: 'home', resources: ['vm:100'], nodes: new Map([[home, 1]]) }]
        : [],
    },
  };
}

/** Injects one fault. Returns the function that ends it. */
function injectFault(rig: RollingRig, random: Random, monitor: SafetyMonitor): () => void {
  const { cluster } = rig;
  const { ceph } = cluster.actualState;
  const node = random.pick(cluster.nodes);
  const kind = random.pick([
    'power',
    'api',
    'task',
    'reply',
    'writes',
    ...(ceph === null ? [] : ['osd', 'monitor', 'manager']),
  ]);
  const toggle = (set: (isOn: boolean) => void): (() => void) => {
    set(true);
    return () => set(false);
  };
  if (kind === 'power') monitor.hasOtherOutage = true;
  if (kind === 'power')
    return toggle((isOff) => cluster.command((world, nowMs) => world.setNodePower(node, !isOff, nowMs)));
  if (kind === 'api') {
    const fault = random.pick(['down', 'hang', '500'] as const);
    const path = random.pick([
      {},
      { path: '/cluster/ha' },
      { path: '/cluster/ceph' },
      { path: `/nodes/${node}` },
    ]);
    return toggle((isOn) => cluster.faults.set({ kind: isOn ? fault : 'none', ...path }));
  }
  if (kind === 'task')
    cluster.live.workers.faults.add({ kind: random.pick(['fail', 'refuse', 'stop'] as const), times: 1 });
  if (kind === 'reply') rig.losesNextReply = true;
  const osd = ceph === null ? null : random.pick(ceph.osds);
  return toggle((isOn) => {
    if (kind === 'writes') rig.writesEnabled = !isOn;
    if (kind === 'osd' && osd !== null) osd.isStopped = isOn;
    if (kind === 'monitor') rig.ceph.stoppedMonitors = isOn ? [node] : [];
    if (kind === 'manager') rig.ceph.areManagersStopped = isOn;
  });
}

/** Reboots a node or migrates a guest without looking at the cluster, in Proxmox or through a second aggregator. */
async function actAsColleague(
  rig: RollingRig,
  run: RollingUpdate,
  random: Random,
  monitor: SafetyMonitor,
): Promise<void> {
  const { cluster, second } = rig;
  const node = random.pick(cluster.nodes);
  const target = random.pick([node, run.current?.node ?? node]);
  const isDirect = random.next() < 0.4;
  if (random.next() < 0.4) {
    if (!isDirect) await second.start({ operation: 'migrate', vmid: 101, options: { target } });
    else
      try {
        cluster.command((world, nowMs) => world.migrateGuest(101, target, nowMs));
      } catch (error) {
        if (!(error instanceof WorldCommandError)) throw error;
      }
  } else if (!isDirect) {
    // An active run refuses reboots of other nodes, and advises pausing it.
    if (run.state === 'cancelling') return;
    await rig.control({ action: 'pause' });
    await second.start({ operation: 'reboot_node', node });
    await cluster.clock.advance(tickMs);
    await rig.control({ action: 'resume' });
  } else if (rig.node(node).power === 'on') {
    monitor.recordDirectReboot(node);
    rig.rebootDirectly(node);
  }
}

/** Runs one rolling update, and checks every write against the true state. For every fourth seed, the cluster has a past. */
export async function runRandomRollingUpdate(seed: number): Promise<RandomRunResult> {
  const random = createRandom(seed).fork('rolling');
  const rig = await RollingRig.start(randomCluster(seed, random));
  const { ceph } = rig.cluster.actualState;
  if (ceph !== null && random.next() < 0.15) ceph.flags = ['noout'];
  // A guest that is migrating blocks the preview.
  if (rig.cluster.actualState.rebalances) await rig.cluster.run(90_000);
  const preview = await rig.preview({ mode: random.pick(['update', 'reboot'] as const) });
  const monitor = new SafetyMonitor(rig, preview.shutdown_vmids);
  await rig.startPreview(preview);
  const due: { readonly tick: number; readonly action: () => void }[] = [];
  const counts = { faults: 0, kills: 0, resumes: 0, colleagueActions: 0 };
  const cancelTick = random.next() < 0.2 ? random.between(1, 200) : maxTicks - 1_000;
  let isArmed = false;
  // A kill right at a write is the hardest case, and too rare to be left to chance.
  rig.cluster.live.writes.event(() => {
    if (isArmed || rig.second.sending.size > 0 || random.next() > 0.12) return;
    isArmed = true;
    rig.killAfter(0);
  });
  let run = await rig.read();
  for (let tick = 0; tick < maxTicks && run.ended_at === null; tick += 1) {
    for (const { action } of due.filter((item) => item.tick === tick)) action();
    if (tick < 400 && random.next() < 0.012) {
      counts.faults += 1;
      due.push({ tick: tick + random.between(2, 45), action: injectFault(rig, random, monitor) });
    }
    // The OSDs of a node that returns are up at once, but their copies are outdated for a while.
    for (const osd of ceph?.osds ?? []) {
      if (rig.node(osd.node).power !== 'on') osd.isRecovering = true;
      else if (osd.isRecovering && random.next() < 0.15) osd.isRecovering = false;
    }
    if (rig.isDead) {
      counts.kills += 1;
      isArmed = false;
      rig.startProcess();
    }
    // The moments just before the run's reboot matter most.
    const isCritical = run.manual_step !== null || run.current?.step === 'drain';
    if (!isArmed && counts.colleagueActions < 4 && random.next() < (isCritical ? 0.08 : 0.004)) {
      counts.colleagueActions += 1;
      await actAsColleague(rig, run, random, monitor);
    }
    if (!isArmed) await act(rig, run, random, tick >= cancelTick || counts.resumes > 8, counts);
    if (!isArmed && tick < 400 && random.next() < 0.006) {
      isArmed = true;
      rig.killAfter(random.between(0, 40), random.next() < 0.5);
    }
    monitor.observe();
    await rig.cluster.clock.advance(tickMs);
    run = await rig.read();
  }
  const violations = monitor.conclude(run);
  await rig.cluster.dispose();
  return {
    state: run.state,
    reboots: rig.reboots.length,
    faults: counts.faults,
    kills: counts.kills,
    colleagueActions: counts.colleagueActions,
    violations,
  };
}

/** Acts as a user who is sometimes slow, and who resumes without looking for the cause. */
async function act(
  rig: RollingRig,
  { state, manual_step: manualStep }: RollingUpdate,
  random: Random,
  shouldCancel: boolean,
  counts: { resumes: number },
): Promise<void> {
  try {
    if (shouldCancel && state !== 'cancelling') await rig.control({ action: 'cancel' });
    else if (state === 'paused' && random.next() < 0.1) {
      counts.resumes += 1;
      await rig.control({ action: 'resume' });
    } else if (
      manualStep !== null &&
      rig.cluster.actualState.quorate &&
      rig.node(manualStep.node).power === 'on' &&
      random.next() < 0.3
    )
      await rig.perform(manualStep);
    else if (random.next() < 0.002) await rig.control({ action: 'pause' });
  } catch (error) {
    if (!(error instanceof ChangeRejectedError)) throw error;
  }
}

/** Returns the simulated time from the end of Ceph's recovery to the next write, for each node of one run. */
export async function measureGateDelays(seed: number): Promise<number[]> {
  const random = createRandom(seed);
  const rig = await RollingRig.start({ seed, hasCeph: true });
  const { clock } = rig.cluster;
  const delays: number[] = [];
  let openedMs: number | null = null;
  rig.cluster.live.writes.event(() => {
    if (openedMs !== null) delays.push(clock.now() - openedMs);
    openedMs = null;
  });
  for (const { node } of (await rig.begin()).nodes) {
    await rig.until(() => rig.node(node).power !== 'on');
    for (const osd of rig.ceph.osds) osd.isRecovering = osd.node === node;
    await rig.until(({ reason }) => reason?.code === gateMessages.cephRecovering.code);
    await clock.advance(random.between(0, 10_000));
    for (const osd of rig.ceph.osds) osd.isRecovering = false;
    openedMs = clock.now();
  }
  await rig.finish();
  await rig.cluster.dispose();
  return delays;
}
