import type { StateView } from '../../contract/stateView.ts';
import { intentionallyOffMessages as messages } from './stateMessages.ts';
import { stateView } from './states.ts';

/** Returns the state of a node or a storage that is off and marked as intentionally off. */
export function intentionallyOffState(explanation: string): StateView {
  return stateView(messages.label, 'off', 'circle-slash', explanation);
}

/** Whether a state was created by {@link intentionallyOffState}. */
export function isIntentionallyOffState(state: StateView | undefined): boolean {
  return state?.code === messages.label.message().code;
}
