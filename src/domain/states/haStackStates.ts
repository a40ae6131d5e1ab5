import { isChangeTimeKnown } from '../../contract/model/changeTime.ts';
import type { HaFencing, HaMaster } from '../../contract/model/cluster.ts';
import type { Lrm } from '../../contract/model/node.ts';
import type { StateView } from '../../contract/stateView.ts';
import { timedText } from '../../contract/timedText.ts';
import { haStackStateMessages as messages } from './haStackStateMessages.ts';
import { stateMessages } from './stateMessages.ts';
import { notReportedState, stateView } from './states.ts';

/** Maps the status of the HA master, fencing, LRMs and watchdogs to display states. */

/** If HA stays disarmed for longer than this, the operator has probably forgotten to arm it. */
export const disarmReminderMs = 30 * 60_000;

/** Returns the state of the CRM master, the node that makes the HA decisions for the cluster. */
export function masterState(master: HaMaster, clockOffsetMs = 0): StateView {
  const { node } = master;
  switch (master.state) {
    case 'active':
      return activeMasterState(master);
    case 'idle':
      return stateView(messages.masterIdle, 'off', 'circle-large-outline', messages.masterIdleExplanation());
    case 'neverUsed':
      return stateView(messages.neverUsed, 'off', 'circle-large-outline', messages.neverUsedExplanation());
    case 'unresponsive':
      return {
        ...stateView(
          messages.masterUnresponsive,
          'fail',
          'debug-disconnect',
          node === null
            ? messages.unnamedMasterUnresponsiveExplanation()
            : messages.masterUnresponsiveExplanation({ node }),
          messages.masterUnresponsiveNextStep(),
          reportMs(master.timestampSeconds, clockOffsetMs),
        ),
        timedLabel: timedText((age) => messages.masterUnresponsiveWithAge({ age })),
      };
    case 'clockDrift':
      return stateView(
        messages.clockDrift,
        'warn',
        'watch',
        messages.masterClockDriftExplanation(),
        messages.clockDriftNextStep(),
      );
    case 'unknown':
      return notReportedState(messages.masterNotReported());
  }
}

/** The label names the scheduler unless it is the default one. The short label never does. */
function activeMasterState({ node, scheduler }: HaMaster): StateView {
  const label = node === null ? messages.masterUnnamed : messages.master.message({ node });
  const state = stateView(label, 'neutral', 'star-full', messages.masterExplanation());
  if (scheduler !== 'static' && scheduler !== 'dynamic') return state;
  return {
    ...state,
    params: { ...state.params, scheduler },
    label: messages.masterWithScheduler({ master: state.label, scheduler }),
  };
}

/** The inputs for the state of the HA stack that the fencing status does not contain. */
export interface StackContext {
  /** The number of HA resources. Standby is a problem only if there are any. */
  readonly resources: number;
  readonly nowMs: number;
  readonly clockOffsetMs: number;
}

/** Returns the state of the HA stack as a whole: armed, on standby or disarmed. */
export function fencingState(fencing: HaFencing, context: StackContext): StateView {
  const seenMs = fencing.sinceMs === null ? null : fencing.sinceMs + context.clockOffsetMs;
  // Without a known start, the elapsed time would count from the server's start and make an old state look new.
  const sinceMs = isChangeTimeKnown(fencing.sinceMs, fencing.lastArmedMs) ? seenMs : null;
  switch (fencing.state) {
    case 'armed':
      return stateView(messages.armed, 'ok', 'shield', messages.armedExplanation());
    case 'standby':
      return context.resources === 0
        ? stateView(messages.standby, 'off', 'shield', messages.standbyExplanation())
        : {
            ...stateView(
              messages.unprotected,
              'warn',
              'shield',
              messages.unprotectedExplanation(),
              messages.unprotectedNextStep(),
            ),
            shortLabel: messages.standby(),
          };
    case 'disarming':
      return disarmingState(fencing, sinceMs);
    case 'disarmed':
      return disarmedState(fencing, sinceMs, seenMs !== null && context.nowMs - seenMs > disarmReminderMs);
    case 'unsupported':
      return stateView(
        messages.armStateUnsupported,
        'off',
        'circle-slash',
        messages.armStateUnsupportedExplanation(),
      );
    case 'unknown':
      return notReportedState(messages.armStateNotReported());
  }
}

