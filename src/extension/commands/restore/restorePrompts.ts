import * as vscode from 'vscode';
import { formatBytes } from '../../../base/format.ts';
import type { RestorePreview } from '../../../contract/operate/restore.ts';
import { formatIntentError } from '../../../ui/changes/intentErrors.ts';
import type { PickRow } from '../../../ui/restore/backupItems.ts';
import { restoreViewMessages as messages } from '../../../ui/restore/restoreViewMessages.ts';
import { escapeIcons } from '../../../ui/text/markdown.ts';
import { promptForText, withProgressNotification } from '../../dialogs.ts';
import { showQuickPick } from '../../quickPick.ts';
import { UserFacingError } from '../commandRegistry.ts';
import type { ClusterAccess } from '../operations/clusterAccess.ts';

/** The prompts of the Restore Backup command. Each resolves to `undefined` if the user cancels. */

/** Prompts for one row, and shows rows without a value as separators. */
export async function pickRow<Value>(
  rows: readonly PickRow<Value>[],
  options: vscode.QuickPickOptions,
): Promise<Value | undefined> {
  const items = rows.map((row) =>
    row.value === null ? { ...row, kind: vscode.QuickPickItemKind.Separator } : row,
  );
  return (await showQuickPick(items, options))?.value ?? undefined;
}

/** Prompts for a VMID. */
export async function promptForVmid(prompt: string, value = ''): Promise<number | undefined> {
  const text = await promptForText({
    prompt,
    value,
    validateInput: (input) => (/^[1-9]\d{2,8}$/.test(input.trim()) ? null : messages.invalidVmid()),
  });
  return text === undefined ? undefined : Number(text);
}

/** Prompts for the storage of all disks. */
export function pickStorage({ storages }: RestorePreview): Promise<string | undefined> {
  const rows = storages.map(({ name, free_bytes: freeBytes }) => ({
    label: escapeIcons(name),
    description: freeBytes === null ? '' : messages.free({ size: formatBytes(freeBytes) }),
    value: name,
  }));
  return pickRow(rows, { placeHolder: messages.selectStorage() });
}

/** Waits for a call to the aggregator with a progress notification. Throws {@link UserFacingError} if it fails. */
export async function callWithProgress<T>(
  { connection }: ClusterAccess,
  title: string,
  call: Promise<T>,
): Promise<T> {
  try {
    return await withProgressNotification(title, () => call);
  } catch (error) {
    throw new UserFacingError(formatIntentError(error, connection.name));
  }
}
