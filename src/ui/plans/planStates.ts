import type { IntentOp } from '../../contract/intent/diff.ts';
import type { PlanVerdict } from '../../contract/intent/plan.ts';
import { isOperationName, type OperationName, operations } from '../../contract/operate/operations.ts';
import type { ChangeLine } from '../../contract/pages/page.ts';
import type { StateView } from '../../contract/stateView.ts';
import { notReportedState, stateView } from '../../domain/states/states.ts';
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
  | { readonly kind: 'clusterChanged'; readonly description: string }
  | { readonly kind: 'documentChanged' }
  | { readonly kind: 'documentErrors' }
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
        'neutral',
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
    case 'clusterChanged':
      return stateView(planPageMessages.clusterChanged, 'warn', 'git-compare', status.description, planAgain);
    case 'documentChanged':
      return stateView(
        planPageMessages.documentChanged,
        'warn',
        'git-compare',
        planPageMessages.documentChangedExplanation(),
        planAgain,
      );
    case 'documentErrors':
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
      return stateView(
        planPageMessages.permitted,
        'neutral',
        'pass',
        planPageMessages.permittedExplanation(),
      );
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

/** The "=" marker for a guest that needs no change. */
export const noChangeSign: ChangeLine['sign'] = {
  symbol: '=',
  label: runStateMessages.noChange(),
  tone: 'off',
};

/** Returns the sign for the operation of a change: + creates, ~ changes, and − requests a deletion. */
export function operationSign(op: IntentOp | OperationName | 'unknown'): ChangeLine['sign'] {
  if (isOperationName(op)) return { symbol: '~', label: operations[op].title, tone: 'busy' };
  switch (op) {
    case 'create':
      return { symbol: '+', label: runStateMessages.create(), tone: 'ok' };
    case 'update':
      return { symbol: '~', label: runStateMessages.update(), tone: 'busy' };
    case 'delete':
      return { symbol: '−', label: planPageMessages.requestDeletion(), tone: 'fail' };
    case 'unknown':
      return { symbol: '?', label: planPageMessages.operationNotReported(), tone: 'unknown' };
  }
}
