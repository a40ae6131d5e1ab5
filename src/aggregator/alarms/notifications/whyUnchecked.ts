import type { FleetAlarm } from '../../../contract/model/alarms/fleetAlarm.ts';
import { parseIntendedMark } from '../../../contract/model/alarms/intendedAdvisory.ts';
import { storageOfAlarm } from '../../../domain/alarms/alarmIds.ts';
import { propertiesOf } from '../../../domain/alarms/alarmKinds.ts';
import type { BackupReader } from '../../collect/backups/backupReader.ts';
import type { IncidentEvent } from '../../store/records/incident.ts';

/** Returns why an alarm has ended although its problem may remain, or `undefined` if its subject is still checked. */
export function whyUnchecked(
  { id, kind, guests, advisory }: FleetAlarm,
  { records, profiles }: Pick<BackupReader, 'records' | 'profiles'>,
): IncidentEvent['uncheckedBecause'] {
  const vmids = new Set(guests.map(({ vmid }) => vmid));
  const listed = records.guests.filter(({ vmid }) => vmids.has(vmid));
  if (advisory !== undefined) {
    const covers = (mark: string): boolean =>
      mark === kind || (mark === 'noBackup' && propertiesOf(kind).area === 'backups');
    const isMarked =
      listed.some(({ intended }) => intended?.some(covers)) ||
      records.clusters[0]?.intentionallyOff?.some((mark) => {
        const intended = parseIntendedMark(mark);
        return intended?.kind === kind && intended.vmid === null;
      });
    return isMarked ? 'intended' : undefined;
  }
  if (kind === 'storageUnavailable') {
    const { name, node } = storageOfAlarm(id);
    const isListed = records.storages.some(
      (storage) => storage.name === name && (node ?? storage.node) === storage.node,
    );
    return isListed ? undefined : 'removed';
  }
  const hasStoppedGuest =
    kind === 'guestCannotStart' &&
    listed.some(
      ({ vmid, status, haManaged }) =>
        status === 'stopped' && haManaged !== 'managed' && profiles.get(vmid)?.startsOnBoot === false,
    );
  return hasStoppedGuest ? 'stopped' : undefined;
}
