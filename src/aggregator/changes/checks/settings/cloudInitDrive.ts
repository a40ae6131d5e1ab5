import { isDiskKey } from '../../../../base/deviceKeys.ts';
import { parseDisks } from '../../../../base/guestDisk.ts';
import type { ParsedDiff } from '../../../../contract/intent/diff.ts';
import type { GuestConfigValues } from '../../../../contract/intent/options/guestOptions.ts';
import { codecs } from '../../../../contract/intent/options/optionCodecs.ts';
import { guestPath } from '../../../../pve/api/paths.ts';
import type { PreparedCall } from '../../execution/guestCalls/preparedCall.ts';
import type { GuestState } from '../../facts/cluster/guestState.ts';
import { desiredDisks } from './guestParams.ts';

/** Recreates the cloud-init drive of a new clone where its entry lists it. The drive holds only generated data. */

/** Returns the key of a copy's cloud-init drive, if the entry lists that drive in another slot or on another storage. */
export function misplacedCloudInitDrive(
  { kind, payload }: ParsedDiff,
  copy: GuestConfigValues,
): string | undefined {
  const drive = parseDisks(copy).find(({ key, role }) => isDiskKey(kind, key) && role === 'cloudInit');
  const isMisplaced = desiredDisks(kind, payload).some(
    ({ key, source }) =>
      source?.kind === 'cloudinit' && (key !== drive?.key || source.storage !== drive.storage),
  );
  return isMisplaced ? drive?.key : undefined;
}

/** Predicts a configuration after the removal, which also takes the drive out of the boot order. */
export function withoutDrive(config: GuestConfigValues, key: string | undefined): GuestConfigValues {
  if (key === undefined) return config;
  const others = Object.fromEntries(Object.entries(config).filter(([other]) => other !== key));
  const order = codecs.bootOrder.decode(config.boot ?? '');
  if (order?.includes(key)) others.boot = codecs.bootOrder.encode(order.filter((device) => device !== key));
  return others;
}

/** Returns the call that removes the drive. Proxmox refuses to add the new drive in the same call. */
export function driveRemoval(
  { payload: { node, vmid } }: ParsedDiff,
  key: string,
  { next, digest }: GuestState,
): PreparedCall {
  return {
    method: 'PUT',
    path: `${guestPath(node, 'qemu', vmid)}/config`,
    params: { delete: key, ...(digest !== null && { digest }) },
    existingConfig: { [key]: next[key] ?? '' },
    completes: 'cloudInitDrive',
  };
}
