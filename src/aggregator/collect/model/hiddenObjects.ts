import type { FleetRecords } from '../../../contract/model/fleet.ts';
import { findHiddenVmids, type MissingPrivilege } from '../../../contract/model/missingPrivilege.ts';

/** Infers missing privileges from guests and node metrics that Proxmox hides. */

/** Cached per array of HA resources, which is rebuilt whenever a guest is added or removed. */
const hiddenVmidsCache = new WeakMap<FleetRecords['resources'], readonly number[]>();

function hiddenVmids({ resources, guests }: FleetRecords): readonly number[] {
  const hidden = hiddenVmidsCache.get(resources) ?? findHiddenVmids(resources, guests);
  hiddenVmidsCache.set(resources, hidden);
  return hidden;
}

/**
 * Returns the privileges that are missing on individual objects. Proxmox lists only paths on which a credential has
 * some privilege, so a path with the NoAccess role can be detected only from what the lists omit.
 *
 * @param previous the previous records. A guest must be hidden in both, because it may have been deleted between two
 * requests.
 */
export function inferMissingPrivileges(current: FleetRecords, previous: FleetRecords): MissingPrivilege[] {
  const hidden = hiddenVmids(current);
  const before = hidden.length === 0 ? [] : hiddenVmids(previous);
  const vmid = hidden.find((candidate) => before.includes(candidate));
  const online = current.nodes.filter(({ status }) => status === 'online');
  const withoutMetrics = online.filter(
    ({ maxCpu, maxMemoryBytes }) => maxCpu === null && maxMemoryBytes === null,
  );
  // If no node has metrics, the cause is probably not a missing privilege.
  const node = withoutMetrics.length < online.length ? withoutMetrics[0] : undefined;
  const partial = { extent: 'some' } as const;
  return [
    ...(vmid === undefined
      ? []
      : [{ part: 'guests', ...partial, privilege: 'VM.Audit', path: `/vms/${vmid}` } as const]),
    ...(node === undefined
      ? []
      : [{ part: 'load', ...partial, privilege: 'Sys.Audit', path: `/nodes/${node.name}` } as const]),
  ];
}
