import { clusterNamePattern } from '../settings/connectionSettings.ts';
import { settingMessages } from '../settings/settingMessages.ts';
import type { ConnectionDraft } from './connectionDraft.ts';
import { connectionSetupMessages as messages } from './connectionSetupMessages.ts';
import type { ProbeResult } from './probeConnection.ts';
import {
  type StepAnswer,
  type StepPosition,
  showInputStep,
  showPickStep,
  type WizardStep,
} from './wizardSteps.ts';

/** The wizard steps for a token that is limited to a pool or to some guests. */

/** Asks whether to show only the token's guests. Returns `null` if the test gives no reason to ask. */
export function askForGuestScope(
  draft: ConnectionDraft,
  probe: ProbeResult,
  position: StepPosition,
): Promise<StepAnswer<boolean>> | null {
  const cluster = draft.kind === 'proxmox' && probe.state === 'connected' ? probe.clusters[0] : undefined;
  if (cluster === undefined || !(draft.onlyMyGuests || cluster.isLimitedToGuests)) return null;
  return showPickStep(position, messages.selectScope(), [
    { label: `$(vm) ${messages.onlyMyGuests()}`, detail: messages.onlyMyGuestsDetail(), value: true },
    { label: `$(server) ${messages.wholeCluster()}`, detail: messages.wholeClusterDetail(), value: false },
  ]);
}

/** Asks for the name that documents use for the cluster, which a limited token cannot read. */
export const clusterNameStep: WizardStep<ConnectionDraft> = async (draft, position) => {
  const answer = await showInputStep(position, {
    prompt: messages.clusterNamePrompt(),
    value: draft.clusterName,
    check: (text) => (clusterNamePattern.test(text) ? null : settingMessages.invalidClusterName()),
  });
  if (typeof answer !== 'object') return answer;
  draft.clusterName = answer.value;
  draft.name = answer.value.slice(0, 60);
  return 'next';
};
