import { formatNameList } from '../../../../base/format.ts';
import { groupBy } from '../../../../base/groupBy.ts';
import type { ReclaimableSpace } from '../../../../contract/intent/reclaimableSpace.ts';
import { pveApi } from '../../../../pve/api/pveApi.ts';
import { isTimeZone } from '../../../../pve/calendarEvent.ts';
import type { PveVolume } from '../../../../pve/storageRecords.ts';
import { backupKindOf, parseBackupName } from '../../../collect/backups/backupListing.ts';
import { deletionAfter } from '../../../collect/vmids/vmidTimeline.ts';
import type { GuestFacts } from '../../facts/cluster/clusterFacts.ts';
import { applyRetention } from '../guards/backups/applyRetention.ts';
import { readPruneMarks } from '../guards/backups/previewPruning.ts';
import { ownerOfVolume } from '../guards/volumes/oldBackupRules.ts';
import { spaceScanMessages as messages } from '../guards/volumes/spaceScanMessages.ts';
import type { StorageScan } from '../guards/volumes/storageScan.ts';

/** Applies a retention to each guest's own backups. Proxmox applies it to all backups with one VMID. */

interface Subject extends Pick<GuestFacts, 'vmid' | 'kind' | 'name'> {
  /** Set for a deleted guest. Its name does not tell it from the other guests that have had its VMID. */
  readonly deletedAtSeconds?: number;
}

function keyOf({ kind, vmid, name, deletedAtSeconds }: Subject): string {
  return `${kind} ${vmid} ${deletedAtSeconds} ${name}`;
}

export interface ThinningPlan {
  /** The backups that the retention does not keep. The guards still decide on each. */
  readonly surplus: ReadonlySet<string>;
  /** The guest of each backup that was examined; `null` unless it is a listed or a deleted one. */
  readonly owners: ReadonlyMap<string, Subject | null>;
}

/** Returns `null` if Proxmox gives no preview. Rejects with `HttpFailure`. */
export async function planThinning(
  scan: StorageScan,
  retention: string,
  notes: string[],
): Promise<ThinningPlan | null> {
  const { probe, facts, node } = scan;
  const query = { node, storage: scan.storage.storage, 'prune-backups': retention };
  const refused: number[] = [];
  const rows = await readPruneMarks(probe.api, query, [...facts.guests.values()], refused);
  if (rows === null || rows === 'forbidden' || (refused.length > 0 && rows.length === 0)) return null;
  if (refused.length > 0)
    notes.push(messages.thinningRefused({ vmids: formatNameList(refused.map(String), 6) }));
  const marks = new Map(rows.map(({ volid, mark }) => [volid, mark]));
  const isRemoved = ({ volid }: { readonly volid: string }): boolean => marks.get(volid) === 'remove';
  const series = await scan.owners.surveyed();
  const backups = scan.volumes.filter(
    ({ content, vmid }) =>
      content === 'backup' &&
      vmid !== null &&
      (facts.guests.has(vmid) || series.under(vmid).some(({ owner }) => owner)),
  );
  const surplus = new Set<string>();
  const owners = new Map<string, Subject | null>();
  for (const group of groupBy(backups, (row) => `${backupKindOf(row)}/${row.vmid}`).values()) {
    if (!group.some(isRemoved)) continue;
    for (const row of group) owners.set(row.volid, await subjectOf(scan, row));
    const prunable = group.filter((row) => isRemoved(row) || marks.get(row.volid) === 'keep');
    const shares = [
      ...groupBy(prunable, ({ volid }) => {
        const owner = owners.get(volid);
        return owner && keyOf(owner);
      }).values(),
    ];
    const kept =
      shares.length > 1
        ? await listKept(
            scan,
            shares.filter(([row]) => owners.get(row?.volid ?? '')),
            retention,
          )
        : [];
    for (const { volid } of group.filter(isRemoved)) if (!kept.includes(volid)) surplus.add(volid);
  }
  return { surplus, owners };
}

async function listKept(
  { probe, node }: StorageScan,
  shares: readonly (readonly PveVolume[])[],
  retention: string,
): Promise<string[]> {
  const { timezone } = await pveApi.nodeTime.read(probe.api, { node });
  const zone = timezone !== null && isTimeZone(timezone) ? timezone : 'UTC';
  return shares
    .flatMap((own) =>
      applyRetention(
        own.map(({ volid, ctime }) => ({ volid, ctime: ctime ?? 0 })),
        retention,
        zone,
      ),
    )
    .map(({ volid }) => volid);
}

async function subjectOf(scan: StorageScan, row: PveVolume): Promise<Subject | null> {
  const owner = await ownerOfVolume(scan, row);
  const named = parseBackupName(row.volid);
  if (owner?.state === 'living') return owner.guest;
  if (owner?.state !== 'deleted' || named === null) return null;
  const identity = await scan.owners.identityIn({ ...named, volid: row.volid, ctime: row.ctime ?? 0 });
  const deletion = deletionAfter(scan.tasks.timelines.of(named.vmid), named.kind, row.ctime ?? 0);
  return {
    vmid: named.vmid,
    kind: named.kind,
    name: identity?.name ?? null,
    deletedAtSeconds: deletion?.atSeconds ?? 0,
  };
}

/** Counts what each guest keeps and loses if the offered backups are deleted. */
export function countByOwner(
  { facts, volumes }: StorageScan,
  { owners }: ThinningPlan,
  list: ReclaimableSpace,
): ReclaimableSpace['thinned'] {
  const offered = new Set(
    list.volumes.flatMap(({ category, volume }) => (category === 'old_backup' ? volume : [])),
  );
  const counts = new Map<string, Omit<NonNullable<ReclaimableSpace['thinned']>[number], 'removed'>>();
  for (const row of volumes.filter(({ content }) => content === 'backup')) {
    const guest = owners.has(row.volid) ? owners.get(row.volid) : facts.guests.get(row.vmid ?? 0);
    if (guest == null || guest.kind !== backupKindOf(row)) continue;
    const { vmid, kind, name } = guest;
    const count = counts.get(keyOf(guest)) ?? {
      vmid,
      kind,
      name,
      ...('deletedAtSeconds' in guest && { is_other_guest: true }),
      kept: 0,
      volumes: [],
    };
    if (offered.has(row.volid)) count.volumes.push(row.volid);
    else count.kept += 1;
    counts.set(keyOf(guest), count);
  }
  return [...counts.values()]
    .map((count) => ({ ...count, removed: count.volumes.length }))
    .sort((a, b) => a.vmid - b.vmid);
}
