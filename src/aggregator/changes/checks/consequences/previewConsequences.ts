import { guestLabel, type NamedGuest } from '../../../../contract/guestName.ts';
import { mayHaveConsequences } from '../../../../contract/operate/consequences.ts';
import { type ExplainedFinding, toGuestSubject } from '../../../../contract/operate/findingCatalog.ts';
import { HttpFailure } from '../../../../http/httpFailure.ts';
import { type HaEffect, warning } from '../findings/checkResult.ts';
import { compareAddresses } from './compareAddresses.ts';
import { compareBackups } from './compareBackups.ts';
import { compareDeletions } from './compareDeletions.ts';
import { compareHaRules } from './compareHaRules.ts';
import { compareReplacements } from './compareReplacements.ts';
import { compareReplication } from './compareReplication.ts';
import { consequenceMessages as messages } from './consequenceMessages.ts';
import { editsConfig, type GuestTransition, readTransitions } from './guestTransitions.ts';
import { previewHa } from './previewHa.ts';
import {
  type ClusterEffect,
  type Prediction,
  type PreviewContext,
  type Proposal,
  toConsequence,
} from './proposal.ts';
import { resolveNewGuests } from './resolveNewGuests.ts';

/** The one preview of what changes do to failover, backups, replication, HA rules and addresses. */

/** Compares the cluster before and after all changes together. A failed read becomes a warning. */
export async function previewConsequences(request: Proposal, context: PreviewContext): Promise<Prediction> {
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
      compareAddresses(requested, proposal.steps, probe, sources),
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
    const guests = new Map<number | null, NamedGuest & { vmid: number }>([
      ...facts.guests,
      ...ha.transitions.map((guest) => [guest.vmid, guest] as const),
    ]);
    const named = <Result extends ClusterEffect | HaEffect>(result: Result, vmid: number | null): Result => {
      const guest = guests.get(vmid);
      return guest && result.finding
        ? { ...result, finding: { ...result.finding, subject: toGuestSubject(guest) } }
        : result;
    };
    return {
      consequences: consequences.map((result) => named(result, result.vmid)),
      ha: ha.effects.map((effect) => named(effect, Number(effect.id.split(':')[1]))),
      moves: [...ha.moves],
    };
  } catch (error) {
    if (!(error instanceof HttpFailure)) throw error;
    return {
      consequences: [unknown(null, messages.clusterUnreadable.finding({ reason: error.message }))],
      ha: [],
    };
  }
}

/** Without its configuration, a cloned guest or one whose disk moves would look unaffected. */
function unreadGuests({ steps }: Proposal, transitions: readonly GuestTransition[]): ClusterEffect[] {
  const isAffected = ({ vmid, sourceConfig }: GuestTransition): boolean =>
    sourceConfig !== undefined || steps.some((step) => step.vmid === vmid && editsConfig(step));
  return transitions
    .filter((guest) => guest.after.config === null && isAffected(guest))
    .map((guest) => unknown(guest.vmid, messages.configUnreadable.finding({ guest: guestLabel(guest) })));
}

function unknown(vmid: number | null, finding: ExplainedFinding): ClusterEffect {
  return toConsequence('unknown', vmid, warning('consequences_unknown', finding));
}
