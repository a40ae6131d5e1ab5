import { isChangeTimeKnown } from '../../contract/model/changeTime.ts';
import type { DrainProgress } from '../../contract/model/maintenance.ts';
import type { ClusterNode } from '../../contract/model/node.ts';
import type { StateView } from '../../contract/stateView.ts';
import { timedText } from '../../contract/timedText.ts';
import { isInMaintenance } from '../../ha/prediction/maintenanceState.ts';
import { maintenancePoweredOff } from './haStackStates.ts';
import { intentionallyOffState } from './intentionallyOffStates.ts';
import { nodeStateMessages as messages } from './nodeStateMessages.ts';
import { intentionallyOffMessages, stateMessages } from './stateMessages.ts';
import { notReportedState, stateView, unrecognizedState } from './states.ts';

/** Maps the membership and the HA status of a node to a display state. */

/**
 * What HA does with the guests of a node that shuts down or reboots cleanly, as its LRM announced: it restarts them on other
 * nodes (`failover`) or leaves them stopped until the node is back (`freeze`). The shutdown policy decides which.
 */
export type ShutdownMode = 'failover' | 'freeze';

/** The inputs for a node's state that its own record does not contain. */
export interface NodeContext {
  /** Set while the node is offline as planned, after a clean shutdown or in maintenance mode. */
  readonly shutdown?: ShutdownMode | null;
  /** Whether the node is offline and marked as intentionally off, with no guest down. */
  readonly isIntentionallyOff?: boolean;
  /** The number of HA resources that the CRM still places on this node. */
  readonly resources: number;
  /** How many of those a drain is waiting for; `null` if not reported. Needed only in maintenance mode. */
  readonly pendingResources?: number | null;
  /** The number of guests that are running on it, in HA or not. Needed only in maintenance mode. */
  readonly runningGuests?: number;
  /** The most recently calculated progress of its drain. */
  readonly drain?: DrainProgress | null;
  /** The number of non-HA guests on it that were not stopped. Needed only while the node is offline. */
  readonly unmanaged?: number;
  readonly clockOffsetMs: number;
}

/** Whether a node is a cluster member according to `/cluster/status`, with `/cluster/resources` as the fallback. */
function isMember(node: ClusterNode): boolean | null {
  if (node.online !== null) return node.online;
  return node.status === 'online' ? true : node.status === 'offline' ? false : null;
}

/**
 * Whether a node is back online while the HA manager still reports it as unknown. Membership updates immediately and
 * the manager in its next cycle; in between, the node is not offline, but HA does not use it.
 */
export function isRejoiningHa(node: ClusterNode): boolean {
  return node.haState === 'unknown' && isMember(node) === true;
}

/**
 * Whether a node has left the quorate partition, according to membership or the HA manager; `null` if neither reports
 * it.
 */
export function isNodeOffline(node: ClusterNode): boolean | null {
  const isClusterMember = isMember(node);
  if (node.online === false || node.haState === 'fence' || node.haState === 'gone') return true;
  if (node.haState === 'unknown') return isClusterMember !== true;
  if (isClusterMember !== null) return !isClusterMember;
  return node.haState === 'online' || node.haState === 'maintenance' ? false : null;
}

/** Returns when a node last booted, on the server's clock. Older servers report only the uptime as of `readAtMs`. */
export function bootTimeOf({ bootedAtMs, uptimeSeconds }: ClusterNode, readAtMs: number): number | null {
  return bootedAtMs ?? (uptimeSeconds ? readAtMs - uptimeSeconds * 1000 : null);
}

/** Whether a node responds although the member list has it as offline. */
export function isIsolated(node: Pick<ClusterNode, 'online' | 'ownReport'> | undefined): boolean {
  return node?.online === false && node.ownReport !== undefined;
}

/** Whether the node is in maintenance mode, in which being powered off is not a failure. */
export function isMaintenanceRequested(node: ClusterNode): boolean {
  return isInMaintenance(node) === true;
}

/** Whether the server observed the node going offline. If not, the node was already offline when the server started. */
export function isOutageStartKnown({
  offlineSinceMs,
  lastOnlineMs,
}: Pick<ClusterNode, 'offlineSinceMs' | 'lastOnlineMs'>): boolean {
  return isChangeTimeKnown(offlineSinceMs, lastOnlineMs);
}

