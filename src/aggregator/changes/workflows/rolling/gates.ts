import type { Message } from '../../../../base/messageCatalog.ts';
import { sidLabel } from '../../../../contract/guestName.ts';
import type { FleetAlarm } from '../../../../contract/model/alarms/fleetAlarm.ts';
import type { OutageCheck, OutageRisk } from '../../../../contract/model/nodeOutage.ts';
import { checkOutage, type OutageInputs } from '../../../../ha/prediction/checkOutage.ts';
import { lrmState, masterState, parseHaStatusText } from '../../../../pve/haStatus.ts';
import { readOutageInputs } from '../../checks/guards/nodes/readOutageInputs.ts';
import { readRunningTasks } from '../../facts/cluster/nodeActivity.ts';
import { cephHealthWaitReasons, readCephStatus } from './cephGate.ts';
import { isInMaintenance, type LiveState, type RollingCluster } from './liveState.ts';
import { gateMessages as messages } from './rollingMessages.ts';
import type { NodeState, RollingPlan } from './rollingState.ts';
import { explainFullDisk } from './updateChecks.ts';
import { pauseIfPersistent, type WaitReason, waitFor } from './waitReason.ts';

/** The conditions that must hold before a rolling update disrupts anything. */

export interface GateInput {
  readonly cluster: RollingCluster;
  readonly liveState: LiveState;
  readonly plan: Pick<RollingPlan, 'usesCeph' | 'offNodes' | 'accepted'>;
  readonly node: Pick<NodeState, 'name' | 'guests' | 'isMaintenanceRequested'>;
}

/** The states in which HA has finished with a resource. */
const settledHaStates: ReadonlySet<string> = new Set(['started', 'stopped', 'disabled', 'ignored', 'error']);

/** Tasks that only show a console. */
const consoleTasks = /^(?:vnc|spice|term)(?:proxy|shell)$/;

/** Returns all reasons why the cluster is not yet healthy and stable. Those that can pause the run come first. */
export async function healthWaitReasons(input: GateInput): Promise<WaitReason[]> {
  const { cluster, liveState, plan } = input;
  const [alarms, ceph] = await Promise.all([
    cluster.readAlarms(),
    plan.usesCeph ? readCephStatus(cluster, liveState.facts) : null,
  ]);
  const waitReasons = [
    ...memberWaitReasons(input),
    ...haWaitReasons(input),
    ...(ceph === null ? [] : cephHealthWaitReasons(ceph, plan.accepted)),
    ...alarmWaitReasons(alarms, input),
  ];
  return waitReasons.sort(
    (a, b) => Number(b.kind === 'pauseIfPersistent') - Number(a.kind === 'pauseIfPersistent'),
  );
}

/**
 * Returns why the cluster is not healthy or cannot tolerate the outage of the node, or `null`. Rejects with
 * `HttpFailure`.
 */
export async function outageWaitReason(input: GateInput): Promise<WaitReason | null> {
  const [healthReason] = await healthWaitReasons(input);
  if (healthReason !== undefined) return healthReason;
  const inputs = await readRunOutageInputs(input.cluster, input.plan);
  // A run never has two nodes down, even if the cluster could tolerate that.
  const [shuttingDown] = inputs.shuttingDownNodes;
  const [unconfirmed] = inputs.unconfirmedNodes;
  const offline = inputs.nodes.find(
    ({ name, online }) => online === false && !input.plan.offNodes.includes(name),
  );
  if (offline !== undefined) return waitFor(messages.nodeOffline.message({ node: offline.name }));
  if (shuttingDown !== undefined) return waitFor(messages.nodeShuttingDown.message({ node: shuttingDown }));
  if (unconfirmed !== undefined)
    return pauseIfPersistent(messages.nodeStateUnknown.message({ node: unconfirmed }));
  const check = checkOutage(inputs, input.node.name);
  // The health gate has reported unknown Ceph checks one by one, and the user has accepted them.
  const risk = check.risks.find(({ kind }) => kind !== 'ceph_health');
  return risk === undefined ? null : (risk.temporary ? waitFor : pauseIfPersistent)(riskMessage(risk, check));
}

/** Reads the inputs of the outage check. Ceph counts as unknown if the run expects it and it was not found. */
export async function readRunOutageInputs(
  cluster: RollingCluster,
  { usesCeph }: Pick<RollingPlan, 'usesCeph'>,
): Promise<OutageInputs> {
  const inputs = await readOutageInputs(cluster, cluster.clock);
  return usesCeph && inputs.ceph === null ? { ...inputs, ceph: 'unknown' } : inputs;
}

/** Returns the message for a risk, with the codes that clients of rolling updates branch on. */
export function riskMessage(
  { kind, certain, code, params, text }: OutageRisk,
  { node, quorum }: OutageCheck,
): Message {
  const { votesAfter: votes, neededVotes: needed, remainsQuorate } = quorum;
  if (kind === 'quorum' && remainsQuorate === null) return messages.votesUnknown.message({ node });
  if (kind !== 'quorum' || !certain) return { code, params, text };
  return votes === null || needed === null
    ? messages.noQuorum.message()
    : messages.quorumWouldBeLost.message({ node, votes, needed });
}

/**
 * Returns a reason to wait if a reboot would interrupt a task or a package installation, or if the system disk is too
 * full to boot. Rejects with `HttpFailure`.
 */
