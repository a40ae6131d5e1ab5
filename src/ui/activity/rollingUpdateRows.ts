import { formatAge } from '../../base/format.ts';
import type { RollingUpdate } from '../../contract/rolling/rollingUpdate.ts';
import { actorName } from '../../domain/text/actorName.ts';
import { messageText, rollingTitle } from '../../domain/text/rollingLabels.ts';
import type { ChangesSnapshot } from '../changes/changesPoller.ts';
import type { ListRow } from '../changes/listRow.ts';
import { runPageKey } from '../rolling/rollingPageKey.ts';
import { currentStepText, rollingUpdateState } from '../rolling/rollingStates.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { descriptionAndTooltip, joinFacts } from '../tree/rowDescription.ts';
import { stateFact } from '../tree/shortLabels.ts';
import { activityMessages } from './activityMessages.ts';

/** Returns the row of a rolling update in the Activity view, which opens its progress page. */
export function rollingUpdateRow(
  { connectionId, clusterNameOf }: ChangesSnapshot,
  run: RollingUpdate,
  nowMs: number,
): ListRow {
  const state = rollingUpdateState(run);
  const label = rollingTitle(run.mode, clusterNameOf(run.cluster));
  const timeText =
    run.ended_at === null
      ? currentStepText(run)
      : commonMessages.ago({ age: formatAge(nowMs - run.ended_at * 1000) });
  const facts = [timeText, activityMessages.byActor({ actor: actorName(run.actor) })];
  return {
    id: `rolling/${connectionId}/${run.run_uuid}`,
    label,
    ...descriptionAndTooltip(
      label,
      [stateFact(state), ...facts],
      run.reason === null ? state.explanation : messageText(run.reason),
    ),
    state,
    accessibleLabel: `${label}, ${joinFacts([state.label, ...facts])}`,
    contextValue: 'rollingUpdate',
    children: [],
    isExpanded: false,
    open: {
      command: 'proxbox.rollingUpdate.open',
      argument: runPageKey({ connectionId, runUuid: run.run_uuid }),
    },
  };
}