/** Returns the state of a node, combining its cluster membership and its HA status. */
export function nodeState(node: ClusterNode, context: NodeContext): StateView {
  const sinceMs = node.offlineSinceMs === null ? null : node.offlineSinceMs + context.clockOffsetMs;
  if (isIsolated(node) && context.shutdown == null)
    return stateView(
      messages.isolated,
      'fail',
      'debug-disconnect',
      messages.isolatedExplanation(),
      messages.isolatedNextStep(),
      sinceMs,
    );
  if (context.isIntentionallyOff === true)
    return intentionallyOffState(intentionallyOffMessages.nodeExplanation());
  if (node.haState === 'fence') {
    const withAge = isOutageStartKnown(node) ? messages.offlineWithAge : messages.offlineWithMinimumAge;
    return {
      ...stateView(
        messages.beingFenced,
        'fail',
        'zap',
        messages.beingFencedExplanation(),
        messages.beingFencedNextStep(),
        sinceMs,
      ),
      timedLabel: timedText((age) => messages.beingFencedWithAge({ offline: withAge({ age }) })),
    };
  }
  if (node.haState === 'gone')
    return stateView(messages.removed, 'off', 'circle-slash', messages.removedExplanation());
  if (isRejoiningHa(node)) {
    return stateView(
      messages.rejoining,
      'warn',
      'debug-connected',
      messages.rejoiningExplanation(),
      messages.rejoiningNextStep(),
    );
  }
  const isOffline = isNodeOffline(node);
  const isInMaintenanceMode = isMaintenanceRequested(node);
  const pendingResources = context.pendingResources ?? null;
  if (isOffline === true) {
    if (isInMaintenanceMode && pendingResources !== null && pendingResources > 0)
      return offlineWhileDrainingState(pendingResources, sinceMs);
    if (context.shutdown == null) return offlineState(context, sinceMs, isOutageStartKnown(node));
    return isInMaintenanceMode && (context.unmanaged ?? 0) === 0
      ? maintenancePoweredOff()
      : plannedOfflineState(context.shutdown, sinceMs);
  }
  if (isInMaintenanceMode) return maintenanceState(pendingResources, context);
  if (isOffline === null) return notReportedState(messages.membershipNotReported());
  if (node.haState !== null && node.haState !== 'online') return unrecognizedState(node.haState);
  return stateView(messages.online, 'neutral', 'server', messages.onlineExplanation());
}

/** Returns the label for a node's row. For an offline node it omits the details that the node's alarm shows. */
export function nodeRowLabel(node: ClusterNode, { label, shortLabel, tone }: StateView): string {
  return tone === 'fail' && isNodeOffline(node) === true ? shortLabel : label;
}

/**
 * Returns the state of a node as reported by a node without quorum, which only knows which nodes it can reach.
 * Returns `null` if even that was not reported.
 */
export function nodeStateWithoutQuorum(node: Pick<ClusterNode, 'online' | 'ownReport'>): StateView | null {
  if (node.online === null) return null;
  if (isIsolated(node))
    return stateView(
      messages.inOtherPartition,
      'fail',
      'debug-disconnect',
      messages.inOtherPartitionExplanation(),
      messages.isolatedNextStep(),
    );
  return node.online
    ? stateView(messages.inMinority, 'fail', 'error', messages.inMinorityExplanation())
    : stateView(
        messages.unreachable,
        'fail',
        'debug-disconnect',
        messages.unreachableExplanation(),
        stateMessages.checkPowerAndNetwork(),
      );
}

/**
 * Returns the state of an online node without statistics, whose status Proxmox reports as `unknown`. Returns `null`
 * for any other node.
 */
export function noStatisticsState(node: ReportedFields, clockOffsetMs = 0): StateView | null {
  if (!isNotReporting(node)) return null;
  return stateView(
    messages.noStatistics,
    'unknown',
    'question',
    messages.noStatisticsExplanation(),
    messages.noStatisticsNextStep(),
    node.statistics === undefined ? null : node.statistics.sinceMs + clockOffsetMs,
  );
}

type ReportedFields = Pick<ClusterNode, 'online' | 'status' | 'statistics'>;

/** Whether a node is online, but the usage and guest statuses that Proxmox lists for it are missing or old. */
export function isNotReporting(node: ReportedFields | undefined): boolean {
  return node?.online === true && (node.status === 'unknown' || node.statistics?.state === 'stale');
}

