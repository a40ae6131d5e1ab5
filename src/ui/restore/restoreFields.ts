import { formatBytes } from '../../base/format.ts';
import { plainText } from '../../base/text.ts';
import type { ListedBackup, RestorePreview } from '../../contract/operate/restore.ts';
import { backupVerdictState } from '../../domain/states/backupStates.ts';
import { formatGuestTitle } from '../changes/planText.ts';
import { optional, parseVmid } from '../drafts/settingInputs.ts';
import { nameOptions } from '../drafts/sourceOptions.ts';
import type { FormFields } from '../forms/formFields.ts';
import { backupKey, backupTime } from './backupItems.ts';
import { restoreViewMessages as messages } from './restoreViewMessages.ts';

/** The fields of Restore Backup. */

/** An unset value is suggested by the server. */
export interface Restore {
  readonly backup: ListedBackup;
  readonly shouldOverwrite: boolean;
  readonly storage: string | undefined;
  readonly vmid?: number | undefined;
  readonly node?: string | undefined;
  readonly shouldKeepMacs?: boolean;
  readonly isDisconnected?: boolean;
  readonly shouldSkipBindMounts?: boolean;
  readonly shouldStart?: boolean;
}

export interface RestoreChoices {
  readonly backups: readonly ListedBackup[];
  /** Returns the label of the guest that a backup could overwrite, if there is one. */
  existingGuest(backup: ListedBackup): string | null;
  /** The last preview, if any. */
  readonly preview: RestorePreview | null;
  readonly nowMs: number;
}

/** Declares the fields, and returns the restore that they describe. Returns `null` if no backup is selected. */
export function restoreFields(
  fields: FormFields,
  { backups, existingGuest, preview, nowMs }: RestoreChoices,
): Restore | null {
  const key = fields.select('backup', {
    label: messages.backup(),
    width: 'full',
    options: backups.map((backup) => ({ value: backupKey(backup), label: backupLabel(backup, nowMs) })),
  });
  const backup = backups.find((candidate) => backupKey(candidate) === key);
  if (backup === undefined) return null;
  const guest = existingGuest(backup);
  const mode =
    guest &&
    fields.select('mode', {
      label: messages.mode(),
      control: 'radio',
      width: 'full',
      options: [
        { value: 'new', label: messages.newGuest(), detail: messages.newGuestDetail() },
        { value: 'overwrite', label: messages.overwrite({ guest }), detail: messages.overwriteDetail() },
      ],
    });
  fields.section(messages.target());
  if (mode === 'overwrite') return { backup, shouldOverwrite: true, storage: storageField(fields, preview) };
  const vmid = fields.text('vmid', {
    label: messages.vmid(),
    placeholder: preview?.vmid.toString(),
    parse: optional(parseVmid),
  });
  const nodes = backup.node === null ? (preview?.nodes ?? []) : [backup.node];
  const node = fields.select('node', {
    label: messages.node(),
    options: nodes.length === 0 ? [{ value: '', label: messages.suggested() }] : nameOptions(nodes),
    initial: nodes.find((name) => name === preview?.node),
  });
  const storage = storageField(fields, preview);
  fields.section(messages.options());
  return {
    backup,
    vmid,
    storage,
    shouldOverwrite: false,
    node: backup.node ?? ((fields.chosen('node') && node) || undefined),
    shouldKeepMacs: fields.checkbox('keepMacs', {
      label: messages.keepMacs(),
      hint: messages.keepMacsHint(),
      initial:
        guest === null &&
        backup.owner?.vmid == null &&
        ((vmid ?? preview?.vmid ?? backup.vmid) === backup.vmid || preview?.replaces_original === true),
    }),
    isDisconnected: fields.checkbox('disconnect', {
      label: messages.disconnect(),
      hint: messages.disconnectHint(),
    }),
    shouldSkipBindMounts:
      backup.kind === 'lxc' &&
      fields.checkbox('skipBindMounts', {
        label: messages.skipBindMounts(),
        hint: messages.skipBindMountsHint(),
      }),
    shouldStart: fields.checkbox('start', { label: messages.start() }),
  };
}

function storageField(fields: FormFields, preview: RestorePreview | null): string | undefined {
  const options = (preview?.storages ?? []).map(({ name, free_bytes: freeBytes }) => ({
    value: name,
    label: plainText(
      freeBytes === null ? name : `${name} (${messages.free({ size: formatBytes(freeBytes) })})`,
      100,
    ),
  }));
  const storage = fields.select('storage', {
    label: messages.storage(),
    options: [{ value: '', label: messages.originalStorages() }, ...options],
    initial: options.find(({ value }) => value === preview?.storage)?.value,
    hint:
      preview?.storages.length === 0 ? messages.noStorage({ node: plainText(preview.node, 60) }) : undefined,
  });
  return (fields.chosen('storage') && storage) || undefined;
}

function backupLabel(backup: ListedBackup, nowMs: number): string {
  const { storage, node, size_bytes: sizeBytes, verification, notes } = backup;
  const problem = verification === 'failed' ? messages.corrupt() : backupVerdictState(backup)?.label;
  const parts = [
    backupTime(backup, nowMs),
    backup.owner ? formatGuestTitle({ ...backup, name: backup.owner.name }) : null,
    node === null ? storage : messages.storageOnNode({ storage, node }),
    sizeBytes === null ? null : formatBytes(sizeBytes),
    problem ?? (verification === 'ok' ? messages.verified() : null),
    notes,
  ];
  return plainText(parts.filter((part) => part !== null).join(', '), 160);
}
