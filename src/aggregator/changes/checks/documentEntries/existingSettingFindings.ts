import { isDiskKey } from '../../../../base/deviceKeys.ts';
import type { GuestKind } from '../../../../contract/intent/guestPayload.ts';
import { fieldValue, type GuestConfigValues } from '../../../../contract/intent/options/guestOptions.ts';
import { isRootOnlyDevice } from '../../execution/guestCalls/hostDevices.ts';
import { memoryConflicts } from '../feasibility/settingConflicts.ts';
import { blocked, type CheckResult, warning } from '../findings/checkResult.ts';
import { guestSize } from '../settings/guestChanges.ts';
import { optionFindingMessages } from './optionFindingMessages.ts';
import { planFindingMessages } from './planFindingMessages.ts';

interface ConfigChange {
  readonly before: GuestConfigValues;
  readonly after: GuestConfigValues;
  /** The keys that the configuration call sets or removes. */
  readonly written: ReadonlySet<string>;
}

/**
 * Finds settings that would make Proxmox reject the new ones, or the guest's next start.
 *
 * @param owner the guest or template that has the settings, such as "VM 105"
 */
export function existingSettingFindings(kind: GuestKind, owner: string, change: ConfigChange): CheckResult[] {
  return (kind === 'qemu' ? vmFindings : containerFindings)(owner, change);
}

function containerFindings(guest: string, { before, after, written }: ConfigChange): CheckResult[] {
  const findings: CheckResult[] = [];
  // Protection does not prevent resizing, which is a separate call.
  if (before.protection === '1' && [...written].some((key) => isDiskKey('lxc', key)))
    findings.push(blocked('guest_protected', planFindingMessages.protectedVolumes({ guest }), 'disks'));
  if (written.has('features') && fieldValue('lxc', 'unprivileged', after) !== true)
    findings.push(blocked('field_not_applied', optionFindingMessages.rootOnlyNesting(), 'nesting'));
  return findings;
}

function vmFindings(guest: string, { before, after, written }: ConfigChange): CheckResult[] {
  const findings: CheckResult[] = [];
  const writes = (...keys: string[]): boolean => keys.some((key) => written.has(key));
  const balloon = Number(after.balloon ?? 0);
  if (writes('memory', 'balloon') && balloon > Number(fieldValue('qemu', 'memory_mib', after)))
    findings.push(
      blocked(
        'memory_below_balloon',
        planFindingMessages.memoryBelowBalloon({ guest, balloon }),
        writes('memory') ? 'memory_mib' : 'balloon_mib',
      ),
    );
  if (writes('memory', 'numa', 'sockets', 'hotplug')) findings.push(...memoryConflicts(after));
  const vcpus = Number(after.vcpus ?? 0);
  const total = guestSize('qemu', after).vcpus ?? 0;
  if (writes('cores', 'sockets', 'vcpus') && vcpus > total)
    findings.push(
      warning(
        'cores_below_vcpus',
        planFindingMessages.coresBelowVcpus.finding({ guest, vcpus, total }),
        'cores',
      ),
    );
  if (writes('machine') && after.machine?.includes('viommu=intel') && !after.machine.includes('q35'))
    findings.push(blocked('machine_conflict', optionFindingMessages.viommuNeedsQ35(), 'machine'));
  if (writes('machine') && after.machine?.includes('aw-bits=') && !after.machine.includes('viommu='))
    findings.push(blocked('machine_conflict', optionFindingMessages.bitsNeedViommu(), 'viommu_bits'));
  if (writes('vga') && after.vga?.includes('clipboard=') && /none|serial/.test(after.vga))
    findings.push(blocked('field_not_applied', optionFindingMessages.clipboardNeedsScreen(), 'clipboard'));
  for (const key of written)
    if (key !== 'serial0' && key in before && isRootOnlyDevice(key, before[key] ?? ''))
      findings.push(blocked('field_not_applied', optionFindingMessages.rootOnlyDevice({ key }), key));
  if (writes('serial0') && fieldValue('qemu', 'serial_socket', before) === null)
    findings.push(blocked('field_not_applied', optionFindingMessages.rootOnlySerial(), 'serial_socket'));
  return findings;
}
