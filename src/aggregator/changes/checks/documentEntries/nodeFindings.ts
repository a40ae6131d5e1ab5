import { reasonCodes } from '../../../../contract/intent/reasonCodes.ts';
import { freeMemoryAfter } from '../../../../ha/localResources/checkMemory.ts';
import { Reservations } from '../../../../ha/localResources/reservations.ts';
import type { PveParams } from '../../../../pve/pveClient.ts';
import type { ClusterFacts } from '../../facts/cluster/clusterFacts.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import { toPlacementNode } from '../../facts/cluster/toPlacementNode.ts';
import { blocked, type CheckResult, warning } from '../findings/checkResult.ts';
import { planFindingMessages } from './planFindingMessages.ts';
import { firstPlacementProblem, formatGib, plannedPlacementQuery } from './planPlacement.ts';

/** Plan checks for the state, CPUs and memory of a node. */

/** Checks that a node is available for a change. */
export function nodeFindings(facts: ClusterFacts, node: string, isCreation: boolean): CheckResult[] {
  const found = facts.nodes.find(({ name }) => name === node);
  if (found === undefined) {
    const names = facts.nodes.map(({ name }) => name).join(', ');
    return [blocked('node_unknown', planFindingMessages.nodeUnknown({ node, available: names }), 'node')];
  }
  if (found.online === false) {
    // Without quorum, another node would not help.
    const format =
      isCreation && facts.quorate === true
        ? planFindingMessages.targetOffline
        : planFindingMessages.nodeOffline;
    return [blocked('node_offline', format({ node }), 'node')];
  }
  if (found.online === null)
    return [blocked('node_state_unknown', planFindingMessages.nodeStateUnknown({ node }), 'node')];
  if (!isCreation)
    return found.maintenance === true
      ? [warning('node_in_maintenance', planFindingMessages.nodeInMaintenance.finding({ node }), 'node')]
      : [];
  if (found.maintenance === true)
    return [blocked('node_in_maintenance', planFindingMessages.targetInMaintenance({ node }), 'node')];
  return found.maintenance === null
    ? [warning('maintenance_unknown', planFindingMessages.maintenanceUnknown.finding({ node }), 'node')]
    : [];
}

/**
 * Warns when a VM has more vCPUs than its node has CPUs, which prevents it from starting.
 *
 * @param config the configuration after the change
 */
export function cpuFindings(facts: ClusterFacts, node: string, config: PveParams): CheckResult[] {
  const target = toPlacementNode(facts, node);
  const desired = Number(config.sockets ?? 1) * Number(config.cores ?? 1);
  const problem = firstPlacementProblem(
    plannedPlacementQuery(target, { kind: 'qemu', requirements: { vcpus: desired } }),
  );
  return problem?.level !== 'blocker'
    ? []
    : [
        warning(
          'cores_exceed_node',
          planFindingMessages.tooManyCpus.finding({ node, vcpus: desired, cpus: target.cpuCount ?? 0 }),
          'cores',
        ),
      ];
}

/**
 * Checks that new guests fit into a node's free memory, including earlier guests of the same plan. It only warns,
 * because a plan does not start guests.
 */
export class MemoryBudget {
  readonly #reserved = new Reservations();

  async add(probe: ClusterProbe, node: string, memoryMib: number): Promise<CheckResult[]> {
    if (probe.api.onlyMyGuests) return [];
    const target = toPlacementNode(await probe.facts(), node, await probe.zfsCacheBytes(node));
    const memoryBytes = memoryMib * 1_048_576;
    const query = plannedPlacementQuery(
      target,
      { kind: 'unknown', memoryBytes, requirements: {} },
      this.#reserved,
    );
    const problem = firstPlacementProblem(query);
    const freeBytes = freeMemoryAfter(query);
    this.#reserved.addMemory(node, memoryBytes);
    if (freeBytes === null)
      return [warning('memory_unknown', planFindingMessages.memoryUnknown.finding({ node }), 'memory_mib')];
    if (problem !== undefined)
      return [
        warning(
          reasonCodes.insufficientMemory,
          planFindingMessages.memoryInsufficient.finding({ node, gib: formatGib(-freeBytes) }),
          'memory_mib',
        ),
      ];
    return freeBytes < (target.maxMemoryBytes ?? 0) * 0.1
      ? [
          warning(
            reasonCodes.lowMemory,
            planFindingMessages.lowMemory.finding({ node, gib: formatGib(freeBytes) }),
            'memory_mib',
          ),
        ]
      : [];
  }
}
