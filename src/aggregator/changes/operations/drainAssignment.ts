import { joinSentences } from '../../../base/text.ts';
import type { DrainStep } from '../../../contract/operate/drain.ts';
import { freeMemoryAfter } from '../../../ha/localResources/checkMemory.ts';
import { checkPlacement, summarize } from '../../../ha/localResources/checkPlacement.ts';
import type { PlacementFinding, PlacementQuery } from '../../../ha/localResources/placementQuery.ts';
import { Reservations } from '../../../ha/localResources/reservations.ts';
import { reserveTarget } from '../../../ha/localResources/reserveTarget.ts';
import type { ClusterSnapshot } from '../../../ha/prediction/clusterSnapshot.ts';
import { isPlacementConfigMissing } from '../../../ha/prediction/missingInputs.ts';
import { simulateDrain } from '../../../ha/prediction/settle.ts';
import type { LiveHaRules } from './haConstraints.ts';
import { migrationCheckMessages as messages } from './migrationCheckMessages.ts';
import { blockersOf, findingsOf, type MigrationTarget } from './migrationTargets.ts';
import { type CheckedTarget, isRisk, isRiskOrUnknown, rankTargets } from './targetRanking.ts';

/** Decides what happens to each guest when its node is drained. */

/** What a drain does with one guest. */
export type DrainDecision = Pick<DrainStep, 'verb' | 'target' | 'reason' | 'possible_target'>;

interface Candidate extends CheckedTarget {
  readonly query: PlacementQuery;
}

/**
 * Decides what happens to each guest of a drained node, and tracks what earlier guests occupy on their targets. A guest
 * is shut down only if facts rule out every node. An estimate or a risk leaves the decision to the user.
 */
export class DrainAssignment {
  readonly #rules: LiveHaRules;
  readonly #snapshot: ClusterSnapshot | null;
  readonly #node: string;
  readonly #reserved = new Reservations();
  readonly #nodeBySid = new Map<string, string>();
  #simulation: ReturnType<typeof simulateDrain> | undefined;

  /** @param snapshot the cluster's records, for the node that HA would select. */
  constructor(rules: LiveHaRules, node: string, snapshot: ClusterSnapshot | null) {
    this.#rules = rules;
    this.#node = node;
    this.#snapshot = snapshot;
  }

  decide(sid: string, targets: readonly MigrationTarget[]): DrainDecision {
    const candidates = rankTargets(targets.map((target) => this.#check(sid, target)));
    const [best] = candidates;
    if (best === undefined) return { verb: 'shutdown', target: null, reason: messages.noOtherNode() };
    if (blockersOf(best.findings).length === 0) return this.#migrate(sid, best);
    // In maintenance mode, HA no longer moves the guest back.
    const afterMaintenance = candidates
      .map((candidate) => ({
        ...candidate,
        findings: candidate.findings.filter(({ topic }) => topic !== 'haFailback'),
      }))
      .filter(({ findings }) => blockersOf(findings).length === 0);
    const reason = explainBlockers(candidates);
    if (afterMaintenance.length > 0) return this.#delegateToHa(sid, afterMaintenance, candidates, reason);
    if (candidates.some(({ findings }) => blockersOf(findings).every(isAvoidable)))
      return { verb: 'undecided', target: null, reason };
    return candidates.some(canRelocate)
      ? { verb: 'undecided', target: null, reason: joinSentences(messages.relocateOrShutDown(), reason) }
      : { verb: 'shutdown', target: null, reason };
  }

  #check(sid: string, target: MigrationTarget): Candidate {
    const query: PlacementQuery = {
      ...target.query,
      reserved: this.#reserved,
      ha: this.#rules.constraints(sid, this.#nodeBySid),
    };
    const node = query.target.name;
    return {
      node,
      query,
      findings: findingsOf(target, query),
      freeMemoryBytes: freeMemoryAfter(query),
      hasPartner: this.#rules.together(sid).some((partner) => this.#nodeBySid.get(partner) === node),
    };
  }

  #migrate(sid: string, { node, query, findings }: Candidate): DrainDecision {
    const risks = findings.filter(isRisk);
    if (risks.length > 0)
      return { verb: 'undecided', target: null, possible_target: node, reason: summarize(risks) };
    this.#assign(sid, query);
    return { verb: 'migrate', target: node, reason: summarize(findings.filter(isRiskOrUnknown)) || null };
  }

  /** HA selects one node and never tries another, so only that node counts. */
  #delegateToHa(
    sid: string,
    possible: readonly Candidate[],
    all: readonly Candidate[],
    reason: string,
  ): DrainDecision {
    const node = this.#haTarget(sid);
    const selected = possible.find((candidate) => candidate.node === node);
    if (selected !== undefined && !selected.findings.some(isRisk)) {
      this.#assign(sid, selected.query);
      return { verb: 'maintenance', target: null, reason };
    }
    const problems = (all.find((candidate) => candidate.node === node)?.findings ?? []).filter(
      (found) => found.topic !== 'haFailback' && (found.level === 'blocker' || isRisk(found)),
    );
    return {
      verb: 'undecided',
      target: null,
      reason:
        node === null || problems.length === 0
          ? joinSentences(messages.haTargetUnknown(), reason)
          : messages.haTargetUnsafe({ node, reason: summarize(problems) }),
    };
  }

  #haTarget(sid: string): string | null {
    if (this.#snapshot === null || isPlacementConfigMissing(this.#snapshot)) return null;
    this.#simulation ??= simulateDrain(this.#snapshot, this.#node);
    return this.#simulation.round.records[sid]?.node ?? null;
  }

  #assign(sid: string, query: PlacementQuery): void {
    reserveTarget(this.#reserved, query);
    this.#nodeBySid.set(sid, query.target.name);
  }
}

/** Returns whether a blocker depends on other guests, so that it is no reason to shut this one down. */
function isAvoidable({ topic }: PlacementFinding): boolean {
  return topic === 'haPartner' || topic === 'storageSpace';
}

/** Returns whether HA could move a VM to a node by restarting it, because only its live migration is blocked. */
function canRelocate({ query, findings }: Candidate): boolean {
  const isLiveOnly = ({ topic }: PlacementFinding): boolean => ['device', 'haFailback'].includes(topic);
  return (
    query.ha != null &&
    query.guest.needs?.hostDevices?.some(({ mapping }) => mapping !== null) === true &&
    blockersOf(findings).every(isLiveOnly) &&
    blockersOf(checkPlacement({ ...query, mode: 'migrateStopped', ha: null })).length === 0
  );
}

/** Explains why no node can take a guest. A reason that applies to several nodes is stated once. */
function explainBlockers(candidates: readonly Candidate[]): string {
  const firstBlockers = candidates.flatMap(({ findings }) => blockersOf(findings).slice(0, 1));
  const isNodeState = ({ topic }: PlacementFinding): number => Number(topic === 'nodeState');
  firstBlockers.sort((a, b) => isNodeState(a) - isNodeState(b));
  return summarize([...new Map(firstBlockers.map((blocker) => [blocker.text, blocker])).values()]);
}
