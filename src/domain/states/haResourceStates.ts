import type { HaResource } from '../../contract/model/placement.ts';
import type { StateView } from '../../contract/stateView.ts';
import { guestState, type InactiveStatus } from './guestStates.ts';
import { haResourceStateMessages } from './haResourceStateMessages.ts';
import { labelAfterCount } from './labelAfterCount.ts';
import type { ShutdownMode } from './nodeStates.ts';
import { rollUpMessages } from './rollUpMessages.ts';
import { stateMessages } from './stateMessages.ts';
import { isProblemTone, lastSeenState, notReportedState, stateView, unrecognizedState } from './states.ts';

/** Maps the status of an HA resource to a display state. */

/** The inputs for an HA resource's state that its own record does not contain. */
export interface ResourceContext {
  readonly nowMs: number;
  readonly clockOffsetMs: number;
  /** Whether its node is offline. HA keeps reporting the last state until the node is fenced. */
  readonly isNodeOffline: boolean;
  /** Set while its node shuts down cleanly or is offline after that. */
  readonly nodeShutdown?: ShutdownMode | null;
  /** The status of its guest, if the guest is not executing. Omitted if the guest list was not loaded. */
  readonly inactiveStatus?: InactiveStatus | null;
  /** Whether a task may be working on its guest. */
  readonly isHeld?: boolean;
  /** The state of its guest, if that runs while its storage hangs. */
  readonly frozen?: StateView | null;
  /** The predicted reason why no node can recover it while its node is offline; `null` or omitted if one can. */
  readonly noNodeReason?: string | null;
  /**
   * Whether its guest already counted as down. If so, it counts as down until it runs, even while HA starts or moves
   * it.
   */
  readonly wasDown?: boolean;
}

/** Proxmox's own guest list is up to 10s old, so a guest that has just started may still be listed as stopped. */
const startGraceMs = 30_000;

/** How long HA may take to start a guest. It starts four at a time on each node. */
const startLimitMs = 2 * 60_000;

/** States that describe activity on the node itself. All others are decisions of the HA manager. */
const nodeReportedStates: ReadonlySet<string> = new Set([
  'started',
  'request_start',
  'starting',
  'request_stop',
  'stopping',
  'migrate',
  'relocate',
]);

/** A resource that stays in recovery for longer than this has no eligible node and needs an operator. */
const recoveryLimitMs = 3 * 60_000;

/** Returns the state of an HA resource, based on its row in the HA status. */
export function haResourceState(resource: HaResource, context: ResourceContext): StateView {
  if (resource.state === null) return notReportedState(haResourceStateMessages.statusNotReported());
  const sinceMs = resource.stateSinceMs === null ? null : resource.stateSinceMs + context.clockOffsetMs;
  const reported = stateForName(resource.state, { node: resource.node, sinceMs, nowMs: context.nowMs });
  // HA keeps looking for a node for minutes, even if none is eligible.
  if (context.noNodeReason != null && (resource.state === 'fence' || resource.state === 'recovery'))
    return noEligibleNodeState(sinceMs, context.noNodeReason);
  if (context.nodeShutdown != null && context.inactiveStatus === 'stopped' && shouldBeRunning(resource))
    return stoppedWithNodeState(context.nodeShutdown);
  if (isStartedButStopped(resource, context))
    return startedButStoppedState(context.wasDown === true ? null : sinceMs, context.nowMs);
  if (isStartOverdue(resource, context, sinceMs))
    return stateView(
      haResourceStateMessages.notStartedByHa.message({ state: reported.label }),
      'warn',
      'vm-outline',
      haResourceStateMessages.notStartedByHaExplanation({ explanation: reported.explanation }),
      reported.nextStep,
    );
  // HA only checks the process, which keeps running while the guest is paused or its disk has failed.
  if (resource.state === 'started' && !context.isNodeOffline && context.inactiveStatus != null)
    return guestState(
      { status: context.inactiveStatus, template: false },
      { isNodeOffline: false, isHeld: context.isHeld === true },
    );
  if (resource.state === 'started' && !context.isNodeOffline && context.frozen != null) return context.frozen;
  return context.isNodeOffline && nodeReportedStates.has(resource.state)
    ? lastSeenState(reported.label)
    : reported;
}

/**
 * Whether HA reports a resource as started although its guest is stopped. This happens when a node reboots faster
 * than it is fenced, or when the node's LRM is not working.
 */
function isStartedButStopped(
  { state }: HaResource,
  { isNodeOffline, inactiveStatus }: ResourceContext,
): boolean {
  return state === 'started' && !isNodeOffline && inactiveStatus === 'stopped';
}

/** The states in which a guest stays stopped until HA acts. */
const waitingStates: ReadonlySet<string | null> = new Set([
  'freeze',
  'request_start',
  'request_start_balance',
  'starting',
  'queued',
  'migrate',
  'relocate',
]);

