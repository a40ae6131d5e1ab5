import { cdMedium } from '../../../../base/cdDrive.ts';
import { isDiskKey } from '../../../../base/deviceKeys.ts';
import type { ParsedDiff } from '../../../../contract/intent/diff.ts';
import type { GuestPayload } from '../../../../contract/intent/guestPayload.ts';
import { reasonCodes } from '../../../../contract/intent/reasonCodes.ts';
import type { PveParams } from '../../../../pve/pveClient.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import type { GuestState } from '../../facts/cluster/guestState.ts';
import { blocked, type CheckResult, note, warning } from '../findings/checkResult.ts';
import { bootOrderOf } from '../settings/bootDisk.ts';
import { desiredDisks, isoDriveKey } from '../settings/guestParams.ts';
import { planFindingMessages } from './planFindingMessages.ts';
import { fileFindings } from './storageFindings.ts';

/** Plan checks for a guest's firmware, boot order and drives. */

/** Checks the firmware, devices and image of a new guest against each other and against its node's architecture. */
export function newHardwareFindings(
  { payload }: ParsedDiff,
  params: PveParams,
  isArm: boolean,
): CheckResult[] {
  const { node } = payload;
  const findings: CheckResult[] = [];
  const volume = payload.iso ?? payload.ostemplate ?? '';
  if ((isArm ? /\/.*(?:amd64|x86|x64)/i : /\/.*(?:arm64|aarch64)/i).test(volume))
    findings.push(
      warning('other_architecture', planFindingMessages.otherArchitecture.finding({ volume, node }), 'node'),
    );
  if (!isArm) return findings;
  const settings = Object.entries(params)
    .flatMap(
      ([key, value]) =>
        /^(?:ide\d|bios=seabios|machine=.*|cpu=(?:x86|kvm|qemu).*)/.exec(`${key}=${value}`)?.[0] ?? [],
    )
    .join(', ');
  if (settings !== '')
    findings.push(blocked('not_on_arm', planFindingMessages.notOnArm({ node, settings }), 'node'));
  const key = isoDriveKey(isArm);
  if (payload.iso !== undefined && desiredDisks('qemu', payload).some((disk) => disk.key === key))
    findings.push(blocked(reasonCodes.duplicateDevice, planFindingMessages.isoDriveTaken({ key }), 'disks'));
  return findings;
}

/** Checks the devices and the boot order that an update writes. */
export async function changedHardwareFindings(
  { kind, payload }: ParsedDiff,
  { live, next }: GuestState,
  params: PveParams,
  probe: ClusterProbe,
): Promise<CheckResult[]> {
  const findings: CheckResult[] = [];
  const order = bootOrderOf(live);
  const appended: string[] = [];
  for (const key of Object.keys(params).filter((name) => isDiskKey(kind, name))) {
    // The key looks unused, but writing it would replace the attached disk.
    if (key in live && !(key in next))
      findings.push(blocked('removal_pending', planFindingMessages.removalPending({ key }), 'disks'));
    const medium = cdMedium(String(params[key]));
    if (medium === null) continue;
    if (key in next && medium !== 'none' && medium !== cdMedium(next[key]))
      findings.push(
        ...(await fileFindings(probe, await probe.facts(), payload.node, medium, 'iso', 'disks')),
      );
    if (order !== null && !order.includes(key)) appended.push(key);
  }
  if (order === null || appended.length === 0) return findings;
  // Proxmox appends every CD/DVD drive that it writes to the active order, and saves the result as the next order.
  const keys = appended.join(', ');
  const requested = payload.boot_order ?? (next.boot === live.boot ? null : bootOrderOf(next));
  return [
    ...findings,
    requested === null || requested.join() === [...order, ...appended].join()
      ? note('drive_becomes_bootable', planFindingMessages.driveBecomesBootable.finding({ keys }), 'disks')
      : blocked('boot_order_overwritten', planFindingMessages.bootOrderOverwritten({ keys }), 'disks'),
  ];
}

/** Checks that a VM has each device of its new boot order. */
export function bootOrderFindings(
  { boot_order: order = [] }: GuestPayload,
  config: PveParams,
): CheckResult[] {
  return order.flatMap((key, index) => {
    if (!(key in config))
      return blocked('boot_device_missing', planFindingMessages.bootDeviceMissing({ key }), 'boot_order');
    return order.indexOf(key) === index
      ? []
      : blocked(reasonCodes.duplicateDevice, planFindingMessages.bootDeviceRepeated({ key }), 'boot_order');
  });
}
