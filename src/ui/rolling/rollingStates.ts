import type { ManualStep, RollingStep, RollingUpdate } from '../../contract/rolling/rollingUpdate.ts';
import type { StateView, Tone } from '../../contract/stateView.ts';
import { stateView } from '../../domain/states/states.ts';
import { nameText } from '../../domain/text/labels.ts';
import { progressLabels, runStateLabels, stepLabels } from '../../domain/text/rollingLabels.ts';
import type { ChangesSnapshot } from '../changes/changesPoller.ts';
import { rollingPageMessages as messages } from './rollingPageMessages.ts';

/** Maps rolling updates and their steps to display states. */

const runStyles: Readonly<Record<RollingUpdate['state'], readonly [Tone, string, () => string]>> = {
  running: ['busy', 'sync', messages.runningExplanation],
  waiting: ['busy', 'watch', messages.waitingExplanation],
  waiting_for_user: ['warn', 'terminal', messages.waitingForUserExplanation],
  paused: ['warn', 'debug-pause', messages.pausedExplanation],
  cancelling: ['busy', 'sync', messages.cancelingExplanation],
  succeeded: ['ok', 'pass', messages.completedExplanation],
  cancelled: ['off', 'circle-slash', messages.canceledExplanation],
  unknown: ['unknown', 'question', messages.unknownExplanation],
};

const progressStyles: Readonly<Record<RollingStep['state'], readonly [Tone, string]>> = {
  pending: ['off', 'circle-large-outline'],
  active: ['busy', 'sync'],
  done: ['ok', 'pass'],
  skipped: ['off', 'debug-step-over'],
  cancelled: ['off', 'circle-slash'],
  unknown: ['unknown', 'question'],
};

/** Returns the state of a run. A finished run is shown as a warning if it has unreverted changes. */
export function rollingUpdateState({ state, leftovers, warnings }: RollingUpdate): StateView {
  if (state === 'succeeded' && leftovers.length + warnings.length > 0)
    return stateView(
      messages.completedWithWarnings,
      'warn',
      'warning',
      messages.completedWithWarningsExplanation(),
    );
  const [tone, icon, explanation] = runStyles[state];
  const hasUnrevertedChanges = state === 'cancelled' && leftovers.length > 0;
  return stateView(
    runStateLabels[state],
    hasUnrevertedChanges ? 'warn' : tone,
    hasUnrevertedChanges ? 'warning' : icon,
    explanation(),
  );
}

/** Returns the state of a node or step. While the run is waiting or paused, the active one shows the run's state. */
export function progressState(state: RollingStep['state'], run: RollingUpdate): StateView {
  if (state === 'active' && run.state !== 'running') return rollingUpdateState(run);
  const [tone, icon] = progressStyles[state];
  return stateView(progressLabels[state], tone, icon, '');
}

/** Returns "pve2: Reboot", or `null` if the run has ended. */
export function currentStepText({ current }: RollingUpdate): string | null {
  return current === null
    ? null
    : messages.currentStep({ node: nameText(current.node), step: stepLabels[current.step]() });
}

/** Returns "1 of 3 nodes done". */
export function progressText({ nodes }: RollingUpdate): string {
  const done = nodes.filter(({ state }) => state === 'done' || state === 'skipped').length;
  return messages.progress({ done, total: nodes.length });
}

/** Identifies a step of a run. */
export function stepKey({ node, step }: Pick<ManualStep, 'node' | 'step'>): string {
  return `${step}/${node}`;
}

/** Returns the rolling update of a cluster that has not ended, if there is one. */
export function activeRollingUpdate(
  snapshot: ChangesSnapshot | undefined,
  cluster: string,
): RollingUpdate | undefined {
  return snapshot?.rollingUpdates?.find((run) => run.cluster === cluster && run.ended_at === null);
}
