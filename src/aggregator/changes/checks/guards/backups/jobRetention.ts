import { forEachBounded } from '../../../../../base/forEachBounded.ts';
import { keepAll, keepCounts, ownRetention } from '../../../../../contract/operate/retention.ts';
import { HttpFailure } from '../../../../../http/httpFailure.ts';
import { orNull } from '../../../../../http/orNull.ts';
import { pveApi } from '../../../../../pve/api/pveApi.ts';
import type { PveSource } from '../../../../../pve/api/reader.ts';
import { isSelected, selectionOfJob } from '../../../../../pve/backupSelection.ts';
import type { BackupJobRecord } from '../../../../../pve/clusterRecords.ts';
import type { GuestIdentity } from '../../../../../pve/guestIdentity.ts';
import type { ClusterFacts, GuestFacts } from '../../../facts/cluster/clusterFacts.ts';
import { ClusterProbe } from '../../../facts/cluster/clusterProbe.ts';
import type { ClusterApi } from '../../../facts/clusterAccess.ts';

/** Determines which backups the runs of a job remove. */

const maxConcurrentReads = 4;

/** A guest, with the fields by which jobs select it. */
export interface JobGuest extends Pick<GuestFacts, 'vmid' | 'kind' | 'name' | 'pool'> {
  readonly node: string;
  /** The identity in its backup, if it is yet to be restored. */
  readonly restoredIdentity?: GuestIdentity;
}

/** The fields of an existing or planned job that determine what it removes. */
export type PruningJob = Pick<BackupJobRecord, 'id' | 'storage' | 'prune-backups' | 'remove' | 'maxfiles'> & {
  readonly node?: string | null;
};

/** Returns whether a job selects a guest on its current node, even if the job is disabled. */
export function includesGuest(job: BackupJobRecord, guest: JobGuest): boolean {
  return (job.node ?? guest.node) === guest.node && isSelected(selectionOfJob(job), guest);
}

/** Returns whether a job selects a guest on any node. A job for one node prunes a guest's backups as soon as it moves there. */
export function mayIncludeGuest({ nodes }: ClusterFacts, job: BackupJobRecord, guest: JobGuest): boolean {
  const node = nodes.find(({ name }) => name === job.node)?.name ?? guest.node;
  return includesGuest(job, { ...guest, node });
}

/** The settings that decide what a job removes on one node. Each is `null` if it is unknown. */
interface PruneSettings {
  readonly rules: string | null;
  readonly removes: boolean | null;
}

/** A job inherits its rules from its storage and then from the node's `vzdump.conf`, and `remove` from that file. */
async function readPruneSettings(api: PveSource, job: PruningJob, node: string): Promise<PruneSettings> {
  const own = ownRetention(job);
  const inherits = own === null || (job.remove == null && keepCounts(own).size > 0);
  const defaults = inherits ? await orNull(readDefaults(api, job, node)) : null;
  const rules = own ?? (defaults && (defaults['prune-backups'] ?? keepAll));
  return {
    rules: rules === null || keepCounts(rules).size > 0 ? rules : keepAll,
    removes: job.remove ?? defaults?.remove ?? null,
  };
}

function readDefaults(api: PveSource, { storage }: PruningJob, node: string) {
  return pveApi.backupDefaults.read(api, { node, storage: storage ?? undefined });
}

/**
 * Returns a job's retention on a node; `null` if it is unknown.
 *
 * @param needsProof whether it is also unknown if the `remove` that the job inherits cannot be read. By default, the job
 * is then assumed to prune. A job that is compared with a pruning one needs no proof if both inherit that setting.
 */
export async function readRetention(
  api: PveSource,
  job: PruningJob,
  node: string,
  { needsProof = false } = {},
): Promise<string | null> {
  const { rules, removes } = await readPruneSettings(api, job, node);
  if (removes === false || rules === keepAll) return keepAll;
  return removes === null && needsProof ? null : rules;
}

/** Like {@link readRetention}, for a guest that can move: the job counts as pruning unless none of its nodes prunes. */
export async function readWorstRetention(
  api: ClusterApi,
  job: PruningJob,
  node: string,
): Promise<string | null> {
  const { rules, removes } = await readPruneSettings(api, job, node);
  if (removes !== false || rules === keepAll) return rules;
  const facts = await orNull(new ClusterProbe(api).facts());
  if (facts === null) return rules;
  for (const { name, online } of nodesOf(facts, job))
    if (name !== node && (online === false || (await readRetention(api, job, name)) !== keepAll))
      return rules;
  return keepAll;
}

/** Returns whether a job is known to remove no backups. */
export async function keepsAll(api: ClusterApi, job: PruningJob, node: string): Promise<boolean> {
  return (await readWorstRetention(api, job, node)) === keepAll;
}

/**
 * Returns the online nodes on which a job would not apply a retention, because it inherits `remove: 0`. Rejects with
 * `HttpFailure`.
 */
export async function listNonPruningNodes(
  probe: ClusterProbe,
  job: PruningJob,
  retention: string,
): Promise<string[]> {
  if (job.remove != null || keepCounts(retention).size === 0) return [];
  const found: string[] = [];
  const facts = await probe.facts();
  const online = nodesOf(facts, job).filter((node) => node.online !== false);
  await forEachBounded(online, maxConcurrentReads, async ({ name }) => {
    const defaults = await readDefaults(probe.api, job, name).catch((error: unknown) => {
      // Proxmox returns an error for a storage that cannot hold backups, on which the job removes nothing either.
      const isUsable = facts.storages.some(
        ({ node, storage, content }) =>
          node === name && storage === (job.storage ?? 'local') && content.includes('backup'),
      );
      if (error instanceof HttpFailure && error.httpStatus !== 403 && !isUsable) return null;
      throw error;
    });
    if (defaults?.remove === false) found.push(name);
  });
  return found.sort();
}

function nodesOf({ nodes }: ClusterFacts, job: PruningJob): ClusterFacts['nodes'] {
  return nodes.filter(({ name }) => name === (job.node ?? name));
}
