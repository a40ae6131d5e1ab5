import { parseDisks } from '../../../../base/guestDisk.ts';
import { parseFlag, parsePropertyString } from '../../../../base/propertyString.ts';
import { blocked, type CheckResult } from '../findings/checkResult.ts';
import { guestSize } from '../settings/guestChanges.ts';
import { hasHotplug } from '../settings/requiresStop.ts';
import { preflightMessages } from './preflightMessages.ts';

/** Finds combinations of settings that Proxmox saves, but refuses when the guest starts. */

type Settings = Readonly<Record<string, string>>;

/** Returns the conflicts that prevent a start on any node. */
export function settingConflicts(kind: 'qemu' | 'lxc', config: Settings): CheckResult[] {
  if (kind === 'lxc')
    return parseDisks(config)
      .filter(({ options }) => parseFlag(config.unprivileged) && parseFlag(options.get('quota')))
      .map(({ key }) => blocked('quota_unsupported', preflightMessages.quotaUnsupported({ key }), 'disks'));
  const total = guestSize(kind, config).vcpus ?? 1;
  const vcpus = Number(config.vcpus ?? total);
  return [
    ...memoryConflicts(config),
    ...(vcpus > total
      ? [blocked('cores_below_vcpus', preflightMessages.vcpusAboveCores({ vcpus, total }), 'cores')]
      : []),
  ];
}

/** Checks a VM's memory against its hotplug and NUMA settings. */
export function memoryConflicts(config: Settings): CheckResult[] {
  const conflict = (message: string): CheckResult[] => [blocked('memory_layout', message, 'memory_mib')];
  const size = guestSize('qemu', config).memoryBytes / 1024 ** 2;
  const isHotpluggable = hasHotplug(config, 'memory');
  if (parseFlag(config.numa) !== true)
    return isHotpluggable || config.hugepages !== undefined ? conflict(preflightMessages.numaRequired()) : [];
  if (isHotpluggable) {
    const valid = nextHotpluggableMib(size, config);
    return valid > size ? conflict(preflightMessages.memoryNotHotpluggable({ size, valid })) : [];
  }
  const total = Object.entries(config)
    .filter(([key]) => /^numa\d+$/.test(key))
    .reduce((sum, [, value]) => sum + Number(parsePropertyString(value).pairs.get('memory') ?? 0), 0);
  return total === 0 || total === size ? [] : conflict(preflightMessages.numaMemoryMismatch({ size, total }));
}

/** Hotpluggable memory consists of a fixed part and of modules, whose size doubles after every 32. */
function nextHotpluggableMib(sizeMib: number, { hugepages, sockets = '1' }: Settings): number {
  const hasGibPages = hugepages === '1024';
  let totalMib = hasGibPages ? 1024 * Number(sockets) : 1024;
  for (let slot = 0; totalMib < sizeMib; slot += 1)
    totalMib += (hasGibPages ? 1024 : 512) * 2 ** Math.floor(slot / 32);
  return totalMib;
}
