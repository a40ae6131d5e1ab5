import assert from 'node:assert/strict';
import { releasedAction, releasedResult } from '../../../src/cli/operator/common/releasedWords.ts';
import { stateView } from '../../../src/domain/states/states.ts';
import { activityMessages } from '../../../src/ui/activity/activityMessages.ts';
import { runStateMessages } from '../../../src/ui/changes/runStateMessages.ts';
import { actionLabelMessages } from '../../../src/ui/history/actionLabelMessages.ts';
import { historyPageMessages } from '../../../src/ui/history/historyPageMessages.ts';

describe('the words for success', () => {
  const states = [
    runStateMessages.completed,
    activityMessages.succeeded,
    historyPageMessages.applied,
    runStateMessages.applied,
    runStateMessages.appliedWithWarnings,
    runStateMessages.appliedPendingRestart.message({ count: 2 }),
  ].map((label) => stateView(label, 'neutral', 'pass', ''));

  it('are one word on screens', () => {
    for (const { label } of states) assert.ok(label.startsWith(runStateMessages.completed()), label);
  });

  it('stay as released in piped output, like the names of actions', () => {
    assert.deepEqual(states.map(releasedResult), [
      'Completed',
      'Succeeded',
      'Applied',
      'Applied',
      'Applied with warnings',
      'Applied, 2 pending restart',
    ]);
    assert.deepEqual(
      [actionLabelMessages.acknowledge(), actionLabelMessages.endAcknowledgement()].map(releasedAction),
      ['Acknowledge alarm', 'End acknowledgment'],
    );
  });
});
