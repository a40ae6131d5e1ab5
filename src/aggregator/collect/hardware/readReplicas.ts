import type { Clock } from '../../../base/clock.ts';
import { waitWithTimeout } from '../../../base/waitWithTimeout.ts';
import type { ReplicaEvidence } from '../../../domain/backups/restoreSources.ts';
import { orNull } from '../../../http/orNull.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import { hasPrivilege } from '../../../pve/permissions.ts';
import type { MutableFleetCollector } from '../fleetCollector.ts';

const maxAgeMs = 30_000;
const timeoutMs = 3_000;

/**
 * Reads the replicas of a cluster's guests. A job keeps its last sync time after its volumes are gone, so the targets
 * are listed too. Resolves to `null` if the jobs are not known.
 */
export async function readReplicas(
  collector: MutableFleetCollector,
  cluster: string,
  clock: Clock,
): Promise<ReplicaEvidence[] | null> {
  const records = collector.records(cluster);
  const replication = collector.replication(cluster);
  const client = collector.apiClient(cluster);
  const permissions = collector.backups(cluster)?.permissions ?? null;
  if (records === null || replication === null || client === null) return null;
  if (records.clusters[0]?.mode === 'standalone') return [];
  await waitWithTimeout(replication.ensure(maxAgeMs), clock, timeoutMs);
  const { replicas, late } = replication.known;
  if (replicas === null) return null;
  const jobs = [...replicas].flatMap(([vmid, own]) => own.map((job) => ({ ...job, vmid })));
  const targets = new Set(jobs.map(({ target }) => target));
  const pools = records.storages.filter(
    ({ type, node, unresponsiveNodes, maxBytes }) =>
      type === 'zfspool' && targets.has(node ?? '') && unresponsiveNodes.length === 0 && maxBytes !== 0,
  );
  const content = new Map<string, ReadonlySet<string>>();
  const listTarget = async (node: string): Promise<void> => {
    for (const { id, name: storage } of pools.filter((pool) => pool.node === node)) {
      const rows = await orNull(pveApi.storageContent.readAll(client.get, { node, storage }));
      if (rows !== null) content.set(id, new Set(rows.map(({ volid }) => volid)));
    }
  };
  if (records.clusters[0]?.freshness.error === null)
    await waitWithTimeout(Promise.all([...targets].map(listTarget)), clock, timeoutMs);
  // Proxmox silently omits the volumes that the token may not use.
  const canSee = (storage: string, vmid: number): boolean =>
    permissions !== null &&
    (hasPrivilege(permissions, `/storage/${storage}`, 'Datastore.Allocate') ||
      hasPrivilege(permissions, `/vms/${vmid}`, 'VM.Config.Disk'));
  return jobs.map(({ vmid, jobId, target, isEnabled, isReported, failCount, lastSyncMs }) => ({
    vmid,
    node: target,
    isReported,
    syncedAtMs: lastSyncMs,
    isCurrent: isEnabled && failCount === 0 && late?.some(({ id }) => id === jobId) !== true,
    volumes: new Map(
      pools
        .filter(({ node }) => node === target)
        .map(({ id, name }) => [name, canSee(name, vmid) ? (content.get(id) ?? null) : null]),
    ),
  }));
}
