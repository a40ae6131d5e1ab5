import { plainText } from '../../base/text.ts';
import type { Cluster } from '../../contract/model/cluster.ts';
import type { EffectiveState } from '../../contract/model/guests/effectiveState.ts';
import type { Guest } from '../../contract/model/guests/guest.ts';
import type { StateView } from '../../contract/stateView.ts';
import { guestStateMessages } from './guestStateMessages.ts';
import { type HaltedStatus, haltedState, isHaltedStatus } from './haltedStates.ts';
import { haResourceStateMessages } from './haResourceStateMessages.ts';
import { labelAfterCount } from './labelAfterCount.ts';
import { nodeStateMessages } from './nodeStateMessages.ts';
import type { OwnStatus } from './ownStatuses.ts';
import { rollUpMessages } from './rollUpMessages.ts';
import { stateMessages } from './stateMessages.ts';
import { lastSeenState, notReportedState, stateView, unrecognizedState } from './states.ts';

/** Maps the status and the lock of a guest to display states. */

/** The inputs for a guest's state that its own record does not contain. */
export interface GuestContext {
  /** Whether its node is offline. Proxmox keeps reporting the last status for several minutes after that. */
  readonly isNodeOffline: boolean;
  /** Whether its node is online, but Proxmox only repeats its last report. */
  readonly isStatusStale?: boolean;
  /** Its status according to its node, if that is isolated. */
  readonly ownStatus?: OwnStatus | undefined;
  /** Its state while it runs, if its storage hangs. */
  readonly frozen?: StateView | null;
  /** Whether a task may be working on it. */
  readonly isHeld?: boolean;
  /** The reason why a stopped guest should be running, if there is one. */
  readonly stopReason?: keyof typeof unexpectedStopStates | null;
}

/**
 * States of guests that are stopped although no user or task stopped them: after running (`stoppedUnexpectedly`),
 * since their node booted (`notStarted`), or after a start (`startFailed`). The HA states apply only where HA resources
 * are not monitored.
 */
export const unexpectedStopStates = {
  stoppedUnexpectedly: stateView(
    guestStateMessages.stoppedUnexpectedly,
    'fail',
    'vm-outline',
    guestStateMessages.stoppedUnexpectedlyExplanation(),
    guestStateMessages.stoppedUnexpectedlyNextStep(),
  ),
  notStarted: stateView(
    guestStateMessages.notStartedAtBoot,
    'fail',
    'vm-outline',
    guestStateMessages.notStartedAtBootExplanation(),
    guestStateMessages.notStartedAtBootNextStep(),
  ),
  startFailed: stateView(
    guestStateMessages.failedToStart,
    'fail',
    'vm-outline',
    guestStateMessages.stoppedExplanation(),
    guestStateMessages.failedToStartNextStep(),
  ),
  haError: stateView(
    guestStateMessages.haError,
    'fail',
    'error',
    haResourceStateMessages.errorExplanation(),
    guestStateMessages.askAdministrator(),
  ),
  haRecovery: stateView(
    haResourceStateMessages.noEligibleNode,
    'fail',
    'error',
    haResourceStateMessages.noEligibleNodeExplanation(),
    guestStateMessages.askAdministrator(),
  ),
} as const;

// Nearly all guests are in one of these states, so they share the objects.
const running = stateView(
  guestStateMessages.running,
  'neutral',
  'vm-running',
  guestStateMessages.runningExplanation(),
);
const runningIsolated = stateView(
  guestStateMessages.runningIsolated,
  'warn',
  'vm-running',
  guestStateMessages.runningIsolatedExplanation(),
);
const runningWithoutStatistics = stateView(
  guestStateMessages.runningWithoutStatistics,
  'notice',
  'vm-running',
  guestStateMessages.runningWithoutStatisticsExplanation(),
  nodeStateMessages.noStatisticsNextStep(),
);
const stoppedWithoutStatistics = stateView(
  guestStateMessages.stoppedWithoutStatistics,
  'warn',
  'vm-outline',
  guestStateMessages.stoppedWithoutStatisticsExplanation(),
  nodeStateMessages.noStatisticsNextStep(),
);
const stopped = stateView(
  guestStateMessages.stopped,
  'off',
  'vm-outline',
  guestStateMessages.stoppedExplanation(),
);