export async function busyNodeWaitReason(cluster: RollingCluster, node: string): Promise<WaitReason | null> {
  const type = (await readRunningTasks(cluster.api, node)).find(
    (task) => !consoleTasks.test(task.type),
  )?.type;
  if (type !== undefined) return waitFor(messages.taskRunning.message({ node, type }));
  const updates = await cluster.readUpdates(node);
  const fullDisk = explainFullDisk(updates, 'reboot');
  if (fullDisk !== null) return pauseIfPersistent(fullDisk);
  const { incompletePackages } = updates;
  return incompletePackages.length === 0
    ? null
    : waitFor(
        messages.packagesIncomplete.message({ node, packages: incompletePackages.slice(0, 5).join(', ') }),
      );
}

/** Returns the critical alarms, each with the key that is stored in `plan.accepted` when a user accepts it. */
export function criticalAlarms(alarms: readonly FleetAlarm[]): (FleetAlarm & { readonly key: string })[] {
  return (
    alarms
      // The gates have just read the cluster, so an alarm that it is unreachable is outdated.
      .filter(({ severity, kind }) => severity === 'critical' && kind !== 'unreachable')
      // The Ceph gate judges each health check itself.
      .filter(({ kind }) => kind !== 'cephError')
      .map((alarm) => ({ ...alarm, key: `alarm ${alarm.id}` }))
  );
}

/** Returns whether the alarms show a new critical problem or unknown health. */
export function hasCriticalOrUnknownHealth(
  alarms: readonly FleetAlarm[],
  accepted: readonly string[],
): boolean {
  return (
    alarms.some(({ kind }) => kind === 'unreachable' || kind === 'cephUnknown' || kind === 'cephError') ||
    criticalAlarms(alarms).some(({ key }) => !accepted.includes(key))
  );
}

function memberWaitReasons({ cluster, liveState, plan, node: current }: GateInput): WaitReason[] {
  const { quorate, nodes } = liveState.facts;
  if (quorate === null) return [pauseIfPersistent(messages.quorumUnknown.message())];
  if (!quorate) return [pauseIfPersistent(messages.noQuorum.message())];
  const nodesShuttingDown =
    cluster.records()?.nodes.filter(({ shutdownSinceMs }) => shutdownSinceMs !== null) ?? [];
  return nodes.flatMap(({ name: node, online }) => {
    if (plan.offNodes.includes(node) && online === false) return [];
    if (online === null) return pauseIfPersistent(messages.nodeStateUnknown.message({ node }));
    if (!online) return waitFor(messages.nodeOffline.message({ node }));
    if (node !== current.name && nodesShuttingDown.some(({ name }) => name === node))
      return waitFor(messages.nodeShuttingDown.message({ node }));
    const isExpected = node === current.name && current.isMaintenanceRequested;
    return isInMaintenance(liveState, node) && !isExpected
      ? waitFor(messages.nodeInMaintenance.message({ node }))
      : [];
  });
}

function haWaitReasons({ liveState: { haRows, facts } }: GateInput): WaitReason[] {
  const services = haRows.filter(({ type }) => type === 'service');
  // Without resources, the daemons may be idle or report an old status.
  if (services.length === 0) return [];
  if (haRows.some((row) => row['armed-state']?.startsWith('disarm')))
    return [pauseIfPersistent(messages.haDisarmed.message())];
  const master = masterState(parseHaStatusText(haRows.find(({ type }) => type === 'master')?.status ?? ''));
  const lrms = facts.nodes.flatMap(({ name: node, online }) => {
    const status = haRows.find((row) => row.type === 'lrm' && row.node === node)?.status ?? '';
    const state = lrmState(parseHaStatusText(status));
    // This is normal for a few seconds after a boot.
    if (state === 'unresponsive' && online === true) return messages.lrmSilent.message({ node });
    const isReady = ['active', 'idle', 'maintenance'].includes(state);
    // The text ends with a timestamp, which would change the message with every round.
    return isReady || online !== true
      ? []
      : messages.lrmNotReady.message({ node, status: parseHaStatusText(status)?.state ?? '' });
  });
  const busyMessages = services.flatMap(({ sid, state, crm_state: crmState }) => {
    const unsettled = [crmState, state].find((value) => value !== null && !settledHaStates.has(value));
    if (unsettled == null) return [];
    const params = { sid: sid ?? '', guest: sidLabel(sid ?? ''), state: unsettled };
    return messages.haBusy.message(params);
  });
  const isMasterReady = master === 'active' || master === 'idle';
  return [...(isMasterReady ? [] : [messages.haMasterNotReady.message()]), ...lrms, ...busyMessages].map(
    waitFor,
  );
}

function alarmWaitReasons(alarms: readonly FleetAlarm[], { plan, node }: GateInput): WaitReason[] {
  if (alarms.some(({ kind }) => kind === 'dataPending'))
    return [pauseIfPersistent(messages.alarmsUnknown.message())];
  const isStoppedByRun = (vmid: number): boolean =>
    node.guests.some(
      (guest) => guest.vmid === vmid && guest.action === 'shutdown' && guest.state !== 'pending',
    );
  return criticalAlarms(alarms)
    .filter(({ key }) => !plan.accepted.includes(key))
    .filter(
      ({ kind, guests }) => kind !== 'guestStopped' || !guests.every(({ vmid }) => isStoppedByRun(vmid)),
    )
    .map(({ key, subject, summary }) =>
      pauseIfPersistent(messages.newAlarm.message({ subject, summary }), key),
    );
}