/** Whether a guest that should be running is stopped on an online node, and HA has not started it yet. */
function isWaitingForHa(resource: HaResource, { isNodeOffline, inactiveStatus }: ResourceContext): boolean {
  return (
    inactiveStatus === 'stopped' &&
    !isNodeOffline &&
    waitingStates.has(resource.state) &&
    requestedStateOf(resource) === 'started'
  );
}

/** Whether a state says that a guest is stopped although HA should have started it. */
export function isDownState(state: StateView | undefined): boolean {
  const { notRunning, notStartedByHa } = haResourceStateMessages;
  return state?.code === notRunning.code || state?.code === notStartedByHa.code;
}

/** Whether a guest that waits for HA counts as down. */
function isStartOverdue(resource: HaResource, context: ResourceContext, sinceMs: number | null): boolean {
  if (!isWaitingForHa(resource, context)) return false;
  if (context.wasDown === true || resource.state === 'freeze') return true;
  // A relocation can take long because it copies disks.
  const isMoving = resource.state === 'migrate' || resource.state === 'relocate';
  return !isMoving && (sinceMs === null || context.nowMs - sinceMs > startLimitMs);
}

/**
 * Whether HA has started a resource and still wants it to run. A node's shutdown stops the guest without changing this.
 */
export function shouldBeRunning(resource: HaResource): boolean {
  return (
    requestedStateOf(resource) === 'started' && (resource.state === 'started' || resource.state === 'freeze')
  );
}

function stoppedWithNodeState(mode: ShutdownMode): StateView {
  return stateView(
    haResourceStateMessages.stoppedByNodeShutdown,
    'warn',
    'vm-outline',
    mode === 'freeze'
      ? haResourceStateMessages.stoppedWithNodeFreezeExplanation()
      : haResourceStateMessages.stoppedWithNodeFailoverExplanation(),
  );
}

/**
 * Returns the state of a started resource whose guest is stopped. For the first 30s it is shown as just started,
 * because the guest list may be lagging.
 */
export function startedButStoppedState(sinceMs: number | null, nowMs: number): StateView {
  return sinceMs !== null && nowMs - sinceMs <= startGraceMs
    ? stateView(
        haResourceStateMessages.justStarted,
        'busy',
        'sync',
        haResourceStateMessages.justStartedExplanation(),
      )
    : stateView(
        haResourceStateMessages.notRunning,
        'warn',
        'vm-outline',
        haResourceStateMessages.notRunningExplanation(),
        haResourceStateMessages.notRunningNextStep(),
      );
}

/** Returns the CRM state of a resource without any other input, for detail pages. */
export function crmState(resource: HaResource, context: Pick<ResourceContext, 'nowMs'>): StateView {
  return resource.crmState === null
    ? notReportedState(haResourceStateMessages.unknownToManager())
    : stateForName(resource.crmState, { node: resource.node, sinceMs: null, nowMs: context.nowMs });
}

function noEligibleNodeState(
  sinceMs: number | null,
  reason = haResourceStateMessages.noEligibleNodeExplanation(),
): StateView {
  return stateView(
    haResourceStateMessages.noEligibleNode,
    'fail',
    'debug-restart',
    reason,
    haResourceStateMessages.noEligibleNodeNextStep(),
    sinceMs,
  );
}

interface StateNameContext {
  readonly node: string | null;
  readonly sinceMs: number | null;
  readonly nowMs: number;
}

const started = stateView(
  haResourceStateMessages.started,
  'neutral',
  'play-circle',
  haResourceStateMessages.startedExplanation(),
);

/** Returns the state for an HA state name without further context, such as one from the event history. */
export function resourceStateByName(stateName: string, node: string | null): StateView {
  return stateForName(stateName, { node, sinceMs: null, nowMs: 0 });
}