type GuestRunFields = Pick<Guest, 'status' | 'template'> & Partial<Pick<Guest, 'kind' | 'isReplaced'>>;

/** Returns the run state of a guest. Containers have different icons than VMs. */
export function guestState(guest: GuestRunFields, context: GuestContext): StateView {
  const state = runState(guest, context);
  const icon = guest.kind === 'lxc' ? containerIcons[state.icon] : undefined;
  return icon === undefined ? state : { ...state, icon };
}

const containerIcons: Readonly<Record<string, string>> = {
  'vm-running': 'package',
  'vm-outline': 'symbol-method',
};

function runState(guest: GuestRunFields, context: GuestContext): StateView {
  if (guest.template)
    return stateView(guestStateMessages.template, 'off', 'file', guestStateMessages.templateExplanation());
  const lacksStatistics = context.isStatusStale === true && !context.isNodeOffline;
  if (context.ownStatus === 'stopped') return lacksStatistics ? stoppedWithoutStatistics : stopped;
  if (context.ownStatus === 'running' && context.frozen == null)
    return lacksStatistics ? runningWithoutStatistics : runningIsolated;
  if (guest.isReplaced && context.isNodeOffline && context.ownStatus === undefined)
    return stateView(
      guestStateMessages.replaced,
      'off',
      'vm-outline',
      guestStateMessages.replacedExplanation(),
    );
  const { status } = guest;
  if (status === null) return notReportedState(guestStateMessages.statusNotReported());
  if (lacksStatistics)
    return stateView(
      guestStateMessages.unknown,
      'unknown',
      'question',
      guestStateMessages.nodeNotReporting(),
      nodeStateMessages.noStatisticsNextStep(),
    );
  if (status === 'unknown')
    return stateView(
      guestStateMessages.unknown,
      'unknown',
      'question',
      stateMessages.nodeOfflineExplanation(),
      stateMessages.checkNode(),
    );
  if (context.isNodeOffline) return lastSeenState(reportedState(status, {}).label);
  return (status === 'running' ? context.frozen : null) ?? reportedState(status, context);
}

const effectiveStatesByCode = new Map<string, EffectiveState>([
  [guestStateMessages.running.code, 'running'],
  [guestStateMessages.runningIsolated.code, 'running'],
  [guestStateMessages.runningWithoutStatistics.code, 'running'],
  [guestStateMessages.stoppedWithoutStatistics.code, 'stopped'],
  [guestStateMessages.frozen.code, 'frozen'],
  [guestStateMessages.stopped.code, 'stopped'],
  [guestStateMessages.replaced.code, 'stopped'],
  [guestStateMessages.paused.code, 'paused'],
  [guestStateMessages.suspended.code, 'paused'],
  [guestStateMessages.prelaunch.code, 'paused'],
  [guestStateMessages.heldByTask.code, 'paused'],
  [guestStateMessages.template.code, 'template'],
  [guestStateMessages.stoppedUnexpectedly.code, 'down'],
]);

/** Classifies a result of {@link guestState}. */
export function effectiveStateOf({ code, tone }: StateView): EffectiveState {
  return effectiveStatesByCode.get(code) ?? (tone === 'fail' ? 'down' : 'unknown');
}

function reportedState(status: string, { stopReason, isHeld = false }: Partial<GuestContext>): StateView {
  switch (status) {
    case 'running':
      return running;
    case 'stopped':
      return stopReason == null ? stopped : unexpectedStopStates[stopReason];
    case 'paused':
      return stateView(
        guestStateMessages.paused,
        'warn',
        'debug-pause',
        guestStateMessages.pausedExplanation(),
        guestStateMessages.pausedNextStep(),
      );
    case 'suspended':
      return stateView(
        guestStateMessages.suspended,
        'notice',
        'debug-pause',
        guestStateMessages.suspendedExplanation(),
      );
    case 'prelaunch':
      return stateView(
        guestStateMessages.prelaunch,
        'busy',
        'sync',
        guestStateMessages.prelaunchExplanation(),
      );
    case 'io-error':
      return stateView(
        guestStateMessages.ioError,
        'fail',
        'error',
        guestStateMessages.ioErrorExplanation(),
        guestStateMessages.ioErrorNextStep(),
      );
    case 'internal-error':
      return stateView(
        guestStateMessages.internalError,
        'fail',
        'error',
        guestStateMessages.internalErrorExplanation(),
        guestStateMessages.internalErrorNextStep(),
      );
    default:
      return isHaltedStatus(status) ? haltedState(status, isHeld) : unrecognizedState(status);
  }
}

