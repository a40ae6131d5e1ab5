import type { OperationCommand } from '../../ui/operations/availability.ts';
import type { Services } from '../services.ts';
import { knownRecordId } from './knownRecord.ts';

/** Determines which guests a command applies to, from its arguments or by prompting the user. */

/** Returns the ID of the guest that a guest row or an HA resource row represents. */
export function guestIdFor({ model }: Services, argument: unknown): string | undefined {
  const id = knownRecordId(model, argument);
  if (id === null) return undefined;
  if (model.guest(id) !== undefined) return id;
  const guest = model.guestOf(id);
  const clusterId = model.clusterIdOf(id);
  return guest === undefined || clusterId === undefined ? undefined : model.guestId(clusterId, guest.vmid);
}

/**
 * Returns the guests that a command was invoked on. If there are none, prompts for one, limited to the node that the
 * command was invoked on, if any.
 */
export async function chooseGuests(
  services: Services,
  [argument, selection]: readonly [unknown, unknown],
  queryPrefix: string,
  placeholder: string,
  operation: OperationCommand,
): Promise<string[]> {
  const { model } = services;
  const commandTargets = (Array.isArray(selection) ? selection : [argument]).flatMap((item) => {
    const row = knownRecordId(model, item) ?? '';
    return guestIdFor(services, item) ?? (model.resource(row) === undefined ? [] : row);
  });
  if (commandTargets.length > 0) return commandTargets;
  const node = model.node(knownRecordId(model, argument) ?? '');
  const query = node === undefined ? queryPrefix : `${queryPrefix} node:"${node.name}"`;
  const picked = await pickGuest(services, query, placeholder, operation);
  return picked === undefined ? [] : [picked];
}

/** Prompts the user to search for a guest. Returns `undefined` if the user cancels. */
export async function pickGuest(
  services: Services,
  queryPrefix: string,
  placeholder: string,
  operation?: OperationCommand,
): Promise<string | undefined> {
  const { pickBySearch } = await import('./searchPick.ts');
  const hit = await pickBySearch(services.model, queryPrefix, placeholder, operation);
  return hit?.target.kind === 'guest' ? hit.target.guestId : undefined;
}