function stateForName(stateName: string, context: StateNameContext): StateView {
  const messages = haResourceStateMessages;
  const { node, sinceMs, nowMs } = context;
  switch (stateName) {
    case 'started':
      return started;
    case 'request_start':
    case 'starting':
      return stateView(
        messages.starting,
        'busy',
        'sync',
        messages.startingExplanation(),
        messages.checkTasks(),
      );
    case 'queued':
      return stateView(messages.queued, 'busy', 'clock', messages.queuedExplanation(), messages.checkTasks());
    case 'request_start_balance':
      return stateView(
        messages.rebalancing,
        'busy',
        'arrow-swap',
        messages.rebalancingExplanation(),
        messages.checkTasks(),
      );
    case 'request_stop':
    case 'stopping':
      return stateView(messages.stopping, 'busy', 'sync', messages.stoppingExplanation());
    case 'stopped':
      return stateView(messages.stopped, 'off', 'stop-circle', messages.stoppedExplanation());
    case 'disabled':
      return stateView(messages.disabled, 'off', 'circle-slash', messages.disabledExplanation());
    case 'ignored':
      return stateView(messages.ignored, 'off', 'eye-closed', messages.ignoredExplanation());
    case 'migrate':
      return stateView(
        node === null ? messages.migrating : messages.migratingFromNode.message({ node }),
        'busy',
        'arrow-swap',
        messages.migratingExplanation(),
      );
    case 'relocate':
      return stateView(
        node === null ? messages.relocating : messages.relocatingFromNode.message({ node }),
        'busy',
        'arrow-circle-right',
        messages.relocatingExplanation(),
      );
    case 'fence':
      return stateView(
        messages.awaitingFencing,
        'fail',
        'zap',
        messages.awaitingFencingExplanation(),
        messages.awaitingFencingNextStep(),
        sinceMs,
      );
    case 'recovery':
      return sinceMs !== null && nowMs - sinceMs > recoveryLimitMs
        ? noEligibleNodeState(sinceMs)
        : stateView(
            messages.recovering,
            'busy',
            'debug-restart',
            messages.recoveringExplanation(),
            null,
            sinceMs,
          );
    case 'freeze':
      return stateView(
        messages.frozen,
        'notice',
        'debug-pause',
        messages.frozenExplanation(),
        messages.frozenNextStep(),
      );
    case 'error':
      return stateView(
        messages.error,
        'fail',
        'error',
        messages.errorExplanation(),
        messages.errorNextStep(),
      );
    case 'clearing error flag':
      return stateView(messages.clearingError, 'busy', 'sync', messages.clearingErrorExplanation());
    case 'deleting':
      return stateView(messages.removing, 'busy', 'remove', messages.removingExplanation());
    case 'not found':
      return stateView(
        messages.guestMissing,
        'warn',
        'warning',
        messages.guestMissingExplanation(),
        messages.guestMissingNextStep(),
      );
    case 'ignore':
      return stateView(
        messages.unmonitored,
        'warn',
        'eye-closed',
        messages.unmonitoredExplanation(),
        stateMessages.armHa(),
      );
    default:
      return unrecognizedState(stateName);
  }
}

/** Whether the state can change with time alone: to "no eligible node", or from "just started" to "not running". */
export function isTimeDependent(resource: HaResource, context: ResourceContext): boolean {
  return (
    resource.state === 'recovery' ||
    resource.state === 'fence' ||
    isStartedButStopped(resource, context) ||
    isWaitingForHa(resource, context)
  );
}

/** Returns the requested state of a resource, or `null` if it was not reported. `enabled` is an alias of `started`. */
export function requestedStateOf(resource: HaResource): string | null {
  return resource.requestState === 'enabled' ? 'started' : resource.requestState;
}

/** Whether HA will restart the resource on another node when its node is fenced, judging by its state alone. */
export function isRecoverable(resource: HaResource): boolean {
  return (
    requestedStateOf(resource) === 'started' &&
    !['error', 'freeze', 'ignore', 'ignored', 'disabled', 'not found', 'deleting'].includes(
      resource.state ?? '',
    )
  );
}

/** The actual states that satisfy each requested state. */
const satisfyingStates: Readonly<Record<string, readonly string[]>> = {
  started: ['started'],
  stopped: ['stopped'],
  disabled: ['disabled', 'stopped'],
  ignored: ['ignored', 'ignore'],
};

/** Whether the actual state differs from the requested one; `null` if either was not reported. */
export function differsFromRequested(resource: HaResource): boolean | null {
  const requested = requestedStateOf(resource);
  if (requested === null || resource.state === null) return null;
  return !(satisfyingStates[requested] ?? [requested]).includes(resource.state);
}

/** Returns the category under which summaries count a resource, or `null` if they do not mention it. */
export function resourceCategory(resource: HaResource, state: StateView): string | null {
  switch (resource.state) {
    case 'migrate':
    case 'relocate':
    case 'request_start_balance':
      return rollUpMessages.migrating();
    case 'recovery':
      return state.tone === 'fail' ? rollUpMessages.noEligibleNode() : rollUpMessages.recovering();
    case 'fence':
      return rollUpMessages.awaitingFencing();
    case 'error':
      return rollUpMessages.inError();
    case 'freeze':
      return state.tone === 'warn' ? labelAfterCount(state) : rollUpMessages.frozen();
    case 'not found':
      return rollUpMessages.missing();
    case 'ignore':
      return rollUpMessages.unmonitored();
    case 'request_start':
    case 'starting':
    case 'queued':
      return rollUpMessages.starting();
    case 'request_stop':
    case 'stopping':
      return rollUpMessages.stopping();
    case null:
      return rollUpMessages.unknown();
    default:
      if (state.tone === 'unknown') return rollUpMessages.unknown();
      return isProblemTone(state.tone) ? labelAfterCount(state) : null;
  }
}
