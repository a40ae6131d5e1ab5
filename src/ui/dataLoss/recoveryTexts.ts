import { formatBytes } from '../../base/format.ts';
import { formatDayAndTime } from '../../base/formatTime.ts';
import type { DataLoss, GuestLoss } from '../../contract/model/storage/dataLoss.ts';
import { placeLabel } from '../../domain/backups/backupHealth.ts';
import { sourceLabel } from '../../domain/backups/lossStates.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { recoveryMessages as messages } from './recoveryMessages.ts';

/** Describes what the recovery of lost guests needs. The page and its exports share these texts. */

/** A guest that stopped this shortly before the loss was probably shut down with its node. */
const maxShutdownMs = 3_600_000;

/** Returns the guests that lose data, in the order in which Proxmox starts them. */
export function guestsToRecover({ guests }: DataLoss): GuestLoss[] {
  const orderOf = ({ profile }: GuestLoss): number => profile?.startOrder ?? Number.MAX_SAFE_INTEGER;
  return guests
    .filter(({ outcome }) => outcome !== 'protected' && outcome !== 'unprotected')
    .sort((a, b) => orderOf(a) - orderOf(b) || a.vmid - b.vmid);
}

/** Returns the total size of a guest's disks, or `null` if they are not known. */
export function diskBytesOf({ profile }: GuestLoss): number | null {
  return profile?.disks.reduce((sum, { sizeBytes }) => sum + (sizeBytes ?? 0), 0) ?? null;
}

/** Says how much room the guests need that can be recovered. */
export function describeRoom(prediction: DataLoss): string {
  const shutdownSinceMs = (prediction.lastKnownAtMs ?? prediction.serverTimeMs) - maxShutdownMs;
  const recoverable = guestsToRecover(prediction).filter(({ outcome }) => outcome !== 'lost');
  if (recoverable.some(({ profile, setup }) => profile === undefined || setup?.memoryBytes == null))
    return messages.roomUnknown();
  const running = recoverable.filter(
    ({ setup, profile }) =>
      setup?.wasRunning !== false || profile?.startsOnBoot || (setup.stoppedAtMs ?? 0) > shutdownSinceMs,
  );
  return messages.room({
    disks: formatBytes(recoverable.reduce((sum, guest) => sum + (diskBytesOf(guest) ?? 0), 0)),
    memory: formatBytes(running.reduce((sum, { setup }) => sum + (setup?.memoryBytes ?? 0), 0)),
  });
}

function backupLines(guest: GuestLoss): string[] {
  const noSource = guest.outcome === 'unknown' ? commonMessages.unknown() : commonMessages.none();
  const { source, newerSource } = guest;
  const lines = [sourceLabel(guest) ?? noSource];
  if (source?.backup != null) lines.push(source.backup);
  if (newerSource?.backup != null)
    lines.push(messages.newerBackup({ backup: newerSource.backup, place: placeLabel(newerSource) }));
  return lines;
}

/** Lists a guest's disks with their sizes and storages. */
export function diskLines({ profile }: GuestLoss): string[] {
  return (profile?.disks ?? []).map(({ key, storage, volume, sizeBytes }) =>
    sizeBytes
      ? messages.disk({ key, size: formatBytes(sizeBytes), storage: storage ?? volume })
      : messages.diskWithoutSize({ key, storage: storage ?? volume }),
  );
}

function sizeLines(guest: GuestLoss): string[] {
  const { cpuCount = null, memoryBytes = null } = guest.setup ?? {};
  if (cpuCount === null || memoryBytes === null) return [commonMessages.unknown(), ...diskLines(guest)];
  return [messages.cpuAndMemory({ count: cpuCount, memory: formatBytes(memoryBytes) }), ...diskLines(guest)];
}

/** Lists a guest's network devices with their bridges, VLANs and addresses. */
export function networkLines({ profile }: GuestLoss): string[] {
  if (profile === undefined) return [commonMessages.unknown()];
  return profile.networks.map(({ key, bridge, vlan, mac, addresses }) => {
    const details = [bridge, vlan === null ? null : messages.vlan({ vlan }), ...addresses, mac];
    return `${key}: ${details.filter((detail) => detail !== null).join(', ')}`;
  });
}

function settingLines({ profile, setup }: GuestLoss): string[] {
  if (setup === undefined) return [commonMessages.unknown()];
  const lines: string[] = [];
  if (setup.stoppedAtMs !== null)
    lines.push(messages.ranUntil({ time: formatDayAndTime(setup.stoppedAtMs) }));
  else if (setup.wasRunning !== null)
    lines.push(setup.wasRunning ? messages.wasRunning() : messages.wasStopped());
  if (profile?.startsOnBoot === true) lines.push(messages.startsOnBoot());
  if (profile?.startup != null) lines.push(messages.startup({ startup: profile.startup }));
  if (setup.pool !== null) lines.push(messages.pool({ pool: setup.pool }));
  if (setup.isHaManaged !== false)
    lines.push(messages.ha({ state: setup.haState ?? commonMessages.unknown() }));
  if (setup.haOptions !== null) lines.push(setup.haOptions);
  if (setup.haGroup !== null) lines.push(messages.haGroup({ group: setup.haGroup }));
  return [...lines, ...setup.haRules.map((rule) => messages.haRule({ rule }))];
}

/** The headings and cells of the recovery list, apart from the guest and its outcome. */
export const recoveryColumns: readonly (readonly [() => string, (guest: GuestLoss) => string[]])[] = [
  [messages.backup, backupLines],
  [messages.size, sizeLines],
  [messages.networks, networkLines],
  [messages.settings, settingLines],
];
