import type { PlanFinding } from '../../../contract/intent/plan.ts';
import { parsePropertyString } from '../../../pve/propertyString.ts';
import { isNicKey } from '../guest/deviceRules.ts';
import type { PreparedCall } from '../guest/preparedChange.ts';
import { blocked, warning } from '../preflight/findings.ts';
import type { ClusterProbe } from '../probe/clusterProbe.ts';

/**
 * Whether the cards as they are written fit on their bridges. Proxmox refuses a container's card with a larger MTU than its
 * bridge has; that of a virtual machine it takes, and then the machine does not start.
 */
export async function mtuFindings(
  kind: 'qemu' | 'lxc',
  calls: readonly PreparedCall[],
  node: string,
  probe: ClusterProbe,
): Promise<PlanFinding[]> {
  const findings: PlanFinding[] = [];
  for (const [key, value] of calls.flatMap(({ params }) => Object.entries(params))) {
    if (!isNicKey(key)) continue;
    const { head, pairs } = parsePropertyString(String(value));
    const bridge = pairs.get('bridge');
    const mtu = Number(pairs.get('mtu'));
    // Other models of a machine's card have no MTU, and 1 is that of the bridge.
    const isVirtio = head === 'virtio' || pairs.get('model') === 'virtio' || pairs.has('virtio');
    const isUsed = kind === 'lxc' || (isVirtio && mtu !== 1);
    if (bridge === undefined || !Number.isFinite(mtu) || !isUsed) continue;
    const most = await probe.bridgeMtu(node, bridge);
    if (most === null)
      findings.push(
        warning(
          'mtu_unknown',
          `${key}: the MTU of ${bridge} on ${node} was not reported. Proxmox takes ${mtu} only where the bridge has as much.`,
          'nics',
        ),
      );
    else if (mtu > most)
      findings.push(
        blocked(
          'mtu_too_large',
          `${key}: an MTU of ${mtu} is more than the ${most} of ${bridge} on ${node}. Give at most that, or leave mtu out.`,
          'nics',
        ),
      );
  }
  return findings;
}
