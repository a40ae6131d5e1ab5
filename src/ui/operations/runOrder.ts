import { declarationOf } from '../../contract/operate/guest/guestOperations.ts';
import { type GuestRowOperation, isHaOperation } from './operationChecks.ts';

/**
 * Sorts guests in the order of Proxmox's bulk actions: by ascending VMID, or descending when stopping them, because
 * guests that others depend on are usually created first.
 */
export function sortForRun<T extends { readonly vmid: number }>(
  operation: GuestRowOperation,
  guests: readonly T[],
): T[] {
  const sign = !isHaOperation(operation) && declarationOf(operation).runsInReverseOrder === true ? -1 : 1;
  return [...guests].sort((a, b) => sign * (a.vmid - b.vmid));
}
