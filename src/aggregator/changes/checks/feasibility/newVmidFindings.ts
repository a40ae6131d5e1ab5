import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import { blocked, type CheckResult } from '../findings/checkResult.ts';
import { preflightMessages } from './preflightMessages.ts';

const messages = {
  usedBefore: preflightMessages.vmidUsedBefore,
  outOfRange: preflightMessages.vmidOutOfRange,
  unknown: preflightMessages.vmidRefused,
};

/**
 * Returns a blocker unless a new guest may take a VMID. Rejects with `HttpFailure`.
 *
 * @param inUseMessage the text for a VMID that a guest has.
 */
export async function newVmidFindings(
  probe: ClusterProbe,
  vmid: number,
  inUseMessage = preflightMessages.vmidTaken({ vmid }),
): Promise<CheckResult[]> {
  const state = await probe.vmidState(vmid);
  if (state === 'available') return [];
  return [
    state === 'inUse'
      ? blocked('vmid_taken', inUseMessage, 'vmid')
      : blocked('vmid_not_allowed', messages[state]({ vmid }), 'vmid'),
  ];
}
