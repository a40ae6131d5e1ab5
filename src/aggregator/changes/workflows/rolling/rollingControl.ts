import type { RollingStepRequest } from '../../../../contract/rolling/rollingRoutes.ts';
import { ChangeRejectedError } from '../../facts/changeRejectedError.ts';
import type { IntentActor } from '../../facts/intentActor.ts';
import { requirePermission } from '../approvals/requestGuards.ts';
import { pauseRun } from './advanceRun.ts';
import { previewMessages as messages, rollingMessages } from './rollingMessages.ts';
import { currentStep, isSkippable, type RollingRunState, type StepState } from './rollingState.ts';
import { rollingPermissions } from './stepContext.ts';

/** Applies a user's pause, resume, cancel, confirm, skip or claim request to a rolling update. */

/** What a user can do with a rolling update that has started. */
export type RollingControl =
  | { readonly action: 'pause' | 'resume' | 'cancel' }
  | ({ readonly action: 'confirm' | 'skip' } & RollingStepRequest)
  | ({ readonly action: 'claim'; readonly executorId: string } & RollingStepRequest);

/**
 * Applies a user's request to the state of a run. Stopping a run only prevents changes, so its owner and administrators
 * may always do that. Other actions require the same permissions as starting the run. Throws {@link
 * ChangeRejectedError}.
 */
export function applyControl(
  state: RollingRunState,
  control: RollingControl,
  { uuid, actor, nowMs }: { readonly uuid: string; readonly actor: IntentActor; readonly nowMs: number },
): void {
  const { action } = control;
  if (action !== 'pause' && action !== 'cancel')
    for (const permission of rollingPermissions) requirePermission(actor, permission);
  else if (actor.actor !== state.actor && !actor.has('admin')) requirePermission(actor, 'operate_nodes');
  if (state.result !== null || (state.isCancelRequested && action !== 'cancel'))
    throw new ChangeRejectedError(409, 'run_ended', messages.runEnded({ uuid }));
  if (action === 'cancel') state.isCancelRequested = true;
  else if (action === 'pause')
    pauseRun(state, rollingMessages.pausedByUser.message({ actor: actor.actor }), nowMs);
  else if (action === 'claim') claimStep(state, control);
  else if ('step' in control) {
    requireStep(state, control);
    state.request = { action: control.action, actor: actor.actor };
    if (action === 'skip') resume(state, actor);
  } else {
    state.accepted.push(...(state.pause?.accepts ?? []));
    resume(state, actor);
  }
}

/** Resumes a paused run. It continues under the key of the user who resumes it. */
function resume(state: RollingRunState, { keyId, actor }: IntentActor): void {
  if (state.pause === null) return;
  Object.assign(state, { key: { id: keyId, actor }, pause: null, retries: 0, leftovers: [] });
  const current = currentStep(state);
  if (current !== null) current.step.executorId = undefined;
}

function claimStep(state: RollingRunState, control: Extract<RollingControl, { action: 'claim' }>): void {
  const { node, step, executorId } = control;
  const current = requireStep(state, control);
  if (state.wait?.manual == null || state.request !== null)
    throw new ChangeRejectedError(409, 'step_changed', messages.stepChanged({ node, step }));
  if ((current.executorId ?? executorId) !== executorId)
    throw new ChangeRejectedError(409, 'step_claimed', messages.stepClaimed({ node, step }));
  current.executorId = executorId;
}

function requireStep(
  state: RollingRunState,
  { action, node, step }: Extract<RollingControl, RollingStepRequest>,
): StepState {
  const current = currentStep(state);
  const isCurrent =
    current?.node.name === node && current.step.kind === step && current.step.state === 'active';
  if (!isCurrent || (action === 'confirm' && !current.step.isManual && state.wait?.manual == null))
    throw new ChangeRejectedError(409, 'step_changed', messages.stepChanged({ node, step }));
  if (action === 'skip' && !isSkippable(current.step))
    throw new ChangeRejectedError(409, 'step_not_skippable', messages.cannotSkip({ step }));
  return current.step;
}
