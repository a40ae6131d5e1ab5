import type { RequestAction } from '../../../../contract/intent/deletionRequest.ts';
import type { Need } from '../../preflight/rightsFindings.ts';
import { destroyGuest } from './destroyGuest.ts';
import type { GuardedAction } from './guardedAction.ts';
import { rollBackGuest } from './rollBackGuest.ts';

/** Everything that needs a second person. */
export const guardedActions: Readonly<Record<RequestAction, GuardedAction>> = {
  destroy: destroyGuest,
  rollback: rollBackGuest,
};

/** What the token of a cluster needs for it. */
export function needOf({ privileges, done }: GuardedAction, vmid: number): Need {
  return { privileges, paths: [`/vms/${vmid}`], what: `guest ${vmid} to be ${done}` };
}

/** The action of a request. */
export function actionOf({ action }: { readonly action: RequestAction }): GuardedAction {
  return guardedActions[action];
}
