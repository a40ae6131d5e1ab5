import { type OperationCommand, pickerRejection } from '../operations/availability.ts';
import { knownRecordId } from './commandArguments.ts';
import { argumentOrCurrent, currentId, currentIds } from './commandContext.ts';
import type { Flow, FlowContext } from './flowContext.ts';
import { pickBySearch } from './pickers.ts';

/** Determines which guests a command applies to, from its arguments or by prompting the user. */

/** Returns the ID of the guest that a guest row or an HA resource row represents. */
export function guestIdFor(context: FlowContext, argument: unknown): string | undefined {
  const { model } = context;
  const id = knownRecordId(model, argument);
  if (id === null) return undefined;
  if (model.guest(id) !== undefined) return id;
  const guest = model.guestOf(id);
  const clusterId = model.clusterIdOf(id);
  return guest === undefined || clusterId === undefined ? undefined : model.guestId(clusterId, guest.vmid);
}

/**
 * Returns the guests that a command was invoked on, or that are open or selected. If there are none, prompts
 * for one, limited to the node that the command was invoked on, if any.
 */
export async function chooseGuests(
  context: FlowContext,
  [argument, selection]: readonly [unknown, unknown],
  queryPrefix: string,
  placeholder: string,
  operation?: OperationCommand,
): Promise<string[]> {
  const { model } = context;
  const rows: readonly unknown[] = Array.isArray(selection)
    ? selection
    : (context.selections.forCommand(argument) ??
      (argument === undefined ? currentGuests(context, operation) : [argument]));
  const commandTargets = rows.flatMap((item) => {
    const row = knownRecordId(model, item) ?? '';
    return guestIdFor(context, item) ?? (model.resource(row) === undefined ? [] : row);
  });
  if (commandTargets.length > 0) return commandTargets;
  const node = model.node(knownRecordId(model, argument) ?? '');
  const query = node === undefined ? queryPrefix : `${queryPrefix} node:"${node.name}"`;
  const picked = await pickGuest(context, query, placeholder, operation);
  return picked === undefined ? [] : [picked];
}

/** Prompts the user to search for a guest. Returns `undefined` if the user cancels. */
export async function pickGuest(
  context: FlowContext,
  queryPrefix: string,
  placeholder: string,
  operation?: OperationCommand,
): Promise<string | undefined> {
  const hit = await pickBySearch(context, queryPrefix, placeholder, operation);
  return hit?.target.kind === 'guest' ? hit.target.guestId : undefined;
}

/** Creates a command that runs on the guest that it was invoked on, or prompts for one. */
export function onGuest(
  placeholder: string,
  run: (context: FlowContext, guestId: string, argument: unknown, option: unknown) => Promise<unknown>,
  queryPrefix = 'is:guest',
): Flow {
  return async (context, argument, option) => {
    const id =
      guestIdFor(context, argumentOrCurrent(context, argument)) ??
      (await pickGuest(context, queryPrefix, placeholder));
    if (id !== undefined) await run(context, id, argument, option);
  };
}

/** An operation that does not apply to the only current guest, such as Start to a running one, is meant for another. */
function currentGuests(context: FlowContext, operation: OperationCommand | undefined): readonly string[] {
  const id = currentId(context);
  const rejection = id && operation ? pickerRejection(context.model, id, operation) : null;
  return rejection?.reason === 'notApplicable' ? [] : currentIds(context);
}

/** Creates a command that runs on the selected guests, or prompts for one. */
export function onGuests(
  placeholder: string,
  run: (context: FlowContext, guestIds: readonly string[]) => Promise<unknown>,
  queryPrefix = 'is:guest',
  operation?: OperationCommand,
): Flow {
  return async (context, argument, selection) => {
    const ids = await chooseGuests(context, [argument, selection], queryPrefix, placeholder, operation);
    if (ids.length > 0) await run(context, [...new Set(ids)]);
  };
}
