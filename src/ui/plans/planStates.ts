import type { IntentOp } from '../../contract/intent/diff.ts';
import type { PlanVerdict } from '../../contract/intent/plan.ts';
import { isOperationName, type OperationName } from '../../contract/operate/operationNames.ts';
import type { StateView } from '../../contract/stateView.ts';
import { notReportedState, stateView } from '../../domain/states/states.ts';
import { operationLabels } from '../../domain/text/operationLabels.ts';
import { runStateMessages } from '../changes/runStateMessages.ts';
import { planPageMessages } from './planPageMessages.ts';

/** Maps the status of a plan, its verdicts and its operations to display states. */

/** The status of a document's plan. */
export type PlanStatus =
  | { readonly kind: 'none' }
  | { readonly kind: 'planning'; readonly sinceMs: number }
  | { readonly kind: 'failed'; readonly message: string }
  | { readonly kind: 'ready' }
  | { readonly kind: 'expired'; readonly sinceMs: number }
  /** The cluster has changed since the plan was created. */
  | { readonly kind: 'moved'; readonly description: string }
  | { readonly kind: 'documentChanged' }
  | { readonly kind: 'unreadable' }
  /** The plan was submitted, but the server has not accepted it yet. */
  | { readonly kind: 'sending' }
  | { readonly kind: 'applied' };

/** Returns the display state for the status of a plan. */
export function planState(status: PlanStatus): StateView {
  const planAgain = planPageMessages.planAgain();
  switch (status.kind) {
    case 'none':
      return stateView(
        planPageMessages.notPlanned,
        'off',
        'circle-large-outline',
        planPageMessages.notPlannedExplanation(),
        planPageMessages.createPlan(),
      );
    case 'planning':
      return stateView(
        planPageMessages.planning,
        'busy',
        'loading',
        planPageMessages.planningExplanation(),
        null,
        status.sinceMs,
      );
    case 'failed':
      return stateView(planPageMessages.notPlanned, 'fail', 'error', status.message, planAgain);
    case 'ready':
      return stateView(
        planPageMessages.ready,
        'calm',
        'checklist',
        planPageMessages.readyExplanation(),
        planPageMessages.applyPlan(),
      );
    case 'expired':
      return stateView(
        planPageMessages.expired,
        'warn',
        'history',
        planPageMessages.expiredExplanation(),
        planAgain,
        status.sinceMs,
      );
    case 'moved':
      return stateView(planPageMessages.clusterChanged, 'warn', 'git-compare', status.description, planAgain);
    case 'documentChanged':
      return stateView(
        planPageMessages.documentChanged,
        'warn',
        'git-compare',
        planPageMessages.documentChangedExplanation(),
        planAgain,
      );
    case 'unreadable':
      return stateView(
        planPageMessages.lastValidPlan,
        'unknown',
        'question',
        planPageMessages.lastValidPlanExplanation(),
        planPageMessages.fixError(),
      );
    case 'sending':
      return stateView(
        planPageMessages.submitting,
        'busy',
        'loading',
        planPageMessages.submittingExplanation(),
      );
    case 'applied':
      return stateView(
        planPageMessages.applied,
        'off',
        'pass',
        planPageMessages.appliedExplanation(),
        planAgain,
      );
  }
}

/** Returns the display state for the server's verdict on a change. */
export function verdictState(verdict: PlanVerdict['verdict']): StateView {
  switch (verdict) {
    case 'permitted':
      return stateView(planPageMessages.permitted, 'calm', 'pass', planPageMessages.permittedExplanation());
    case 'warning':
      return stateView(planPageMessages.warning, 'warn', 'warning', planPageMessages.warningExplanation());
    case 'blocked':
      return stateView(
        planPageMessages.blocked,
        'fail',
        'circle-slash',
        planPageMessages.blockedExplanation(),
        planPageMessages.blockedNextStep(),
      );
    case 'unknown':
      return notReportedState(planPageMessages.verdictNotReported());
  }
}

/** Returns the label and icon for the operation of a change. */
export function operationState(op: IntentOp | OperationName | 'unknown'): StateView {
  if (isOperationName(op)) {
    const { title, icon } = operationLabels[op];
    return stateView({ code: `operation.${op}`, params: {}, text: title }, 'calm', icon, `${title}.`);
  }
  switch (op) {
    case 'create':
      return stateView(runStateMessages.create, 'calm', 'diff-added', planPageMessages.createExplanation());
    case 'update':
      return stateView(
        runStateMessages.update,
        'calm',
        'diff-modified',
        planPageMessages.updateExplanation(),
      );
    case 'delete':
      return stateView(
        planPageMessages.requestDeletion,
        'calm',
        'diff-removed',
        planPageMessages.requestDeletionExplanation(),
      );
    case 'unknown':
      return notReportedState(planPageMessages.operationNotReported());
  }
}
