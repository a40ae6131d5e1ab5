import { freeSpace } from '../approvals/freeSpace.ts';
import { knownRecordId } from '../commandArguments.ts';
import { pickerMessages } from '../commandMessages.ts';
import type { FlowContext } from '../flowContext.ts';
import { pickBySearch } from '../pickers.ts';

/** Frees space on the storage that the command was invoked on, or prompts for one. */
export async function chooseStorageToFree(context: FlowContext, argument: unknown): Promise<void> {
  const row = knownRecordId(context.model, argument);
  const id = row?.startsWith('storage:')
    ? row
    : (await pickBySearch(context, 'is:storage', pickerMessages.selectStorageToFree()))?.id;
  if (id !== undefined) await freeSpace(context, id);
}
