import { guestLabel, sidLabel } from '../../contract/guestName.ts';
import type { MaintenanceReadiness } from '../../contract/model/maintenance.ts';
import type { OutageCheck } from '../../contract/model/nodeOutage.ts';
import type { ResourceOutcome } from '../../contract/model/whatIf.ts';
import { reportedStopWarnings } from '../localResources/stopWarning.ts';
import type { ClusterSnapshot } from './clusterSnapshot.ts';
import type { DrainMigrations } from './drainMigrations.ts';
import { sidOf } from './guestIds.ts';
import { isMigrating } from './maintenanceState.ts';
import { hasMemoryShortage } from './memoryShortage.ts';
import { readinessMessages } from './readinessMessages.ts';
import { powerOffConcerns } from './storageOutage.ts';
import { lowMemoryWarning } from './targetLoads.ts';

type ReadinessFacts = Omit<MaintenanceReadiness, 'verdict' | 'reasons'>;

/**
 * Decides whether a node is ready for maintenance and lists the problems, most severe first. Missing data never
 * results in `ready`.
 *
 * @param isComplete whether all data that affects the decision was reported.
 */
export function evaluateReadiness(
  facts: ReadinessFacts,
  check: OutageCheck,
  { cluster, nodes, guests, resources: haResources }: ClusterSnapshot,
  isComplete: boolean,
  { risks, redirectableSids }: Pick<DrainMigrations, 'risks' | 'redirectableSids'>,
): Pick<MaintenanceReadiness, 'verdict' | 'reasons'> {
  const { node, quorum, resources, remainingGuests, targets, drain } = facts;
  const blockers: string[] = [];
  const uncertainties: string[] = [];
  const warnings: string[] = [];
  const withOutcome = (outcome: ResourceOutcome['outcome']): readonly ResourceOutcome[] =>
    resources.filter((resource) => resource.outcome === outcome);

  if (nodes.length === 1 && quorum.remainsQuorate === false)
    blockers.push(readinessMessages.standalone({ node }));
  const concerns = powerOffConcerns({ cluster }, check, facts.frozen);
  blockers.push(...concerns.blockers);
  uncertainties.push(...concerns.uncertainties);
  for (const { sid, name, reason } of withOutcome('stuck')) {
    // A drain can pick another target only before maintenance mode. After that, HA keeps retrying its own choice.
    if (redirectableSids.has(sid) && drain.state === 'inUse')
      warnings.push(
        readinessMessages.resourceNeedsDrain({ guest: sidLabel(sid, name), reason: reason ?? '' }),
      );
    else
      blockers.push(
        readinessMessages.resourceCannotMove({ guest: sidLabel(sid, name), reason: reason ?? '' }).trim(),
      );
  }
  warnings.push(...risks, ...concerns.warnings);
  const waiting = withOutcome('waits');
  if (waiting.length > 0)
    blockers.push(
      readinessMessages
        .resourcesCannotMove({ count: waiting.length, reason: waiting[0]?.reason ?? '' })
        .trim(),
    );
  else if (cluster.fencing.state === 'disarmed' || cluster.fencing.state === 'disarming')
    blockers.push(readinessMessages.disarmed());
  if (drain.state === 'failed') blockers.push(readinessMessages.offlineBeforeDrained({ node }));

  const unknown = withOutcome('unknown');
  if (unknown.length > 0)
    uncertainties.push(
      readinessMessages.outcomeUnknown({ count: unknown.length, reason: unknown[0]?.reason ?? '' }).trim(),
    );

  const residents = guests.filter((guest) => guest.node === node);
  for (const { subject, explanation: text, rank } of reportedStopWarnings(
    cluster.checks?.startObstacles,
    residents,
  )) {
    if (rank === 'loses_data') blockers.unshift(text);
    else if (remainingGuests.some(({ sid }) => sid.endsWith(`:${subject?.vmid}`))) warnings.unshift(text);
  }
  if (remainingGuests.length > 0)
    warnings.push(readinessMessages.guestsWillStop({ count: remainingGuests.length, node }));
  // A guest that is already migrating is locked by that migration.
  const migrating = new Set(haResources.filter(isMigrating).map(({ sid }) => sid));
  const toMove = new Set(withOutcome('moves').flatMap(({ sid }) => (migrating.has(sid) ? [] : [sid])));
  for (const guest of guests)
    if (guest.node === node && guest.lock !== null && toMove.has(sidOf(guest)))
      warnings.push(readinessMessages.guestLocked({ guest: guestLabel(guest), lock: guest.lock }));
  for (const target of targets) if (hasMemoryShortage(target)) warnings.push(lowMemoryWarning(target.node));
  if (quorum.remainsQuorate === true && quorum.marginAfter === 0)
    warnings.push(readinessMessages.noSpareVotes({ node }));
  if (cluster.master.node === node && cluster.master.state === 'active')
    warnings.push(readinessMessages.isMaster({ node }));

  return {
    verdict:
      blockers.length > 0
        ? 'blocked'
        : uncertainties.length > 0 || !isComplete
          ? 'unknown'
          : warnings.length > 0
            ? 'attention'
            : 'ready',
    reasons: [...blockers, ...uncertainties, ...warnings],
  };
}
