import type { PlanFinding } from '../../../contract/intent/plan.ts';
import type { PveParams } from '../../../pve/pveClient.ts';
import { isDiskKey } from '../guest/deviceRules.ts';
import { blocked } from '../preflight/findings.ts';

/**
 * Settings that a guest has, or takes over from its template, for which Proxmox refuses others.
 *
 * @param owner who has them, as the beginning of a sentence: `Guest 105`
 * @param params settings that it is to get
 */
export function standingFindings(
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
            `${owner} has a minimum memory of ${balloon} MiB (balloon), which Proxmox keeps below memory. Lower it in Proxmox first.`,
            'memory_mib',
          ),
        ]
      : [];
  // Disks that only grow are not among the settings: protection does not hold them.
  return config.protection === '1' && Object.keys(params).some((key) => isDiskKey(kind, key))
    ? [
        blocked(
          'guest_protected',
          `${owner} is protected, and Proxmox changes no volumes of a protected container. Turn its protection off first.`,
          'disks',
        ),
      ]
    : [];
}
