import { formatDuration } from '../../base/format.ts';
import { joinSentences, plainText } from '../../base/text.ts';
import type { RestoreTest } from '../../contract/model/storage/restoreTest.ts';
import type { StateView } from '../../contract/stateView.ts';
import { stateView } from '../states/states.ts';
import { restoreTestMessages } from './restoreTestMessages.ts';

/** Returns how far a test restore got. Only a test without a problem counts as passed. */
export function restoreTestState({ stage, hasFailed, problem, backup, durationMs }: RestoreTest): StateView {
  const explanation = joinSentences(
    problem && plainText(problem, 400),
    restoreTestMessages.tested({ backup: plainText(backup, 200) }),
    durationMs === null ? null : restoreTestMessages.took({ duration: formatDuration(durationMs) }),
  );
  if (hasFailed)
    return stateView(
      restoreTestMessages[stage === 'failed' ? stage : 'startFailed'],
      'fail',
      'error',
      explanation,
    );
  const label = restoreTestMessages[stage];
  return problem === null && stage !== 'unknown'
    ? stateView(label, 'ok', 'pass', explanation)
    : stateView(label, 'notice', 'info', explanation);
}
