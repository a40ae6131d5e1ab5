import { deepEqual } from '../../../../base/deepEqual.ts';
import { sidLabel } from '../../../../contract/guestName.ts';
import type { HaResource } from '../../../../contract/model/placement.ts';
import { failoverCodes } from '../../../../contract/operate/consequences.ts';
import type { ExplainedFinding } from '../../../../contract/operate/findingCatalog.ts';
import { wouldReplicaHelp } from '../../../../domain/prediction/plannedReplica.ts';
import { bestStart } from '../../../../ha/localResources/bestStart.ts';
import { LocalResourceChecker } from '../../../../ha/localResources/localResourceChecker.ts';
import { isIgnored } from '../../../../ha/prediction/clusterSnapshot.ts';
import { warning } from '../findings/checkResult.ts';
import { consequenceMessages as messages } from './consequenceMessages.ts';
import type { FailureScenarios } from './failureScenarios.ts';
import { isGrowing } from './guestRecords.ts';
import type { GuestTransition } from './guestTransitions.ts';
import { type ClusterEffect, toConsequence } from './proposal.ts';

/** Finds the guests that HA will not be able to restart after a change. */

/** Why HA cannot, or may not be able to, restart a guest on another node. */
interface Obstacle {
  readonly isCertain: boolean;
  readonly reason: string;
}

/** Warns about each HA guest that has an obstacle only after the change, including those that join HA. */
export function compareRecovery(
  before: FailureScenarios,
  after: FailureScenarios,
  transitions: readonly GuestTransition[],
): ClusterEffect[] {
  const changed = new Map<number | null, GuestTransition>(transitions.map((guest) => [guest.vmid, guest]));
  const previous = new Map(before.snapshot.resources.map((resource) => [resource.sid, resource]));
  const checkerBefore = new LocalResourceChecker(before.snapshot);
  const checker = new LocalResourceChecker(after.snapshot);
  const hasSameRules =
    deepEqual(before.snapshot.rules, after.snapshot.rules) &&
    deepEqual(before.snapshot.groups, after.snapshot.groups);
  return after.snapshot.resources.flatMap((resource) => {
    const { sid, vmid, name, node } = resource;
    const guest = changed.get(vmid);
    if (guest === undefined && after.outcomes.get(sid)?.outcome === before.outcomes.get(sid)?.outcome)
      return [];
    const obstacle = findObstacle(resource, after, checker);
    if (obstacle === null) return [];
    const old = previous.get(sid);
    const oldObstacle = old && findObstacle(old, before, checkerBefore);
    // A change that gives a guest another node looks like a remedy, even if the guest cannot start there.
    const isReleased =
      before.outcomes.get(sid)?.outcome === 'stuck' &&
      ['fails', 'unknown'].includes(after.outcomes.get(sid)?.outcome ?? '');
    if (oldObstacle && !isReleased && (oldObstacle.isCertain || !obstacle.isCertain)) return [];
    // The rules that leave a guest no other node applied while it was stopped too.
    const isOnlyStarted =
      old !== undefined && !isIgnored(old) && !before.outcomes.has(sid) && old.group === resource.group;
    if (isOnlyStarted && hasSameRules && after.outcomes.get(sid)?.outcome === 'stuck') return [];
    const params = { guest: sidLabel(sid, name), failed: node ?? '', reason: obstacle.reason };
    const field = old === undefined ? 'ha' : null;
    const report = (code: string, finding: ExplainedFinding, at: string | null = field) =>
      toConsequence('failover', vmid, warning(code, finding, at));
    if (!obstacle.isCertain) return report(failoverCodes.unknown, messages.mayNotFailOver.finding(params));
    const finding = messages.cannotFailOver.finding(params);
    if (checker.isBoundByDisks(sid)) {
      const target = after.outcomes.get(sid)?.to;
      const helps = vmid !== null && target != null && wouldReplicaHelp(after.snapshot, vmid, target);
      return { ...report(failoverCodes.localDisk, finding), ...(helps && { replica_target: target }) };
    }
    return old && guest && isGrowing(guest)
      ? report(failoverCodes.capacity, finding, 'cores')
      : report(failoverCodes.impossible, finding);
  });
}

function findObstacle(
  resource: HaResource,
  { snapshot, outcomes }: FailureScenarios,
  checker: LocalResourceChecker,
): Obstacle | null {
  const predicted = outcomes.get(resource.sid);
  if (isIgnored(resource) || predicted?.outcome === 'recovers') return null;
  if (predicted !== undefined && ['fails', 'stuck', 'unknown'].includes(predicted.outcome))
    return { isCertain: predicted.outcome !== 'unknown', reason: predicted.reason ?? '' };
  // What If tries no start for a stopped guest, or without quorum. The guest still needs a node that it can start on.
  const others = snapshot.nodes.flatMap(({ name }) => (name === resource.node ? [] : name));
  const best = bestStart(checker, resource.sid, others);
  return best === undefined || best.isPossible
    ? null
    : { isCertain: best.isPossible === false, reason: best.reason };
}
