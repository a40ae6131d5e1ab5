import type { FleetRecords } from '../../contract/model/fleet.ts';
import type { Guest } from '../../contract/model/guests/guest.ts';
import type { ClusterNode } from '../../contract/model/node.ts';

/** Converts guests and nodes to the keys of a NetBox plan, and selects fleet records by those keys. */

/** Returns the plan key of a guest's VM, such as `vm:prod/105`. */
export function subjectOfGuest({ cluster, vmid }: Pick<Guest, 'cluster' | 'vmid'>): string {
  return `vm:${cluster}/${vmid}`;
}

/** Returns the plan key of a node's device, such as `device:prod/pve1`. */
export function subjectOfNode({ cluster, name }: Pick<ClusterNode, 'cluster' | 'name'>): string {
  return `device:${cluster}/${name}`;
}

/** Returns the records of these guests and nodes, plus the guests' nodes and their clusters. */
export function selectRecords(records: FleetRecords, subjects: ReadonlySet<string>): FleetRecords {
  const guests = records.guests.filter((guest) => subjects.has(subjectOfGuest(guest)));
  const hostKeys = new Set(guests.map(({ cluster, node }) => `device:${cluster}/${node}`));
  const nodes = records.nodes.filter((node) => {
    const subject = subjectOfNode(node);
    return subjects.has(subject) || hostKeys.has(subject);
  });
  const clusters = new Set([...guests, ...nodes].map(({ cluster }) => cluster));
  return { ...records, guests, nodes, clusters: records.clusters.filter(({ key }) => clusters.has(key)) };
}
