import { minuteMs } from '../../../base/units.ts';
import type { Guest } from '../../../contract/model/guests/guest.ts';
import type { ClusterEntry } from '../../model/fleetRecordLookup.ts';
import { guestLabel, nameText } from '../../text/labels.ts';
import { operationButton } from '../../text/operationButtons.ts';
import type { Alarm } from '../alarm.ts';
import { alarmKind } from '../alarmKinds.ts';
import type { AlarmSource } from '../alarmSource.ts';
import { backupTargetOf } from '../rules/backupAndCertificateAlarms.ts';
import { causeMessages as messages } from './causeMessages.ts';
import { isGuestObstacle, withCheckedRemedies } from './checkRemedies.ts';
import { type StorageFault, StorageFaults } from './storageFaults.ts';

/** A lost mount takes the longest to be noticed. A cause that is reported even later began after its supposed effect. */
const detectionMs = 6 * minuteMs;

interface Context {
  readonly source: AlarmSource;
  readonly entry: ClusterEntry;
  readonly faults: StorageFaults;
  readonly startOf: (alarm: Alarm) => number;
}

/**
 * Relates the alarms of a cluster by what their subjects depend on. An alarm gets `explainedBy` only if one cause covers
 * all of its guests. Its first remedy is one that nothing known speaks against.
 *
 * @param startOf returns when an alarm started or was first observed.
 */
export function explainAlarms(
  source: AlarmSource,
  entry: ClusterEntry,
  raised: readonly Alarm[],
  startOf: (alarm: Alarm) => number,
): Alarm[] {
  const alarms = raised.map((alarm) => withServerFix(source, entry, alarm));
  const context = { source, entry, faults: new StorageFaults(source, entry, alarms), startOf };
  const obstacles = alarms.filter(isGuestObstacle);
  return alarms.map((alarm) => {
    const checked = withCheckedRemedies(source, entry, alarm, context.faults, obstacles);
    const cause = findCause(context, alarm, alarms);
    return cause === undefined || startOf(cause) > startOf(alarm) + detectionMs
      ? checked
      : { ...checked, explainedBy: cause.id };
  });
}

/** Returns the guest that serves the storage of an alarm about its unavailability. */
function serverOf(source: AlarmSource, entry: ClusterEntry, { kind, recordId }: Alarm): Guest | undefined {
  if (kind !== 'storageUnavailable') return undefined;
  const name = source.storage(recordId)?.name;
  const served = entry.record.checks?.servedStorages?.find(({ storage }) => storage === name);
  return served && source.guest(source.guestId(entry.id, served.vmid));
}

/** A guest that was shut down on purpose has no alarm of its own, so its storage's alarm offers to start it. */
function withServerFix(source: AlarmSource, entry: ClusterEntry, alarm: Alarm): Alarm {
  const server = serverOf(source, entry, alarm);
  if (server?.status !== 'stopped' || source.isOffline(entry.id, server.node)) return alarm;
  const start = {
    ...operationButton('start', [source.guestId(entry.id, server.vmid)]),
    label: messages.startServer({ guest: nameText(server.name ?? String(server.vmid)) }),
  };
  return {
    ...alarm,
    nextStep: messages.serverStopped({ guest: guestLabel(server) }),
    actions: [start, ...alarm.actions],
  };
}

function findCause(context: Context, alarm: Alarm, alarms: readonly Alarm[]): Alarm | undefined {
  const { source, entry, faults } = context;
  const server = serverOf(source, entry, alarm);
  if (server !== undefined) {
    const id = source.guestId(entry.id, server.vmid);
    return alarms.find(
      ({ kind, guests }) =>
        alarmKind(kind).hasGuestsDown === true &&
        guests.some((guest) => guest.id === id && !guest.isStatusUnknown),
    );
  }
  if (faults.all.length === 0 || hasOwnCause(alarm)) return undefined;
  const causes = new Set(
    alarm.guests.map(({ id }) => {
      const guest = source.guest(id);
      return guest && faultBehind(context, alarm, guest)?.alarm;
    }),
  );
  return causes.size === 1 ? [...causes][0] : undefined;
}

function hasOwnCause({ evidence }: Alarm): boolean {
  return (evidence?.subjects ?? []).some(
    ({ cause, namedSettings, bindMounts = [] }) =>
      cause !== null ||
      bindMounts.length > 0 ||
      namedSettings.some(({ key }) => /^(?:net|hostpci|usb|dev)\d/.test(key)),
  );
}

function faultBehind(
  { source, faults, startOf }: Context,
  alarm: Alarm,
  guest: Guest,
): StorageFault | undefined {
  const ofTarget = () => {
    const { storage, jobId } = backupTargetOf({ ...alarm, sinceMs: 0 }) ?? {};
    const job = source.cluster(alarm.clusterId ?? '')?.backups?.jobs?.find(({ id }) => id === jobId);
    return faults.ofStorage(storage ?? job?.storage, guest.node);
  };
  const ifUnreadable = (fault: StorageFault | undefined) => (fault?.isFull === false ? fault : undefined);
  switch (alarm.kind) {
    case 'guestHalted':
      return guest.status === 'io-error' ? faults.ofGuest(guest) : undefined;
    case 'guestStopped':
    case 'resourceError':
      // A full storage pauses a VM, but does not stop it.
      return guest.kind === 'qemu' ? ifUnreadable(faults.ofGuest(guest)) : faults.ofGuest(guest);
    case 'guestUnresponsive':
      return ifUnreadable(faults.ofGuest(guest));
    case 'backupFailed': {
      // A backup has many other ways to fail, so the guest's own storage must have failed first.
      const own = ifUnreadable(faults.ofGuest(guest));
      return ofTarget() ?? (own && startOf(own.alarm) <= startOf(alarm) ? own : undefined);
    }
    case 'backupMissing':
      return ifUnreadable(ofTarget());
    case 'replicationFailed':
      return faults.ofGuest(guest, source.node(alarm.recordId)?.name) ?? faults.ofGuest(guest);
    default:
      return undefined;
  }
}
