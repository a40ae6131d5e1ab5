import { isDiskKey, isNicKey } from '../../../../base/deviceKeys.ts';
import { parsePropertyString } from '../../../../base/propertyString.ts';
import type { GuestKind } from '../../../../contract/intent/guestPayload.ts';
import { type GuestConfigValues, optionsOfKey } from '../../../../contract/intent/options/guestOptions.ts';

/** Finds the settings of a guest that the option table does not cover. */

/** Proxmox maintains these itself. */
const internalKey = /^(?:lock|meta|parent|smbios1|vmgenid|vmstate|snaptime|arch|running.*|unused\d+)$/;

/** Returns keys such as `hostpci0` and parts such as `cpu.flags`. Disks and network devices are not included. */
export function otherSettings(kind: GuestKind, config: GuestConfigValues): string[] {
  return Object.entries(config).flatMap(([key, value]) => {
    if (internalKey.test(key) || isNicKey(key) || isDiskKey(kind, key)) return [];
    const parts = optionsOfKey(kind, key).map(({ part }) => part);
    if (parts.length === 0) return key;
    if (parts.includes(undefined)) return [];
    return [...parsePropertyString(value).pairs.keys()].flatMap((part) =>
      parts.includes(part) ? [] : `${key}.${part}`,
    );
  });
}