function disarmingState({ resourceMode: mode }: HaFencing, sinceMs: number | null): StateView {
  const label = mode === null ? messages.disarming : messages.disarmingInMode.message({ mode });
  return {
    ...stateView(label, 'warn', 'unlock', messages.disarmingExplanation(), null, sinceMs),
    shortLabel: messages.disarming(),
    timedLabel: timedText((age) =>
      mode === null ? messages.disarmingWithAge({ age }) : messages.disarmingInModeWithAge({ age, mode }),
    ),
  };
}

const disarmedExplanations = {
  freeze: messages.disarmedFreezeExplanation,
  ignore: messages.disarmedIgnoreExplanation,
  unknown: messages.disarmedExplanation,
} as const;

function disarmedState(fencing: HaFencing, sinceMs: number | null, isOverdue: boolean): StateView {
  const mode = fencing.resourceMode ?? 'unknown';
  const label = mode === 'unknown' ? messages.disarmed : messages.disarmedInMode.message({ mode });
  return {
    ...stateView(
      label,
      isOverdue ? 'fail' : 'warn',
      'unlock',
      disarmedExplanations[mode](),
      stateMessages.armHaAfterMaintenance(),
      sinceMs,
    ),
    shortLabel: messages.disarmed(),
    timedLabel: timedText((age) =>
      mode === 'unknown' ? messages.disarmedWithAge({ age }) : messages.disarmedInModeWithAge({ age, mode }),
    ),
  };
}

/** The inputs for an LRM's state that its own status does not contain. */
export interface LrmContext {
  /**
   * The newest report in the same response, in epoch seconds; `null` if there is none. It stands in for the cluster's
   * current time, because the clocks of the nodes and the client may differ.
   */
  readonly latestReportSeconds: number | null;
  readonly clockOffsetMs: number;
  /** The number of HA resources on this node that a drain is still waiting for; `null` if unknown. */
  readonly pendingResources: number | null;
  /** Whether the node is online. This distinguishes an unresponsive LRM from a node that is powered off. */
  readonly isOnline?: boolean | null;
  /** False if the HA manager has never been active, in which case no LRM status is expected. */
  readonly isHaInUse: boolean;
}

/** The age after which Proxmox itself marks a report as old. */
const reportLimitMs = 30_000;

const noLrmStatus = stateView(messages.lrmNoStatus, 'unknown', 'question', messages.lrmNoStatusExplanation());

/** Returns the state of a node's local resource manager (LRM). */
export function lrmState(lrm: Lrm | null, context: LrmContext): StateView {
  if (lrm === null) {
    return context.isHaInUse
      ? noLrmStatus
      : stateView(messages.lrmUnused, 'off', 'circle-large-outline', messages.neverUsedExplanation());
  }
  switch (lrm.state) {
    case 'active':
      return stateView(messages.lrmActive, 'neutral', 'pulse', messages.lrmActiveExplanation());
    case 'idle':
      return stateView(messages.lrmIdle, 'off', 'circle-large-outline', messages.lrmIdleExplanation());
    case 'waitingForLock':
      return stateView(
        messages.lrmWaitingForLock,
        'busy',
        'clock',
        messages.lrmWaitingForLockExplanation(),
        messages.lrmWaitingForLockNextStep(),
      );
    case 'lostLock':
      return stateView(
        messages.lrmLostLock,
        'fail',
        'zap',
        messages.lrmLostLockExplanation(),
        messages.lrmLostLockNextStep(),
      );
    case 'maintenance':
      return isReportOutdated(lrm, context)
        ? unresponsiveInMaintenance(lrm, context)
        : lrmInMaintenance(context.pendingResources);
    case 'restarting':
      return {
        ...stateView(messages.lrmRestarting, 'notice', 'debug-restart', messages.lrmShutdownExplanation()),
        shortLabel: messages.lrmRestartingShort(),
      };
    case 'shuttingDown':
      return stateView(messages.lrmShuttingDown, 'notice', 'debug-stop', messages.lrmShutdownExplanation());
    case 'disarmed':
      // Not a warning, because the cluster already shows one for all of its nodes.
      return stateView(
        messages.disarmed,
        'notice',
        'unlock',
        messages.watchdogReleasedExplanation(),
        stateMessages.armHa(),
      );
    case 'unresponsive':
      return {
        ...stateView(
          messages.lrmUnresponsive,
          'fail',
          'debug-disconnect',
          messages.lrmUnresponsiveExplanation(),
          messages.lrmUnresponsiveNextStep(),
          reportMs(lrm.timestampSeconds, context.clockOffsetMs),
        ),
        timedLabel: timedText((age) => messages.lrmUnresponsiveWithAge({ age })),
      };
    case 'clockDrift':
      return stateView(
        messages.clockDrift,
        'warn',
        'watch',
        messages.lrmClockDriftExplanation(),
        messages.clockDriftNextStep(),
      );
    case 'unreadable':
      return noLrmStatus;
    case 'unknown':
      return notReportedState(messages.lrmNotReported());
  }
}

