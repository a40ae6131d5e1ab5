import type { Guest } from '../../contract/model/guests/guest.ts';
import type { HaGroup, HaResource, HaRule, PrioritizedNode } from '../../contract/model/placement.ts';
import type { HaGroupOptions } from '../../contract/operate/haOperations.ts';
import type { HaRuleOptions } from '../../contract/operate/haSchemas.ts';
import { sidOf } from '../prediction/guestIds.ts';

/** Builds the records that Proxmox would report after a change to the HA configuration. */

/** Returns the record of a rule with these options. */
export function proposedRule(cluster: string, name: string, options: HaRuleOptions): HaRule {
  const isNodeAffinity = options.type === 'node-affinity';
  return {
    id: `rule:${cluster}/${name}`,
    cluster,
    name,
    kind: isNodeAffinity ? 'nodeAffinity' : 'resourceAffinity',
    rawType: options.type,
    affinity: isNodeAffinity ? 'positive' : options.affinity,
    nodes: isNodeAffinity ? toRecordNodes(options.nodes) : [],
    resources: [...options.resources],
    strict: isNodeAffinity ? options.strict === true : null,
    disabled: options.disabled === true,
    comment: options.comment || null,
    order: null,
    errors: {},
    fromGroup: null,
    digest: null,
  };
}

/** Returns the record of a group with these options. */
export function proposedGroup(cluster: string, name: string, options: HaGroupOptions): HaGroup {
  return {
    id: `group:${cluster}/${name}`,
    cluster,
    name,
    nodes: toRecordNodes(options.nodes),
    restricted: options.restricted === true,
    nofailback: options.nofailback === true,
    comment: options.comment || null,
    digest: null,
  };
}

/** Returns the record of a guest that is added to HA with the default settings, in its current power state. */
export function proposedResource(
  guest: Pick<Guest, 'cluster' | 'kind' | 'vmid' | 'name' | 'node' | 'status'>,
): HaResource {
  const { vmid, name, node, cluster, status } = guest;
  const state = status === 'stopped' ? 'stopped' : 'started';
  return {
    id: `ha:${cluster}/${sidOf(guest)}`,
    cluster,
    sid: sidOf(guest),
    kind: guest.kind === 'lxc' ? 'ct' : 'vm',
    vmid,
    name,
    requestState: state,
    crmState: state,
    state,
    rawStatus: null,
    node,
    group: null,
    maxRestart: 1,
    maxRelocate: 1,
    failback: true,
    comment: null,
    target: null,
    maintenanceNode: null,
    configured: true,
    stateSinceMs: null,
  };
}

function toRecordNodes(nodes: HaGroupOptions['nodes']): PrioritizedNode[] {
  return nodes.map(({ name, priority = 0 }) => ({ name, priority }));
}
