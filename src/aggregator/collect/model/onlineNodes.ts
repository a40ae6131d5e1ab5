import type { FleetRecords } from '../../../contract/model/fleet.ts';

/** Returns the nodes whose guests can be read. Without node records, those are the nodes that report a guest's status. */
export function onlineNodesOf({ clusters, nodes, guests }: FleetRecords): Set<string> {
  return new Set(
    clusters[0]?.onlyMyGuests
      ? guests.flatMap(({ node, status }) => (node === null || status === 'unknown' ? [] : node))
      : nodes.flatMap(({ name, online }) => (online === true ? name : [])),
  );
}
