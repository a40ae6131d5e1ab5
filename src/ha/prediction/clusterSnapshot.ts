import type { Cluster } from '../../contract/model/cluster.ts';
import type { Guest } from '../../contract/model/guests/guest.ts';
import type { ClusterNode } from '../../contract/model/node.ts';
import type { HaGroup, HaResource, HaRule } from '../../contract/model/placement.ts';
import type { ClusterStorage } from '../../contract/model/storage/storage.ts';
import { type ServiceConfig, type ServiceRecord, type ServiceState, serviceStates } from '../haRecords.ts';
import type { Section } from '../rules/sections.ts';

/** The reported state of one cluster, which is the input of predictions and configuration checks. */

/** All reported data about one cluster. It is the input of every prediction. */
export interface ClusterSnapshot {
  readonly cluster: Cluster;
  readonly nodes: readonly ClusterNode[];
  readonly groups: readonly HaGroup[];
  readonly rules: readonly HaRule[];
  readonly resources: readonly HaResource[];
  readonly guests: readonly Guest[];
  /** If omitted, free space is not checked. */
  readonly storages?: readonly ClusterStorage[];
}

/** Returns the names of the nodes that are already offline. */
export function offlineNodeNames({ nodes }: ClusterSnapshot): string[] {
  return nodes.filter(({ online }) => online === false).map(({ name }) => name);
}

/** Returns the names of the nodes that are still online, but have started to shut down. */
export function shuttingDownNodeNames({ nodes }: Pick<ClusterSnapshot, 'nodes'>): string[] {
  return nodes.flatMap(({ name, online, shutdownSinceMs }) =>
    online === true && shutdownSinceMs !== null ? name : [],
  );
}

/** Converts rules and groups to configuration file sections. Rules of an unknown type are omitted. */
export function sectionsOf({ rules, groups, nodes }: ClusterSnapshot): {
  readonly rules: Section[];
  readonly groups: Section[];
} {
  const groupNames = new Set(groups.map(({ name }) => name));
  return {
    rules: rules
      // A rule that represents a group is built from the group instead.
      .filter(({ fromGroup }) => fromGroup === null || !groupNames.has(fromGroup))
      .filter(({ kind, affinity }) => kind !== 'unknown' && affinity !== 'unknown')
      .map(
        (rule): Section => ({
          type: rule.kind === 'nodeAffinity' ? 'node-affinity' : 'resource-affinity',
          id: rule.name,
          properties: {
            resources: rule.resources.join(','),
            // A rule that may be disabled is skipped, and its resources are treated as unpredictable.
            ...(rule.disabled === false ? {} : { disable: '1' }),
            ...(rule.kind === 'nodeAffinity'
              ? { nodes: nodesText(preferredNodes(rule, nodes)), strict: rule.strict === true ? '1' : '0' }
              : { affinity: rule.affinity }),
          },
        }),
      ),
    groups: groups.map(
      (group): Section => ({
        type: 'group',
        id: group.name,
        properties: {
          nodes: nodesText(group.nodes),
          restricted: group.restricted === true ? '1' : '0',
          nofailback: group.nofailback === true ? '1' : '0',
        },
      }),
    ),
  };
}

/** Returns whether Proxmox reports that HA ignores a rule. */
export function isRejected({ disabled, errors }: Pick<HaRule, 'disabled' | 'errors'>): boolean {
  return disabled !== true && Object.keys(errors).length > 0;
}

/** Returns the nodes that a rule prefers: the listed ones, or all others for a negative rule. */
export function preferredNodes(
  rule: Pick<HaRule, 'affinity' | 'nodes'>,
  nodes: readonly Pick<ClusterNode, 'name'>[],
): HaRule['nodes'] {
  if (rule.affinity !== 'negative') return rule.nodes;
  const avoided = new Set(rule.nodes.map(({ name }) => name));
  return nodes.filter(({ name }) => !avoided.has(name)).map(({ name }) => ({ name, priority: 0 }));
}

function nodesText(nodes: HaGroup['nodes']): string {
  return nodes.map(({ name, priority }) => (priority === null ? name : `${name}:${priority}`)).join(',');
}

/** Returns a resource's configuration, with Proxmox's defaults for values that were not reported. */
export function configOf(resource: HaResource, failback = resource.failback): ServiceConfig {
  return {
    type: resource.kind === 'unknown' ? '' : resource.kind,
    node: resource.node ?? '',
    state: resource.requestState === 'enabled' ? 'started' : (resource.requestState ?? ''),
    group: resource.group,
    failback: failback ?? true,
    maxRestart: resource.maxRestart ?? 1,
    maxRelocate: resource.maxRelocate ?? 1,
    lock: null,
  };
}

/**
 * Returns whether HA is configured to ignore a resource. The manager has no record of such a resource, which is
 * normal.
 */
export function isIgnored({ requestState, state }: Pick<HaResource, 'requestState' | 'state'>): boolean {
  return requestState === 'ignored' || (requestState === null && state === 'ignored');
}

/** Returns the manager's record of a resource, or `null` if its state or node was not reported. */
export function recordOf({ crmState, node, sid, target, maintenanceNode }: HaResource): ServiceRecord | null {
  if (!isServiceState(crmState) || node === null) return null;
  const record: ServiceRecord = { state: crmState, node, uid: sid };
  if ((crmState === 'migrate' || crmState === 'relocate') && target !== null) record.target = target;
  if (maintenanceNode !== null) record.maintenance_node = maintenanceNode;
  return record;
}

const knownStates: ReadonlySet<string | null> = new Set(serviceStates);

function isServiceState(state: string | null): state is ServiceState {
  return knownStates.has(state);
}
