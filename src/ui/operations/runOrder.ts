import { serversFirst } from '../../contract/model/storage/storageNeeds.ts';
import { declarationOf } from '../../contract/operate/guest/guestOperations.ts';
import { type GuestRowOperation, isHaOperation } from './operationChecks.ts';

/**
 * Sorts guests in the order of Proxmox's bulk actions: by ascending VMID, or descending when stopping them, because
 * guests that others depend on are usually created first. A guest that serves a storage starts before its users, and
 * stops after them.
 */
export function sortForRun<T extends { readonly vmid: number }>(
  operation: GuestRowOperation,
  guests: readonly T[],
  serversOf: (guest: T) => readonly number[] = () => [],
): T[] {
  const sorted = serversFirst(
    [...guests].sort((a, b) => a.vmid - b.vmid),
    serversOf,
  );
  return !isHaOperation(operation) && declarationOf(operation).runsInReverseOrder === true
    ? sorted.reverse()
    : sorted;
}
