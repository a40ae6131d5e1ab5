import { deepEqual } from '../../../base/deepEqual.ts';
import type { FleetRecords } from '../../../contract/model/fleet.ts';
import { needsBackup } from '../../../contract/model/guests/testCopy.ts';

/** Compares the fields of the records that the evaluation of backups reads. */
export function haveSameInputs(before: FleetRecords, after: FleetRecords): boolean {
  if (before === after) return true;
  const settings = ({ clusters: [cluster], nodes, storages }: FleetRecords): unknown => [
    storages
      .flatMap(({ id, content, nodes: own, unresponsiveNodes }) =>
        content.includes('backup') ? `${id} ${own.toSorted()} ${unresponsiveNodes.toSorted()}` : [],
      )
      .sort(),
    cluster?.sections.resources.readAtMs == null,
    cluster?.missingPrivileges,
    cluster?.unlisted?.vmids,
    cluster?.checks?.disabledStorages,
    cluster?.thresholds.backupAgeHours,
    cluster?.missingReadPrivileges,
    // Proxmox lists the nodes in random order.
    nodes.flatMap(({ name, online }) => (online === true ? [name] : [])).sort(),
  ];
  return (
    deepEqual(settings(before), settings(after)) &&
    before.guests.length === after.guests.length &&
    before.guests.every((guest, position) => {
      const other = after.guests[position];
      return (
        guest === other ||
        (guest.vmid === other?.vmid &&
          guest.node === other.node &&
          guest.kind === other.kind &&
          guest.name === other.name &&
          guest.template === other.template &&
          guest.pool === other.pool &&
          needsBackup(guest) === needsBackup(other) &&
          guest.isCopyInUse === other.isCopyInUse &&
          guest.tags === other.tags)
      );
    })
  );
}
