import { defineMessages } from '../../../base/messageCatalog.ts';
import type { StateView } from '../../../contract/stateView.ts';
import { activityMessages } from '../../../ui/activity/activityMessages.ts';
import { runStateMessages } from '../../../ui/changes/runStateMessages.ts';
import { actionLabelMessages } from '../../../ui/history/actionLabelMessages.ts';
import { historyPageMessages } from '../../../ui/history/historyPageMessages.ts';

/** Piped output keeps the words of earlier releases, because scripts may search for them. */

const messages = defineMessages('cliReleased', {
  succeeded: 'Succeeded',
  applied: 'Applied',
  appliedWithWarnings: 'Applied with warnings',
  appliedPendingRestart: 'Applied, {count} pending restart',
  acknowledge: 'Acknowledge alarm',
  endAcknowledgement: 'End acknowledgment',
});

/** Returns the released label of the result of a run or a change. */
export function releasedResult({ code, params, label }: StateView): string {
  switch (code) {
    case activityMessages.succeeded.code:
      return messages.succeeded();
    case historyPageMessages.applied.code:
    case runStateMessages.applied.code:
      return messages.applied();
    case runStateMessages.appliedWithWarnings.code:
      return messages.appliedWithWarnings();
    case runStateMessages.appliedPendingRestart.code:
      return messages.appliedPendingRestart({ count: Number(params.count) });
    default:
      return label;
  }
}

/** Returns the released name of an action in the history. */
export function releasedAction(text: string): string {
  if (text === actionLabelMessages.acknowledge()) return messages.acknowledge();
  return text === actionLabelMessages.endAcknowledgement() ? messages.endAcknowledgement() : text;
}
