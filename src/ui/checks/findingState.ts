import type { StateView, Tone } from '../../contract/stateView.ts';
import { type StateLabel, stateView } from '../../domain/states/states.ts';
import type { Finding, FindingSeverity } from '../../ha/checks/finding.ts';
import { haDocumentMessages } from './haDocumentMessages.ts';

const severities: Readonly<Record<FindingSeverity, readonly [label: StateLabel, tone: Tone, icon: string]>> =
  {
    error: [haDocumentMessages.severityError, 'fail', 'error'],
    unknown: [haDocumentMessages.severityUnknown, 'unknown', 'question'],
    warning: [haDocumentMessages.severityWarning, 'warn', 'warning'],
    information: [haDocumentMessages.severityInformation, 'neutral', 'info'],
  };

/** Returns a finding's severity as a state, so that it is displayed like every other state. */
export function findingState({ severity, explanation, nextStep }: Finding): StateView {
  const [label, tone, icon] = severities[severity];
  return stateView(label, tone, icon, explanation, nextStep);
}
