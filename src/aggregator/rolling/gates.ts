import type { FleetAlarm } from '../../contract/model/fleetAlarm.ts';
import { lrmState, masterState, parseHaStatusText } from '../../pve/haStatus.ts';
import { cephHealthWaitReasons, cephOutageWaitReason, readCephLayout, readCephStatus } from './cephGate.ts';
import {
  isInMaintenance,
  type LiveState,
  type RollingCluster,
  readRunningTaskTypes,
  readVotes,
} from './liveState.ts';
import { gateMessages as messages } from './rollingMessages.ts';
import type { NodeState, RollingPlan } from './rollingState.ts';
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
  const { cluster, liveState, plan, node } = input;
  const [healthReason] = await healthWaitReasons(input);
  if (healthReason !== undefined) return healthReason;
  const countVotesWithout = await readVotes(cluster.api, liveState.facts);
  return (
    quorumWaitReason(countVotesWithout(node.name), node.name) ??
    (plan.usesCeph ? cephOutageWaitReason(await readCephLayout(cluster), node.name, plan.offNodes) : null)
  );
}

/** Returns why the remaining votes are not enough, or `null` if they are. */
export function quorumWaitReason(
  { votes, neededVotes: needed }: { readonly votes: number | null; readonly neededVotes: number | null },
  node: string,
): WaitReason | null {
  if (votes === null || needed === null) return pauseIfPersistent(messages.votesUnknown.message({ node }));
  return votes >= needed
    ? null
    : pauseIfPersistent(messages.quorumWouldBeLost.message({ node, votes, needed }));
}

/**
 * Returns a reason to wait if a reboot would interrupt a task or a package installation, or else `null`. Rejects with
 * `HttpFailure`.
 */
export async function busyNodeWaitReason(cluster: RollingCluster, node: string): Promise<WaitReason | null> {
  const type = (await readRunningTaskTypes(cluster.api, node)).find((task) => !consoleTasks.test(task));
  if (type !== undefined) return waitFor(messages.taskRunning.message({ node, type }));
  const { incompletePackages } = await cluster.readUpdates(node);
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
      .map((alarm) => ({ ...alarm, key: `alarm ${alarm.id}` }))
  );
}

/** Returns whether the alarms show a new critical problem or unknown health. */
export function hasCriticalOrUnknownHealth(
  alarms: readonly FleetAlarm[],
  accepted: readonly string[],
): boolean {
  return (
    alarms.some(({ kind }) => kind === 'unreachable' || kind === 'cephUnknown') ||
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
    const isReady = ['active', 'idle', 'maintenance'].includes(lrmState(parseHaStatusText(status)));
    // The text ends with a timestamp, which would change the message with every round.
    return isReady || online !== true
      ? []
      : messages.lrmNotReady.message({ node, status: parseHaStatusText(status)?.state ?? '' });
  });
  const busyMessages = services.flatMap(({ sid, state, crm_state: crmState }) => {
    const unsettled = [crmState, state].find((value) => value !== null && !settledHaStates.has(value));
    return unsettled == null ? [] : messages.haBusy.message({ sid: sid ?? '', state: unsettled });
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
