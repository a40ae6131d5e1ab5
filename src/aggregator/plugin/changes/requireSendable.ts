import { joinSentences } from '../../../base/text.ts';
import { ChangeRejectedError } from '../../changes/facts/changeRejectedError.ts';
import { branchChangeMessages } from './branchChangeMessages.ts';
import type { NetBoxVm } from './netboxVms.ts';
import type { VmIntent } from './vmParts.ts';

/** Predicts whether the NetBox plugin's apply job will send a change after the merge. */

/** The first version that sends a VM only with a VMID in its sync state and a target node in its intent. */
const firstStrictVersion = '0.0.33.post6';

/**
 * Rejects a change that the plugin would merge into NetBox and then not send.
 *
 * @param version the plugin's version. An unknown one counts as the newest.
 * @param suggested the values that the message proposes
 * @throws ChangeRejectedError
 */
export function requireSendable(
  version: string | null,
  { name: vm, state }: NetBoxVm,
  intent: VmIntent | null,
  suggested: { readonly vmid: unknown; readonly node: unknown },
): void {
  if (version !== null && version.localeCompare(firstStrictVersion, 'en', { numeric: true }) < 0) return;
  const hasVmid = state?.proxmox_vm_id != null;
  const hasNode = intent?.target_node != null;
  if (hasVmid && hasNode) return;
  throw new ChangeRejectedError(
    422,
    hasVmid ? 'node_missing' : 'vmid_missing',
    joinSentences(
      hasVmid ? null : branchChangeMessages.vmidRequiredByPlugin({ vm, vmid: String(suggested.vmid) }),
      hasNode ? null : branchChangeMessages.nodeRequiredByPlugin({ vm, node: String(suggested.node) }),
    ),
  );
}