/**
 * Returns why a stopped guest should be running, or `null`. Guests managed by HA are covered by their HA resource
 * instead, if that is monitored.
 */
export function unexpectedStopReason(
  { vmid, status, haManaged, haState }: Pick<Guest, 'vmid' | 'status' | 'haManaged' | 'haState'>,
  {
    unexpectedStops,
    missedStarts,
    failedStarts,
    unexplainedStops,
    taskListError,
    onlyMyGuests,
  }: Pick<
    Cluster,
    | 'unexpectedStops'
    | 'missedStarts'
    | 'failedStarts'
    | 'unexplainedStops'
    | 'taskListError'
    | 'onlyMyGuests'
  >,
): keyof typeof unexpectedStopStates | null {
  if (status !== 'stopped') return null;
  if (onlyMyGuests && haState === 'error') return 'haError';
  if (onlyMyGuests && haState === 'recovery') return 'haRecovery';
  if (haManaged === 'managed') return null;
  if (unexpectedStops.some((stop) => stop.vmid === vmid)) return 'stoppedUnexpectedly';
  // The guest was seen running, so the task list is about to give the more precise reason.
  if (taskListError === null && unexplainedStops.includes(vmid)) return null;
  if (missedStarts.includes(vmid)) return 'notStarted';
  return failedStarts?.some((start) => start.vmid === vmid && start.isDown) ? 'startFailed' : null;
}

const inactiveStatuses = ['stopped', 'paused', 'io-error', 'internal-error'] as const;

/** A status in which a guest is not executing, even though HA may report its resource as started. */
export type InactiveStatus = (typeof inactiveStatuses)[number] | HaltedStatus;

/** Returns the guest's status if it is not executing, and `null` if it is or if the status was not reported. */
export function inactiveStatusOf(guest: Pick<Guest, 'status'> | null | undefined): InactiveStatus | null {
  if (isHaltedStatus(guest?.status)) return guest.status;
  return inactiveStatuses.find((status) => status === guest?.status) ?? null;
}

/** Returns the state for a guest's lock, or `null` if the guest is not locked. */
export function lockState(lock: string | null): StateView | null {
  return lock === null || lock === ''
    ? null
    : stateView(
        guestStateMessages.locked.message({ lock: plainText(lock, 40) }),
        'notice',
        'lock',
        guestStateMessages.lockedExplanation(),
      );
}

/** Returns whether HA manages the guest, as a state. "Not reported" is distinct from "not managed". */
export function haManagedState(guest: Pick<Guest, 'haManaged'>): StateView {
  switch (guest.haManaged) {
    case 'managed':
      return stateView(
        guestStateMessages.haManaged,
        'neutral',
        'shield',
        guestStateMessages.haManagedExplanation(),
      );
    case 'notManaged':
      return stateView(
        guestStateMessages.notHaManaged,
        'off',
        'blank',
        guestStateMessages.notHaManagedExplanation(),
      );
    case 'unknown':
      return stateView(
        guestStateMessages.haUnknown,
        'unknown',
        'question',
        guestStateMessages.haUnknownExplanation(),
      );
  }
}

/** Returns the category under which summaries count a guest, or `null` if they do not mention it. */
export function guestCategory(state: StateView): string | null {
  switch (state.tone) {
    case 'fail':
    case 'warn':
    case 'notice':
      return labelAfterCount(state);
    case 'unknown':
      return rollUpMessages.unknown();
    default:
      return null;
  }
}
