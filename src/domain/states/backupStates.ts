import { plainText } from '../../base/text.ts';
import type { BackupJob } from '../../contract/model/backupStatus.ts';
import type { StateView } from '../../contract/stateView.ts';
import { backupStateMessages as messages } from './backupStateMessages.ts';
import { stateView } from './states.ts';

/** Returns the state of a backup job. For a failed job, `reason` is the error. */
export function backupJobState({
  state,
  reason,
  guestCount,
}: Pick<BackupJob, 'state' | 'reason'> & Partial<Pick<BackupJob, 'guestCount'>>): StateView {
  const detail = reason === null ? null : plainText(reason, 300);
  switch (state) {
    case 'ok':
      return stateView(messages.ok, 'neutral', 'pass', messages.okExplanation());
    case 'running':
      return stateView(messages.running, 'neutral', 'sync', messages.runningExplanation());
    case 'notRun':
      return guestCount === 0
        ? stateView(messages.noGuests, 'off', 'dash', messages.noGuestsExplanation())
        : stateView(messages.notRun, 'off', 'history', messages.notRunExplanation());
    case 'disabled':
      return stateView(messages.disabled, 'off', 'dash', messages.disabledExplanation());
    case 'failed': {
      const explanation =
        detail === null ? messages.failedExplanation() : messages.failedWithError({ error: detail });
      return stateView(messages.failed, 'warn', 'warning', explanation);
    }
    case 'stalled':
      return stateView(messages.stalled, 'warn', 'warning', messages.stalledExplanation());
    case 'missed':
      return stateView(messages.missed, 'warn', 'warning', messages.missedExplanation());
    case 'missing':
      return stateView(messages.missing, 'warn', 'warning', messages.missingExplanation());
    case 'unknown':
      return stateView(messages.unknown, 'unknown', 'question', detail ?? messages.unknownExplanation());
  }
}