/** Returns the state of a node that is offline after a clean shutdown or during a reboot. */
export function plannedOfflineState(mode: ShutdownMode, sinceMs: number | null): StateView {
  const nextStep = mode === 'freeze' ? messages.waitOrPowerOn() : messages.powerOnAfterMaintenance();
  return {
    ...stateView(
      messages.plannedOffline,
      'warn',
      'debug-disconnect',
      messages.plannedOfflineExplanation(),
      nextStep,
      sinceMs,
    ),
    timedLabel: timedText((age) => messages.plannedOfflineWithAge({ age })),
  };
}

/** Returns the state of a failed node. It mentions non-HA guests, because no HA state reports that they are down. */
function offlineState(
  { resources, unmanaged = 0 }: NodeContext,
  sinceMs: number | null,
  isStartKnown: boolean,
): StateView {
  const { detail, explanation, nextStep } = describeOfflineGuests(resources, unmanaged);
  const withAge = isStartKnown ? messages.offlineWithAge : messages.offlineWithMinimumAge;
  const withDetail = (state: string): string =>
    detail === null ? state : messages.offlineWithDetail({ state, detail });
  return {
    ...stateView(messages.offline, 'fail', 'debug-disconnect', explanation, nextStep, sinceMs),
    params: { resources, unmanaged },
    label: withDetail(messages.offline()),
    timedLabel: timedText((age) => withDetail(withAge({ age }))),
  };
}

function describeOfflineGuests(
  resources: number,
  count: number,
): { readonly detail: string | null; readonly explanation: string; readonly nextStep: string } {
  if (resources > 0)
    return {
      detail: null,
      explanation:
        count === 0 ? messages.offlineExplanation() : messages.offlineWithUnmanagedExplanation({ count }),
      nextStep: stateMessages.checkPowerAndNetwork(),
    };
  return count === 0
    ? {
        detail: messages.noHaGuests(),
        explanation: messages.offlineWithoutGuestsExplanation(),
        nextStep: messages.repairNode(),
      }
    : {
        detail: messages.unmanagedGuests({ count }),
        explanation: messages.offlineUnmanagedOnlyExplanation({ count }),
        nextStep: messages.repairNodeAndGuests(),
      };
}

/** Returns the state of an online node in maintenance mode, with the progress of its drain. */
function maintenanceState(
  pendingResources: number | null,
  { drain = null, runningGuests = 0 }: NodeContext,
): StateView {
  if (pendingResources === null)
    return stateView(messages.maintenance, 'notice', 'tools', messages.maintenanceExplanation());
  const state =
    pendingResources > 0
      ? drainingState(pendingResources, drain)
      : runningGuests > 0
        ? stillRunningState(runningGuests)
        : drainedState(drain?.movedCount ?? 0);
  return { ...state, shortLabel: messages.maintenance() };
}

/** Returns the state of a node in maintenance mode that HA has emptied, but on which other guests are running. */
export function stillRunningState(count: number): StateView {
  return stateView(
    messages.stillRunning.message({ count }),
    'notice',
    'tools',
    messages.stillRunningExplanation({ count }),
  );
}

function drainedState(moved: number): StateView {
  const returning = moved === 0 ? [] : [messages.willReturn({ count: moved })];
  return stateView(
    messages.drained,
    'notice',
    'tools',
    [messages.drainedExplanation(), ...returning].join(' '),
  );
}

function drainingState(count: number, drain: DrainProgress | null): StateView {
  const moved = drain?.movedCount ?? null;
  const blocked = Math.min(drain?.stuckCount ?? 0, count);
  const progress = moved === null ? [] : [messages.drainProgress({ moved, total: moved + count })];
  return blocked === 0
    ? stateView(
        messages.draining.message({ count }),
        'notice',
        'tools',
        [messages.drainingExplanation(), ...progress].join(' '),
      )
    : stateView(
        messages.drainBlocked.message({ count, blocked }),
        'warn',
        'tools',
        [messages.drainBlockedExplanation({ count: blocked }), ...progress].join(' '),
        messages.drainBlockedNextStep(),
      );
}

function offlineWhileDrainingState(count: number, sinceMs: number | null): StateView {
  const detail = messages.remainingResources({ count });
  return {
    ...stateView(
      messages.offlineWhileDraining,
      'fail',
      'debug-disconnect',
      messages.offlineWhileDrainingExplanation(),
      stateMessages.checkPowerAndNetwork(),
      sinceMs,
    ),
    params: { count },
    label: messages.offlineWithDetail({ state: messages.offline(), detail }),
    timedLabel: timedText((age) =>
      messages.offlineWithDetail({ state: messages.offlineWithAge({ age }), detail }),
    ),
  };
}
