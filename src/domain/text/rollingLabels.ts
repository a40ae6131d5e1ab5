import { formatDuration } from '../../base/format.ts';
import { plainText } from '../../base/text.ts';
import type {
  PlannedGuest,
  PlannedNode,
  PlannedStep,
  RollingMessage,
  RollingPreview,
} from '../../contract/rolling/rollingPreview.ts';
import type { RollingGuest, RollingStep, RollingUpdate } from '../../contract/rolling/rollingUpdate.ts';
import { nameText } from './labels.ts';
import { rollingLabelMessages as messages } from './rollingLabelMessages.ts';

/** Labels for the steps and states of a rolling update, shared by the extension and the command line. */

export const stepLabels = {
  check: messages.check,
  drain: messages.drain,
  enter_maintenance: messages.enterMaintenance,
  set_noout: messages.setNoout,
  update: messages.update,
  stop_guests: messages.stopGuests,
  reboot: messages.reboot,
  recover: messages.recover,
  clear_noout: messages.clearNoout,
  leave_maintenance: messages.leaveMaintenance,
  return_guests: messages.returnGuests,
  unknown: messages.unknownStep,
} satisfies Record<RollingStep['kind'], unknown>;

export const runStateLabels = {
  running: messages.running,
  waiting: messages.waiting,
  waiting_for_user: messages.waitingForUser,
  paused: messages.paused,
  cancelling: messages.canceling,
  succeeded: messages.completed,
  cancelled: messages.canceled,
  unknown: messages.unknown,
} satisfies Record<RollingUpdate['state'], unknown>;

/** The states of a node and of a step. */
export const progressLabels = {
  pending: messages.pending,
  active: messages.active,
  done: messages.done,
  skipped: messages.skipped,
  cancelled: messages.canceled,
  unknown: messages.unknown,
} satisfies Record<RollingStep['state'], unknown>;

const guestStateLabels = {
  pending: messages.pending,
  evacuating: messages.guestEvacuating,
  evacuated: messages.guestEvacuated,
  returning: messages.guestReturning,
  returned: messages.guestReturned,
  not_returned: messages.guestNotReturned,
  unknown: messages.unknown,
} satisfies Record<RollingGuest['state'], unknown>;

export const downtimeLabels = {
  none: messages.noDowntime,
  restart: messages.restartDowntime,
  reboot: messages.rebootDowntime,
  unknown: messages.unknown,
} satisfies Record<PlannedGuest['downtime'], unknown>;

export const cephLabels = {
  not_used: messages.notUsed,
  available: messages.maintained,
  blocked: messages.blocked,
  unknown: messages.unknown,
} satisfies Record<PlannedNode['ceph'], unknown>;

/** Returns "Rolling update of prod" or "Rolling reboot of prod". */
export function rollingTitle(mode: RollingUpdate['mode'], cluster: string): string {
  return (mode === 'reboot' ? messages.rebootTitle : messages.updateTitle)({ cluster });
}

/** Returns the text of a message from the aggregator. */
export function messageText({ text }: RollingMessage): string {
  return plainText(text, 1_000);
}

/** Returns the name of a step, with a suffix if the step is manual. */
export function plannedStepText({ kind, is_manual: isManual }: PlannedStep): string {
  return isManual ? messages.manualStep({ step: stepLabels[kind]() }) : stepLabels[kind]();
}

/** Returns where a guest goes while its node is down. */
export function guestActionText({ action, target }: PlannedGuest): string {
  if (action === 'shutdown') return messages.shutsDown();
  if (action === 'ha')
    return target === null ? messages.movedByHa() : messages.movedByHaToTarget({ target: nameText(target) });
  return action === 'migrate' && target !== null
    ? messages.migratesToTarget({ target: nameText(target) })
    : messages.unknown();
}

/** Returns whether the cluster keeps its quorum while a node is down, with the votes if they are known. */
export function quorumText({
  remains_quorate: isQuorate,
  votes_after: votes,
  needed_votes: needed,
}: PlannedNode['quorum']): string {
  if (isQuorate === null) return messages.unknown();
  if (votes === null || needed === null) return isQuorate ? messages.maintained() : messages.lost();
  if (isQuorate && votes === needed) return messages.quorumNoSpare({ votes, needed });
  return (isQuorate ? messages.quorumMaintained : messages.quorumLost)({ votes, needed });
}

/** Returns the guests that will have downtime, or whose downtime is unknown. */
export function guestsWithDowntime({ nodes }: RollingPreview): PlannedGuest[] {
  const guests = nodes.flatMap((node) => node.guests).filter(({ downtime }) => downtime !== 'none');
  return [...new Map(guests.map((guest) => [guest.vmid, guest])).values()];
}

/**
 * Returns the warnings of a preview. If the run cannot start, omits those that say it will proceed despite existing
 * alarms.
 */
export function previewWarnings({ can_start: canStart, warnings }: RollingPreview): RollingMessage[] {
  const tolerated = ['rollingPreview.existingAlarm', 'rollingPreview.existingCephWarning'];
  return warnings.filter(({ code }) => canStart || !tolerated.includes(code));
}

/** Returns the result of a preview in one sentence. */
export function previewVerdict(preview: RollingPreview): string {
  if (!preview.can_start) return messages.cannotStart();
  if (preview.nodes.length === 0) return messages.nothingToUpdate();
  const count = guestsWithDowntime(preview).length;
  return count === 0 ? messages.ready() : messages.readyWithDowntime({ count });
}

/** Returns the sentence that names the nodes that need no update, or `null` if there are none. */
export function upToDateText({ up_to_date_nodes: nodes }: RollingPreview): string | null {
  return nodes.length === 0 ? null : messages.upToDateNodes({ nodes: nodes.map(nameText).join(', ') });
}

/** Returns the estimated duration of a run that can start. */
export function durationText({
  estimated_seconds: range,
  can_start: canStart,
}: RollingPreview): string | null {
  return range === null || !canStart
    ? null
    : messages.duration({ min: formatDuration(range.min * 1000), max: formatDuration(range.max * 1000) });
}

/** Returns the state of a guest in a run. For an evacuated guest, it says what happened to it. */
export function rollingGuestStateText({ state, action, target }: RollingGuest): string {
  if (state === 'evacuated' && action === 'shutdown') return messages.guestShutDown();
  return state === 'evacuated' && target !== null
    ? messages.guestMigrated({ target: nameText(target) })
    : guestStateLabels[state]();
}
