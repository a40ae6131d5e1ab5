import type { PickOptions } from '../host/prompts.ts';
import type { OperationCommand } from '../operations/availability.ts';
import { pickerRejection } from '../operations/availability.ts';
import type { SearchHit } from '../search/search.ts';
import type { FlowContext } from './flowContext.ts';

/** Prompts for one of several names. Resolves to `undefined` if the user cancels. */
export async function pickName(
  context: FlowContext,
  names: readonly string[],
  options: PickOptions,
): Promise<string | undefined> {
  const items = names.map((label) => ({ label }));
  return (await context.host.pick(items, options))?.label;
}

/**
 * Prompts the user to search all clusters for an object.
 *
 * @param queryPrefix filters that are prepended to the user's query.
 * @param operation the operation to run. Objects that do not allow it are listed with the reason and cannot be picked.
 */
export function pickBySearch(
  context: FlowContext,
  queryPrefix: string,
  placeHolder: string,
  operation?: OperationCommand,
): Promise<SearchHit | undefined> {
  const { model } = context;
  return context.host.search({
    queryPrefix,
    placeHolder,
    rejectionFor: (id) => (operation === undefined ? null : pickerRejection(model, id, operation)),
  });
}
