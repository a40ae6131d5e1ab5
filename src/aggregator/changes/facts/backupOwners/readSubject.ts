import { orNull } from '../../../../http/orNull.ts';
import { pveApi } from '../../../../pve/api/pveApi.ts';
import type { GuestIdentity } from '../../../../pve/guestIdentity.ts';
import type { RawRow } from '../../../../pve/values.ts';
import { type GuestEvidence, toBackupSubject } from '../../../collect/backups/backupEvidence.ts';
import type { BackupSubject } from '../../../collect/backups/judgeBackups.ts';
import { VmidTimelines } from '../../../collect/vmids/vmidTimeline.ts';
import type { GuestFacts } from '../cluster/clusterFacts.ts';
import type { ClusterProbe } from '../cluster/clusterProbe.ts';
import { readTaskHistory, type TaskHistory } from '../cluster/taskHistory.ts';
import { readSeriesIndex } from './readSeriesIndex.ts';

/** Describes a guest for the comparison with backups. Functions reject with `HttpFailure`, or if the store fails. */

type Address = Pick<GuestFacts, 'vmid' | 'kind' | 'node'>;

/** A guest that has a VMID, or is about to get it. */
export interface VmidHolder extends Address {
  /** The identity in its backup, if it is yet to be restored. */
  readonly restoredIdentity?: GuestIdentity;
}

/** Describes the guest that has these settings. */
export async function readGuestEvidence(
  probe: ClusterProbe,
  guest: Address,
  settings: RawRow,
  tasks?: TaskHistory,
): Promise<GuestEvidence> {
  const subject = toBackupSubject(settings, await probe.api.storedEvidence?.idChanges(guest.vmid));
  return withHistory(probe, guest, subject, tasks ?? (await readTaskHistory(probe)));
}

/** Returns `null` if the guest cannot be read. One on an offline node is described by its last inspection. */
export async function readHolder(
  probe: ClusterProbe,
  guest: VmidHolder,
  tasks: TaskHistory,
): Promise<GuestEvidence | null> {
  const { api } = probe;
  const { node, kind, vmid, restoredIdentity: identity } = guest;
  if (identity !== undefined) {
    const subject = { identity, idChanges: [], disks: [] };
    return { kind, subject, timeline: new VmidTimelines().of(vmid), hasUnreadTasks: false };
  }
  if (
    node === null ||
    (await probe.facts()).nodes.some(({ name, online }) => name === node && online === false)
  ) {
    const inspection = (await api.storedEvidence?.inspections())?.find((row) => row.vmid === vmid);
    return inspection === undefined ? null : withHistory(probe, guest, inspection.subject, tasks);
  }
  const config = await orNull(pveApi.guestConfig.read(api, { node, kind, vmid, current: 1 }));
  return config && readGuestEvidence(probe, guest, config, tasks);
}

async function withHistory(
  { api }: ClusterProbe,
  { vmid, kind, node }: Address,
  subject: BackupSubject,
  tasks: TaskHistory,
): Promise<GuestEvidence> {
  return {
    kind,
    subject: (await readSeriesIndex(api)).withRestoredIds(vmid, subject),
    timeline: tasks.timelines.of(vmid),
    hasUnreadTasks: tasks.hasFailed(node),
  };
}
