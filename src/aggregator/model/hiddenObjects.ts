import type { FleetRecords } from '../../contract/model/fleet.ts';
import { hiddenGuests, type MissingRight } from '../../contract/model/missingRight.ts';

/** By list of HA resources, which is made anew whenever a guest comes or goes. */
const hiddenByList = new WeakMap<FleetRecords['resources'], readonly number[]>();

function hiddenIn({ resources, guests }: FleetRecords): readonly number[] {
  const hidden = hiddenByList.get(resources) ?? hiddenGuests(resources, guests);
  hiddenByList.set(resources, hidden);
  return hidden;
}

/**
 * Rights that are missing for single objects. Proxmox reports the paths on which a credential has some privilege, but not those where
 * the role NoAccess took all of them; there the lists show what is left out.
 *
 * @param previous the picture before; a guest may have gone between two lists of one.
 */
export function rightsOnObjects(now: FleetRecords, previous: FleetRecords): MissingRight[] {
  const hidden = hiddenIn(now);
  const before = hidden.length === 0 ? [] : hiddenIn(previous);
  const vmid = hidden.find((each) => before.includes(each));
  const online = now.nodes.filter(({ status }) => status === 'online');
  const silent = online.filter(({ maxCpu, maxMemoryBytes }) => maxCpu === null && maxMemoryBytes === null);
  // Where no node has figures another reason is likelier.
  const node = silent.length < online.length ? silent[0] : undefined;
  const some = { extent: 'some' } as const;
  return [
    ...(vmid === undefined
      ? []
      : [{ part: 'guests', ...some, privilege: 'VM.Audit', path: `/vms/${vmid}` } as const]),
    ...(node === undefined
      ? []
      : [{ part: 'load', ...some, privilege: 'Sys.Audit', path: `/nodes/${node.name}` } as const]),
  ];
}
