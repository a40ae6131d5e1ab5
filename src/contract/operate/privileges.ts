import type { RequiredPrivilege } from './operationDeclaration.ts';
import { type OperationName, operations } from './operations.ts';

/** The Proxmox privileges that each operation requires. */

/**
 * Returns the Proxmox privileges that an operation needs. Without a VMID or node, the path is the parent of all
 * guests or nodes. The privileges that a clone or a restore needs for the guest's disks and bridges are not included.
 */
export function requiredPrivileges(
  operation: OperationName,
  { vmid, node }: { readonly vmid: number | null; readonly node: string | null },
  options?: unknown,
): RequiredPrivilege[] {
  return operations[operation].requiredPrivileges({
    guestPath: vmid === null ? '/vms' : `/vms/${vmid}`,
    nodePath: node === null ? '/nodes' : `/nodes/${node}`,
    options: { ...(options ?? {}) },
  });
}

/** The fields of a cluster's record that say what its token lacks. */
export interface TokenPrivileges {
  readonly missingPrivileges?: readonly string[];
  readonly missingOptionalPrivileges?: readonly string[] | undefined;
}

/** Returns the requirements of an operation that the cluster's token meets on no path. */
export function findMissingPrivileges(
  operation: OperationName,
  { missingPrivileges = [], missingOptionalPrivileges = [] }: TokenPrivileges,
): RequiredPrivilege[] {
  const missing = [...missingPrivileges, ...missingOptionalPrivileges];
  if (missing.length === 0) return [];
  return requiredPrivileges(operation, { vmid: null, node: null }).filter(({ privileges }) =>
    privileges.every((privilege) => missing.includes(privilege)),
  );
}
