import type { ActionButton } from '../../contract/pageElements.ts';
import type { Tone } from '../../contract/stateView.ts';

/** A predicted problem, and the action that addresses it. */
export interface Fix {
  readonly tone: Tone;
  readonly problem: string;
  readonly button: ActionButton;
}
