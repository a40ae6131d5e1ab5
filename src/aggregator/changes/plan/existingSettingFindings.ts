import type { PlanFinding } from '../../../contract/intent/plan.ts';
import type { PveParams } from '../../../pve/pveClient.ts';
import { isDiskKey } from '../guest/deviceRules.ts';
import { blocked } from '../preflight/findings.ts';
import { planFindingMessages } from './planFindingMessages.ts';

/**
 * Finds existing or inherited settings that would make Proxmox reject the new ones.
 *
 * @param owner the guest or template that has the settings, such as "Guest 105"
 * @param params the new settings
 */
export function existingSettingFindings(
  kind: 'qemu' | 'lxc',
  owner: string,
  config: Readonly<Record<string, string>>,
  params: PveParams,
): PlanFinding[] {
  const balloon = Number(config.balloon ?? 0);
  if (kind === 'qemu')
    return params.memory !== undefined && balloon > Number(params.memory)
      ? [
          blocked(
            'memory_below_balloon',
            planFindingMessages.memoryBelowBalloon({ guest: owner, balloon }),
            'memory_mib',
          ),
        ]
      : [];
  // Resized disks are not in `params`, and protection does not prevent resizing.
  return config.protection === '1' && Object.keys(params).some((key) => isDiskKey(kind, key))
    ? [blocked('guest_protected', planFindingMessages.protectedVolumes({ guest: owner }), 'disks')]
    : [];
}
