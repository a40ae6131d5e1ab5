import type { WhatIf } from '../../contract/model/whatIf.ts';
import type { ActionButton } from '../../contract/pages/pageElements.ts';
import type { Tone } from '../../contract/stateView.ts';

/** A predicted problem, and the action that addresses it. */
export interface Fix {
  readonly tone: Tone;
  readonly problem: string;
  readonly button: ActionButton;
}

/** The parts of a prediction that the user can do something about. */
export interface PredictedProblems extends Pick<WhatIf, 'resources' | 'targets' | 'unmanaged' | 'ceph'> {
  readonly remainsQuorate: boolean | null;
  readonly cause: { readonly reason: string; readonly nextStep: string } | null;
}
