import type { GuestNic } from '../../../../pve/guestConfig.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import { blocked, type CheckResult, warning } from '../findings/checkResult.ts';
import { preflightMessages } from './preflightMessages.ts';

/**
 * Checks network devices against the VLAN support and the MTU of their bridges. Proxmox disconnects a running guest's
 * device before it notices such a problem, and the guest's next start fails.
 */
export async function nicFindings(
  probe: ClusterProbe,
  node: string,
  nics: readonly GuestNic[],
): Promise<CheckResult[]> {
  const findings: CheckResult[] = [];
  for (const { key, bridge, mtu, usesVlans } of nics) {
    if (bridge === null) continue;
    if (usesVlans && (await probe.acceptsVlans(node, bridge)) === false)
      findings.push(blocked('vlans_not_allowed', preflightMessages.vlansNotAllowed({ key, bridge }), 'nics'));
    if (mtu === null) continue;
    const max = await probe.bridgeMtu(node, bridge);
    if (max === null)
      findings.push(
        warning('mtu_unknown', preflightMessages.mtuUnknown.finding({ key, bridge, node, mtu }), 'nics'),
      );
    else if (mtu > max)
      findings.push(
        blocked('mtu_too_large', preflightMessages.mtuTooLarge({ key, mtu, bridge, node, max }), 'nics'),
      );
  }
  return findings;
}
