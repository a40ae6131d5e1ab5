import { formatAge, formatBytes } from '../../base/format.ts';
import { formatDayAndTime } from '../../base/formatTime.ts';
import type { BackupList, ListedBackup } from '../../contract/operate/restore.ts';
import { ownerVmidOf, withFormerBackups } from '../../contract/operate/restore.ts';
import { backupVerdictState } from '../../domain/states/backupStates.ts';
import { formatGuestTitle } from '../changes/planText.ts';
import { escapeIcons } from '../text/markdown.ts';
import { restoreViewMessages as messages } from './restoreViewMessages.ts';

/** Builds the list in which the user selects a backup. */

/** A row of a quick pick. `value` is `null` for a heading. */
export interface PickRow<Value> {
  readonly label: string;
  readonly description?: string;
  readonly detail?: string;
  readonly value: Value | null;
}

/** The value of an item: a backup, an error message to display, or the Show Older Backups action. */
export type BackupChoice = { readonly backup: ListedBackup } | { readonly problem: string } | 'older';

/** Returns the guest that has a VMID now, if any. */
export type GuestLookup = (
  vmid: number,
) => { readonly kind: string; readonly name: string | null } | undefined;

/** Formats the time of a backup. A backup from another year includes the year. */
export function backupTime({ taken_at: takenAtSeconds }: ListedBackup, nowMs: number): string {
  if (takenAtSeconds === null) return messages.unknownTime();
  const year = new Date(takenAtSeconds * 1000).getFullYear();
  const time = formatDayAndTime(takenAtSeconds * 1000);
  return year === new Date(nowMs).getFullYear() ? time : time.replace(/ (?=\S+$)/, ` ${year} `);
}

/** Identifies a backup. The local storages of several nodes can have the same volume ID. */
export function backupKey({ node, volume }: ListedBackup): string {
  return `${node ?? ''}/${volume}`;
}

/** Returns the backups sorted by VMID and then newest first, followed by warnings if the list is incomplete. */
export function backupRows(list: BackupList, guestOf: GuestLookup, nowMs: number): PickRow<BackupChoice>[] {
  const rows = withFormerBackups(list)
    .sort((a, b) => (ownerVmidOf(a) ?? a.vmid ?? 0) - (ownerVmidOf(b) ?? b.vmid ?? 0))
    .map((backup): PickRow<BackupChoice> => {
      const { kind, storage, node, size_bytes: sizeBytes, taken_at: takenAtSeconds, verification } = backup;
      const vmid = ownerVmidOf(backup);
      const guest = vmid === null ? undefined : guestOf(vmid);
      const exists = guest?.kind === kind;
      const problem = verification === 'failed' ? messages.corrupt() : backupVerdictState(backup)?.label;
      const description = [
        backupTime(backup, nowMs),
        takenAtSeconds === null ? null : messages.age({ age: formatAge(nowMs - takenAtSeconds * 1000) }),
        describeOwner(backup, exists, guestOf),
      ];
      const detail = [
        node === null ? storage : messages.storageOnNode({ storage, node }),
        sizeBytes === null ? null : formatBytes(sizeBytes),
        problem ?? (verification === 'ok' ? messages.verified() : null),
        backup.notes,
      ];
      return {
        label: `${problem === undefined || backup.verdict === 'unknown' ? '' : '$(error) '}${escapeIcons(formatGuestTitle(exists ? { kind, vmid, name: guest.name } : { ...backup, name: backup.owner?.name ?? null }))}`,
        description: joinParts(description),
        detail: joinParts(detail),
        value: { backup },
      };
    });
  if (list.omitted > 0)
    rows.push({
      label: messages.showOlder(),
      detail: messages.olderOmitted({ count: list.omitted }),
      value: 'older',
    });
  if (canSearchByVmid(list)) rows.push({ label: messages.searchByVmid(), value: 'older' });
  return [
    ...rows,
    ...list.problems.map(({ message }) => ({
      label: `$(warning) ${messages.incomplete()}`,
      detail: escapeIcons(message),
      value: { problem: message },
    })),
  ];
}

function describeOwner({ owner, vmid }: ListedBackup, exists: boolean, guestOf: GuestLookup): string | null {
  if (owner === undefined || vmid === null) return exists ? null : messages.deletedGuest();
  if (exists) return messages.formerVmid({ vmid });
  return guestOf(vmid) === undefined ? messages.deletedGuest() : messages.otherGuest();
}

function joinParts(parts: readonly (string | null)[]): string {
  return escapeIcons(parts.filter((part) => part !== null).join(', '));
}

/** Whether a storage could not be listed. A slow backup server may still list the backups of one guest. */
export function canSearchByVmid({ problems }: BackupList): boolean {
  return problems.some(({ code }) => code === 'storage_unreadable');
}
