import { guestLabel } from '../../../contract/guestName.ts';
import {
  type Consequence,
  mayHaveConsequences,
  type Preview,
} from '../../../contract/operate/consequences.ts';
import { HttpFailure } from '../../../http/httpFailure.ts';
import { warning } from '../preflight/findings.ts';
import { compareAddresses } from './compareAddresses.ts';
import { compareBackups } from './compareBackups.ts';
import { compareDeletions } from './compareDeletions.ts';
import { compareHaRules } from './compareHaRules.ts';
import { compareReplacements } from './compareReplacements.ts';
import { compareReplication } from './compareReplication.ts';
import { consequenceMessages as messages } from './consequenceMessages.ts';
import { editsConfig, type GuestTransition, readTransitions } from './guestTransitions.ts';
import { previewHa } from './previewHa.ts';
import { type PreviewContext, type Proposal, toConsequence } from './proposal.ts';
import { resolveNewGuests } from './resolveNewGuests.ts';

/** The one preview of what changes do to failover, backups, replication, HA rules and addresses. */

/** Compares the cluster before and after all changes together. A failed read becomes a warning. */
export async function previewConsequences(request: Proposal, context: PreviewContext): Promise<Preview> {
  const deletions = await compareDeletions(request, context.probe);
  if (request.guests.length === 0 && !request.steps.some(mayHaveConsequences))
    return { consequences: deletions, ha: [] };
  const { probe, sources, nowMs } = context;
  try {
    const facts = await probe.facts();
    const proposal = await resolveNewGuests(request, probe);
    const requested = [...(await readTransitions(proposal, probe, nowMs)).values()];
    const [ha, rules, addresses] = await Promise.all([
      previewHa(proposal, requested, context),
      compareHaRules(proposal.steps, probe),
      compareAddresses(requested, probe, sources),
    ]);
    const consequences = [
      ...(await compareBackups(ha.transitions, probe, nowMs)),
      ...addresses,
      ...rules,
      ...ha.consequences,
      ...(await compareReplacements(ha.transitions, sources)),
      ...compareReplication(ha.transitions, facts.storages),
      ...unreadGuests(proposal, requested),
      ...deletions,
    ];
    return { consequences, ha: [...ha.effects], moves: [...ha.moves] };
  } catch (error) {
    if (!(error instanceof HttpFailure)) throw error;
    return { consequences: [unknown(null, messages.clusterUnreadable({ reason: error.message }))], ha: [] };
  }
}

/** Without its configuration, a cloned guest or one whose disk moves would look unaffected. */
function unreadGuests({ steps }: Proposal, transitions: readonly GuestTransition[]): Consequence[] {
  const isAffected = ({ vmid, sourceConfig }: GuestTransition): boolean =>
    sourceConfig !== undefined || steps.some((step) => step.vmid === vmid && editsConfig(step));
  return transitions
    .filter((guest) => guest.after.config === null && isAffected(guest))
    .map((guest) => unknown(guest.vmid, messages.configUnreadable({ guest: guestLabel(guest) })));
}

function unknown(vmid: number | null, text: string): Consequence {
  return toConsequence('unknown', vmid, warning('consequences_unknown', text));
}
