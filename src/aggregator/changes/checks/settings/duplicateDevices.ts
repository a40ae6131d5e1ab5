import { isDiskKey, isNicKey } from '../../../../base/deviceKeys.ts';
import { parseDisk } from '../../../../base/guestDisk.ts';
import { parsePropertyString } from '../../../../base/propertyString.ts';
import { reasonCodes } from '../../../../contract/intent/reasonCodes.ts';
import type { PveParams } from '../../../../pve/pveClient.ts';
import { guestSettingMessages } from '../../execution/guestCalls/guestSettingMessages.ts';
import type { CheckResult } from '../findings/checkResult.ts';

/** Finds devices that must be unique within a guest but are not. */

/**
 * Reports a second cloud-init drive. The volume is named after the guest, so Proxmox cannot create another.
 *
 * @param settings the configuration after the change
 */
function cloudInitDriveFindings(settings: PveParams): CheckResult[] {
  const [first, second] = Object.entries(settings).flatMap(([key, value]) =>
    isDiskKey('qemu', key) && parseDisk(key, String(value)).role === 'cloudInit' ? [key] : [],
  );
  return second === undefined
    ? []
    : [
        {
          code: reasonCodes.duplicateCloudInitDrive,
          verdict: 'blocked',
          message: guestSettingMessages.duplicateCloudInitDrive({ first: first ?? '', second }),
          field: 'disks',
        },
      ];
}

/**
 * Reports container interfaces with the same name. Proxmox accepts them, but the container then fails to start.
 *
 * @param settings the configuration after the change
 */
function interfaceNameFindings(settings: PveParams): CheckResult[] {
  const byName = new Map<string, string>();
  const findings: CheckResult[] = [];
  for (const [key, value] of Object.entries(settings)) {
    const name = isNicKey(key) ? parsePropertyString(String(value)).pairs.get('name') : undefined;
    if (name === undefined) continue;
    const other = byName.get(name);
    if (other === undefined) byName.set(name, key);
    else
      findings.push({
        code: reasonCodes.interfaceNameInUse,
        verdict: 'blocked',
        message: guestSettingMessages.duplicateInterfaceName({ key, other, name }),
        field: 'nics',
      });
  }
  return findings;
}

/**
 * Returns findings for duplicates that would break the guest.
 *
 * @param settings the configuration after the change
 */
export function duplicateDeviceFindings(kind: 'qemu' | 'lxc', settings: PveParams): CheckResult[] {
  return kind === 'lxc' ? interfaceNameFindings(settings) : cloudInitDriveFindings(settings);
}
