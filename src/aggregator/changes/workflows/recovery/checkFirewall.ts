import { parseFlag } from '../../../../base/propertyString.ts';
import { joinSentences } from '../../../../base/text.ts';
import { type ExplainedFinding, explain } from '../../../../contract/operate/findingCatalog.ts';
import { orNull } from '../../../../http/orNull.ts';
import { pveApi } from '../../../../pve/api/pveApi.ts';
import { parseNics } from '../../../../pve/guestConfig.ts';
import { warning } from '../../checks/findings/checkResult.ts';
import { checkMessages } from '../../checks/findings/findingMessages.ts';
import type { InspectedBackup } from '../../facts/cluster/inspectedBackup.ts';
import { guestRecoveryMessages as messages } from './guestRecoveryMessages.ts';
import { wasInUse } from './lostGuests.ts';
import type { GuestDraft, PlanContext } from './planContext.ts';
import { addFindings } from './planContext.ts';

/** A restore brings back a guest's firewall rules, but they apply only while the datacenter's firewall is enabled. */

/** Whether the firewall is selected on a network device of the guest in a backup. */
export function usesFirewall({ config }: InspectedBackup): boolean {
  return parseNics(config.values).some(({ options }) => parseFlag(options.get('firewall')) === true);
}

/**
 * Warns each guest that would lose its firewall, and returns the warnings for the whole plan. If the firewall is known to
 * be off, such a guest starts only if its choices ask for that.
 */
export async function checkFirewall(
  { probe, choices }: PlanContext,
  drafts: readonly GuestDraft[],
): Promise<ExplainedFinding[]> {
  const { source, target } = choices;
  const affected = drafts.filter(
    ({ guest, backup, status }) =>
      status !== 'skipped' &&
      backup !== undefined &&
      usesFirewall(backup) &&
      guest.setup?.hasClusterFirewall !== false &&
      // The other nodes of a cluster have the same firewall.
      (source !== target || guest.listed === undefined),
  );
  if (affected.length === 0) return [];
  const options = await orNull(pveApi.firewallOptions.read(probe.api));
  if (options?.isEnabled) return [messages.firewallObjects.finding({ target })];
  const state = (options === null ? messages.firewallUnreadable : messages.firewallOff)({ target });
  const known = affected.filter(({ guest }) => guest.setup?.hasClusterFirewall);
  for (const draft of known) {
    const { guest, backup, existing } = draft;
    const staysOff = options !== null && guest.choices.start !== true && !existing?.isRunning;
    if (staysOff) draft.start = false;
    const finding = staysOff
      ? explain(messages.offForFirewall.finding(), joinSentences(state, messages.offForFirewall()))
      : explain(
          messages.hadFirewall.finding(),
          joinSentences(state, messages.hadFirewall(), messages.firewallAdvice()),
        );
    addFindings(draft, warning('firewall_off', finding, 'start'));
    if (staysOff && backup !== undefined && wasInUse(guest, backup))
      draft.followUps.push(finding.explanation);
  }
  // New network devices have the option by default, so it does not show that a guest had rules.
  return known.length === affected.length
    ? []
    : [
        explain(
          checkMessages.firewallUnchecked.finding(),
          joinSentences(state, messages.mayHaveHadFirewall(), messages.firewallAdvice()),
        ),
      ];
}
