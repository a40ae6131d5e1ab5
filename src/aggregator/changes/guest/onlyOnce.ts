import type { PlanFinding } from '../../../contract/intent/plan.ts';
import { parsePropertyString } from '../../../pve/propertyString.ts';
import type { PveParams } from '../../../pve/pveClient.ts';
import { isDiskKey, isNicKey } from './deviceRules.ts';

/**
 * Cloud-init drives beyond the first. Their volume is named after the guest, so that Proxmox cannot make another.
 *
 * @param settings the configuration as it becomes
 */
function cloudInitDriveFindings(settings: PveParams): PlanFinding[] {
  const [first, second] = Object.entries(settings).flatMap(([key, value]) =>
    isDiskKey('qemu', key) && /^[^,]*cloudinit/.test(String(value).replace(/^(?:file|volume)=/, ''))
      ? [key]
      : [],
  );
  return second === undefined
    ? []
    : [
        {
          code: 'cloud_init_drive_twice',
          verdict: 'blocked',
          message: `${first} and ${second} would both be cloud-init drives, and a guest has one. Leave one of them out.`,
          field: 'disks',
        },
      ];
}

/**
 * Cards of a container that would have one name. Proxmox takes them, and then the container does not start.
 *
 * @param settings the configuration as it becomes
 */
function cardNameFindings(settings: PveParams): PlanFinding[] {
  const byName = new Map<string, string>();
  const findings: PlanFinding[] = [];
  for (const [key, value] of Object.entries(settings)) {
    const name = isNicKey(key) ? parsePropertyString(String(value)).pairs.get('name') : undefined;
    if (name === undefined) continue;
    const other = byName.get(name);
    if (other === undefined) byName.set(name, key);
    else
      findings.push({
        code: 'card_name_taken',
        verdict: 'blocked',
        message: `${key} and ${other} are both called ${name} in the container. Give one of them another name.`,
        field: 'nics',
      });
  }
  return findings;
}

/**
 * What a guest can have only once.
 *
 * @param settings the configuration as it becomes
 */
export function onceFindings(kind: 'qemu' | 'lxc', settings: PveParams): PlanFinding[] {
  return kind === 'lxc' ? cardNameFindings(settings) : cloudInitDriveFindings(settings);
}
