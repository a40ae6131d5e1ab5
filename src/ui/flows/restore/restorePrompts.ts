import { formatIntentError } from '../../changes/intentErrors.ts';
import type { PickOptions } from '../../host/prompts.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import type { PickRow } from '../../restore/backupItems.ts';
import { restoreViewMessages as messages } from '../../restore/restoreViewMessages.ts';
import type { FlowContext } from '../flowContext.ts';
import type { ClusterAccess } from '../operations/clusterAccess.ts';

/** The prompts of the Restore Backup command. Each resolves to `undefined` if the user cancels. */

/** Prompts for one row, and shows rows without a value as separators. */
export async function pickRow<Value>(
  context: FlowContext,
  rows: readonly PickRow<Value>[],
  options: PickOptions,
): Promise<Value | undefined> {
  const items = rows.map((row) => (row.value === null ? { ...row, isSeparator: true } : row));
  return (await context.host.pick(items, options))?.value ?? undefined;
}

/** Prompts for a VMID. */
export async function promptForVmid(context: FlowContext, prompt: string): Promise<number | undefined> {
  const text = await context.host.input({
    prompt,
    validateInput: (input) => (/^[1-9]\d{2,8}$/.test(input.trim()) ? null : messages.invalidVmid()),
  });
  return text === undefined ? undefined : Number(text);
}

/** Waits for a call to the aggregator with a progress notification. Throws {@link UserFacingError} if it fails. */
export async function callWithProgress<T>(
  context: FlowContext,
  { connection }: ClusterAccess,
  title: string,
  call: Promise<T>,
): Promise<T> {
  try {
    return await context.host.progress(title, () => call);
  } catch (error) {
    throw new UserFacingError(formatIntentError(error, connection.name));
  }
}
