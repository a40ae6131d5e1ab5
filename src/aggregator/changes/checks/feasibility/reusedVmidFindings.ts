import { type CheckResult, warning } from '../findings/checkResult.ts';
import { preflightMessages } from './preflightMessages.ts';

/** Warns if the VMID of a new guest still has backups. @param backedUp the storage of each such VMID. */
export function reusedVmidFindings(
  vmid: number,
  backedUp: ReadonlyMap<number | null, string>,
): CheckResult[] {
  const storage = backedUp.get(vmid);
  return storage === undefined
    ? []
    : [warning('vmid_has_backups', preflightMessages.vmidHasBackups.finding({ vmid, storage }), 'vmid')];
}
