import { joinSentences } from '../../base/text.ts';
import { sidLabel } from '../../contract/guestName.ts';
import type { ResourceOutcome } from '../../contract/model/whatIf.ts';
import { checkHaRules } from '../localResources/checkHaRules.ts';
import type { LocalResourceChecker } from '../localResources/localResourceChecker.ts';
import type { PlacementNode } from '../localResources/placementQuery.ts';
import { Reservations } from '../localResources/reservations.ts';
import type { ClusterSnapshot } from './clusterSnapshot.ts';
import { isInMaintenance } from './maintenanceState.ts';
import { predictMigration } from './predictMigration.ts';
import { readinessMessages } from './readinessMessages.ts';
import type { SimulatedRound } from './simulatedRound.ts';

/** Predicts the migrations that HA starts for a node in maintenance, including their combined use of each target. */
export class DrainMigrations {
  /** One sentence for each live migration that can crash its guest. */
  readonly risks: string[] = [];
  /** The resources that HA cannot move, but that a drain migrates to another node. */
  readonly redirectableSids = new Set<string>();
  readonly #checker: LocalResourceChecker;
  readonly #reserved = new Reservations();
  readonly #nodes: readonly PlacementNode[];

  constructor(checker: LocalResourceChecker, { nodes }: Pick<ClusterSnapshot, 'nodes'>) {
    this.#checker = checker;
    this.#nodes = nodes.map((node) => ({
      name: node.name,
      isOnline: node.online,
      isInMaintenance: isInMaintenance(node),
    }));
  }

  /**
   * Predicts the migration to the node that HA selects. HA never tries another node, so a blocked outcome lists the
   * nodes to which the user can migrate the guest manually.
   */
  predict(
    outcome: ResourceOutcome,
    to: string,
    round: SimulatedRound,
    blockedOutcome: 'stays' | 'stuck',
  ): ResourceOutcome {
    const { sid } = outcome;
    const verdict = this.#checker.move(sid, to, this.#reserved);
    for (const { topic, text } of verdict.warnings)
      if (topic === 'cpu' || topic === 'qemu')
        this.risks.push(readinessMessages.migrationRisk({ guest: sidLabel(sid, outcome.name), risk: text }));
    const predicted = predictMigration(outcome, to, verdict, blockedOutcome);
    const hasProblem = verdict.isPossible !== true || verdict.warnings.length > 0;
    return !hasProblem || blockedOutcome === 'stays'
      ? predicted
      : this.withAlternativeTargets(predicted, round, to);
  }

  /**
   * Appends a hint to the outcome that lists the other nodes to which the user can migrate the resource.
   *
   * @param selected the node that HA selects, if there is one.
   */
  withAlternativeTargets(
    resource: ResourceOutcome,
    round: SimulatedRound,
    selected?: string,
  ): ResourceOutcome {
    const { sid, outcome, reason } = resource;
    const others = round.usableNodes.filter(
      (node) => node !== selected && this.#canMigrate(sid, node, round),
    );
    if (others.length === 0) return resource;
    if (outcome === 'stuck') this.redirectableSids.add(sid);
    const hint = readinessMessages.canMigrateFirst({ nodes: others.join(', ') });
    return { ...resource, reason: joinSentences(reason, hint) };
  }

  /** Returns whether no other node meets the requirements of a guest, so that a drain shuts it down. */
  isImmovable(sid: string): boolean {
    const source = this.#checker.guestOf(sid)?.node;
    return this.#nodes.every(
      ({ name, isOnline, isInMaintenance: isNodeInMaintenance }) =>
        name === source ||
        isOnline === false ||
        isNodeInMaintenance === true ||
        this.#checker.move(sid, name).isPossible === false,
    );
  }

  /** Returns whether the user can migrate a resource without risk, along with those that HA keeps together with it. */
  #canMigrate(sid: string, node: string, round: SimulatedRound): boolean {
    const reserved = new Reservations();
    return [sid, ...(round.rules.together.get(sid) ?? [])].every((member) => {
      if (member !== sid && this.#findRunningNode(member, node) === null) return true;
      const { isPossible, warnings } = this.#checker.move(member, node, reserved);
      return isPossible === true && warnings.length === 0 && this.#isAllowedByRules(member, node, round);
    });
  }

  /**
   * Returns whether the HA rules allow a manual migration to a node. A node with a lower priority is allowed unless
   * failback would move the resource back.
   */
  #isAllowedByRules(sid: string, node: string, { rules, configs }: SimulatedRound): boolean {
    const apart = [...(rules.apart.get(sid) ?? [])].flatMap((other) => {
      const host = this.#findRunningNode(other);
      return host === null ? [] : [[other, host] as const];
    });
    const ha = {
      label: '',
      priorities: rules.nodes.get(sid) ?? null,
      hasFailback: configs[sid]?.failback ?? true,
      separatedResources: new Map(apart),
    };
    const source = this.#nodes.find(({ name }) => name === this.#checker.guestOf(sid)?.node) ?? null;
    return checkHaRules({ ha, source, target: { name: node }, nodes: this.#nodes }).length === 0;
  }

  /** Returns the node of a guest, or `null` if it is stopped or already on `excludedNode`. */
  #findRunningNode(sid: string, excludedNode?: string): string | null {
    const guest = this.#checker.guestOf(sid);
    return guest === undefined || guest.status === 'stopped' || guest.node === excludedNode
      ? null
      : guest.node;
  }
}