function lrmInMaintenance(pendingResources: number | null): StateView {
  const label =
    pendingResources === null || pendingResources === 0
      ? messages.lrmMaintenance
      : messages.lrmDraining.message({ count: pendingResources });
  return {
    ...stateView(
      label,
      'notice',
      'tools',
      messages.lrmMaintenanceExplanation(),
      messages.lrmMaintenanceNextStep(),
    ),
    shortLabel: messages.lrmMaintenance(),
  };
}

/** An outdated report is expected only from a node that was drained and then powered off. */
function unresponsiveInMaintenance(
  lrm: Lrm,
  { pendingResources, isOnline, clockOffsetMs }: LrmContext,
): StateView {
  const sinceMs = reportMs(lrm.timestampSeconds, clockOffsetMs);
  if (isOnline === true)
    return stateView(
      messages.lrmUnresponsiveInMaintenance,
      'warn',
      'debug-disconnect',
      messages.lrmUnresponsiveInMaintenanceExplanation(),
      messages.checkLrmService(),
      sinceMs,
    );
  if (pendingResources !== null && pendingResources > 0)
    return stateView(
      messages.lrmUnresponsiveWhileDraining.message({ count: pendingResources }),
      'fail',
      'debug-disconnect',
      messages.lrmUnresponsiveWhileDrainingExplanation(),
      stateMessages.checkPowerAndNetwork(),
      sinceMs,
    );
  return maintenancePoweredOff();
}

/** Returns the state of a node that stopped reporting in maintenance mode, which is expected after a shutdown. */
export function maintenancePoweredOff(): StateView {
  return stateView(
    messages.maintenancePoweredOff,
    'notice',
    'debug-disconnect',
    messages.maintenancePoweredOffExplanation(),
  );
}

function isReportOutdated(lrm: Lrm, context: LrmContext): boolean {
  return (
    lrm.timestampSeconds !== null &&
    context.latestReportSeconds !== null &&
    (context.latestReportSeconds - lrm.timestampSeconds) * 1000 > reportLimitMs
  );
}

/** Returns the state of a node's watchdog, which resets the node when it loses quorum. */
export function watchdogState(watchdog: Lrm['watchdog'] | undefined): StateView {
  switch (watchdog) {
    case 'active':
      return stateView(messages.armed, 'neutral', 'lock', messages.watchdogArmedExplanation());
    case 'standby':
      return stateView(messages.watchdogStandby, 'off', 'unlock', messages.watchdogStandbyExplanation());
    case 'released':
      return stateView(
        messages.disarmed,
        'warn',
        'unlock',
        messages.watchdogReleasedExplanation(),
        stateMessages.armHa(),
      );
    case 'unknown':
    case null:
    case undefined:
      return notReportedState(messages.watchdogNotReported());
  }
}

function reportMs(timestampSeconds: number | null, clockOffsetMs: number): number | null {
  return timestampSeconds === null ? null : timestampSeconds * 1000 + clockOffsetMs;
}
