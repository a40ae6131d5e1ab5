import type { PlanFinding } from '../../../contract/intent/plan.ts';
import type { PveParams } from '../../../pve/pveClient.ts';
import { blocked, warning } from '../preflight/findings.ts';
import type { ClusterFacts } from '../probe/clusterFacts.ts';
import { planFindingMessages } from './planFindingMessages.ts';

/** Plan checks for the state, CPUs and memory of a node. */

/** Checks that a node is available for a change. */
export function nodeFindings(facts: ClusterFacts, node: string, isCreation: boolean): PlanFinding[] {
  const found = facts.nodes.find(({ name }) => name === node);
  if (found === undefined) {
    const names = facts.nodes.map(({ name }) => name).join(', ');
    return [blocked('node_unknown', planFindingMessages.nodeUnknown({ node, available: names }), 'node')];
  }
  if (found.online === false)
    return [blocked('node_offline', planFindingMessages.nodeOffline({ node }), 'node')];
  if (found.online === null)
    return [blocked('node_state_unknown', planFindingMessages.nodeStateUnknown({ node }), 'node')];
  if (!isCreation)
    return found.maintenance === true
      ? [warning('node_in_maintenance', planFindingMessages.nodeInMaintenance({ node }), 'node')]
      : [];
  if (found.maintenance === true)
    return [blocked('node_in_maintenance', planFindingMessages.targetInMaintenance({ node }), 'node')];
  return found.maintenance === null
    ? [warning('maintenance_unknown', planFindingMessages.maintenanceUnknown({ node }), 'node')]
    : [];
}

/**
 * Warns when a VM has more vCPUs than its node has CPUs, which prevents it from starting.
 *
 * @param config the configuration after the change
 */
export function processorFindings(facts: ClusterFacts, node: string, config: PveParams): PlanFinding[] {
  const cpus = facts.nodes.find(({ name }) => name === node)?.cpus ?? null;
  const desired = Number(config.sockets ?? 1) * Number(config.cores ?? 1);
  return cpus === null || desired <= cpus
    ? []
    : [
        warning(
          'cores_exceed_node',
          planFindingMessages.tooManyCpus({ node, vcpus: desired, cpus }),
          'cores',
        ),
      ];
}

/**
 * Checks that new guests fit into a node's free memory, including earlier guests of the same plan. It only warns,
 * because a plan does not start guests.
 */
export class MemoryBudget {
  readonly #plannedBytes = new Map<string, number>();

  add(facts: ClusterFacts, node: string, memoryMib: number): PlanFinding[] {
    const planned = (this.#plannedBytes.get(node) ?? 0) + memoryMib * 1_048_576;
    this.#plannedBytes.set(node, planned);
    const found = facts.nodes.find(({ name }) => name === node);
    if (found?.memoryBytes == null || found.memoryUsedBytes === null)
      return [warning('memory_unknown', planFindingMessages.memoryUnknown({ node }), 'memory_mib')];
    const freeBytes = found.memoryBytes - found.memoryUsedBytes - planned;
    if (freeBytes < 0)
      return [
        warning(
          'memory_short',
          planFindingMessages.memoryShort({ node, gib: formatGib(-freeBytes) }),
          'memory_mib',
        ),
      ];
    return freeBytes < found.memoryBytes * 0.1
      ? [
          warning(
            'memory_tight',
            planFindingMessages.memoryTight({ node, gib: formatGib(freeBytes) }),
            'memory_mib',
          ),
        ]
      : [];
  }
}

function formatGib(bytes: number): string {
  return (bytes / 1024 ** 3).toFixed(1);
}
