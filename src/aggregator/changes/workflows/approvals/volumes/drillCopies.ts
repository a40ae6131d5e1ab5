import { createHash } from 'node:crypto';
import { volumesOf } from '../../../../../base/guestDisk.ts';
import { guestLabel } from '../../../../../contract/guestName.ts';
import { type RequestVolume, requestVolumeSchema } from '../../../../../contract/intent/reclaimableSpace.ts';
import { HttpFailure } from '../../../../../http/httpFailure.ts';
import type { GuestAddress } from '../../../../../pve/api/paths.ts';
import { hasCopySettings } from '../../../../collect/testCopies/copyMark.ts';
import { volumeBlocker } from '../../../checks/guards/guestData/volumeFindings.ts';
import { listRecentTasks } from '../../../execution/tasks/listTasks.ts';
import { ClusterProbe } from '../../../facts/cluster/clusterProbe.ts';
import { hasQuorumForChanges } from '../../../facts/cluster/membership.ts';
import type { IntentCluster } from '../../../facts/clusterAccess.ts';
import { guardedActions } from '../actions/guardedActions.ts';
import { approvalRequestMessages } from '../approvalRequestMessages.ts';
import { approvalFingerprint, readLiveGuest } from '../guestSnapshot.ts';
import { guestUnreadable } from '../liveGuests.ts';
import { readAffectedUse, volumeGaps } from '../volumeGuard.ts';
import { copyRequestMessages as messages } from './volumeRequestMessages.ts';

/** Records and checks the copies of a drill, which one request deletes. */

/** The tasks that show that a copy was put to use. */
export const useTypes = [
  'qmstart',
  'vzstart',
  'qmsnapshot',
  'vzsnapshot',
  'qmigrate',
  'vzmigrate',
  'vzmount',
];

/** Serializes a copy's volumes and its latest snapshot, which its own test never changes. */
export function contentsOf(settings: Readonly<Record<string, string>>): string {
  return JSON.stringify([volumesOf(settings).map(({ volume }) => volume), settings.parent]);
}

/** Reads the guest with a VMID; `null` if there is none. Rejects with `HttpFailure`. */
export async function readCopy({ api }: IntentCluster, vmid: number, nowMs: number) {
  const probe = new ClusterProbe(api);
  const kind = (await probe.facts()).guests.get(vmid)?.kind ?? 'qemu';
  const live = await readLiveGuest(api, kind, vmid, nowMs, probe);
  if ('isDeleted' in live) return null;
  const { node, snapshot } = live;
  const { values } = await probe.guestConfig(node, kind, vmid);
  const [lastUse] = await listRecentTasks(api, { node, vmid, types: useTypes });
  // The notes hold the ID of its test.
  const state = [approvalFingerprint(snapshot), node, values.description, values.parent, lastUse?.upid];
  const row = requestVolumeSchema.parse({
    volume: guestLabel({ kind, vmid, name: snapshot.name }),
    category: 'test_copy',
    vmid,
    fingerprint: createHash('sha256').update(JSON.stringify(state)).digest('hex'),
    state: 'requested',
  });
  return { kind, node, vmid, live, row, values, isCopy: hasCopySettings(vmid, values) };
}

/** Returns a copy that may be deleted now, or the sentences that say why it must be kept. */
export async function checkCopy(
  cluster: IntentCluster,
  { vmid, fingerprint }: RequestVolume,
  nowMs: number,
): Promise<GuestAddress | string> {
  try {
    const copy = vmid === null ? null : await readCopy(cluster, vmid, nowMs);
    if (copy === null) return messages.notListed();
    if (!copy.isCopy || copy.live.lock !== null || copy.row.fingerprint !== fingerprint)
      return messages.replaced();
    if (!hasQuorumForChanges(copy.live.quorate, cluster.api))
      return approvalRequestMessages.quorumUnconfirmed({ cluster: cluster.key });
    const { destroy } = guardedActions;
    const subject = { ...copy, cluster: cluster.key, target: null };
    const use = await readAffectedUse(destroy, subject, cluster);
    const blocker =
      (await destroy.requestBlocker(subject, copy.live, cluster)) ??
      (await destroy.blocker(subject, copy.live, cluster)) ??
      volumeBlocker(use);
    return (
      blocker?.message ?? (use.hasUnreadList || volumeGaps(use).length > 0 ? messages.notSearched() : copy)
    );
  } catch (error) {
    if (error instanceof HttpFailure) return guestUnreadable(cluster, { vmid: vmid ?? 0 }, error).detail;
    throw error;
  }
}
