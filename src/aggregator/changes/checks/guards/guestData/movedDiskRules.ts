import { type GuestDisk, parseDisks } from '../../../../../base/guestDisk.ts';
import { guestLabel } from '../../../../../contract/guestName.ts';
import type { ClusterProbe } from '../../../facts/cluster/clusterProbe.ts';
import { readVolumeUse, type VolumeUse } from '../../../facts/cluster/volumeUse.ts';
import type { ClusterApi } from '../../../facts/clusterAccess.ts';
import { firstBlocker } from '../../feasibility/findings.ts';
import { volumeUseMessages } from '../../feasibility/volumeUseMessages.ts';
import type { Guest } from '../../replication/guestJobs.ts';
import { firstRefusal, type Refusal, type Rules, refuse } from '../rules.ts';
import { guestDataMessages as messages } from './guestDataMessages.ts';
import { unreadableGuestsBlocker, volumeBlocker, volumeFindings } from './volumeFindings.ts';

/** Proxmox deletes the source of a moved disk even if another guest owns or uses it. */
export const movedDiskRules = {
  used({ use }) {
    const users = volumeBlocker(use);
    return users && { code: 'disk_shared', message: users.message };
  },
  declaredShared: ({ guest, disk }) =>
    disk &&
    ((guest.kind === 'qemu' && disk.isMarkedShared) || (disk.owner ?? guest.vmid) !== guest.vmid) && {
      code: 'disk_shared',
      message: messages.diskShared({ disk: disk.key, guest: guestLabel(guest) }),
    },
  guestsUnreadable({ use, api }) {
    const gap =
      firstBlocker(volumeFindings(use, api)) ?? unreadableGuestsBlocker({ unreadable: use.offline });
    return gap && refuse(gap.code, gap.message, volumeUseMessages.keepOriginal());
  },
} satisfies Rules<{
  readonly api: ClusterApi;
  readonly guest: Guest;
  readonly disk: GuestDisk | undefined;
  readonly use: VolumeUse;
}>;

/** Reads which other guests use a disk. */
function readDiskUse(probe: ClusterProbe, guest: Guest, key: string): Promise<VolumeUse> {
  return readVolumeUse(
    probe,
    guest,
    (reference) => reference.key === key && reference.snapshot === null && reference.role !== 'base',
  );
}

/** Applies {@link movedDiskRules}. Rejects with `HttpFailure`. */
export async function guardDiskRemoval(
  probe: ClusterProbe,
  guest: Guest,
  key: string,
): Promise<Refusal | null> {
  const { live } = await probe.guestState(guest.node, guest.kind, guest.vmid);
  const disk = parseDisks(live).find((candidate) => candidate.key === key);
  return firstRefusal(movedDiskRules, {
    api: probe.api,
    guest,
    disk,
    use: await readDiskUse(probe, guest, key),
  });
}
