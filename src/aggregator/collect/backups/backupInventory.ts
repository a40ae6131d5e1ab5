import { createHash } from 'node:crypto';
import * as z from 'zod';
import type { Clock } from '../../../base/clock.ts';
import { groupBy } from '../../../base/groupBy.ts';
import { waitWithTimeout } from '../../../base/waitWithTimeout.ts';
import type { BackupCopy } from '../../../contract/model/storage/backupCopy.ts';
import { type GuestCoverage, guestCoverageSchema } from '../../../contract/model/storage/backupCoverage.ts';
import { type SiteEvidence, siteEvidenceSchema, unreadNode } from '../../../domain/hardware/siteEvidence.ts';
import { addressOf } from '../../../domain/hardware/storageHosts.ts';
import type { BackupInventoryRepository } from '../../store/repositories/backupInventoryRepository.ts';
import { mapInSlices } from '../polling/mapInSlices.ts';
import { storageConfigSchema } from '../storage/storageSites.ts';
import { backupMessages } from './backupMessages.ts';
import { type JudgedPlace, judgePlace, judgeSyncedPlace } from './backupPlaces.ts';
import type { BackupEvidence } from './judgeBackups.ts';
import type { ServerBackups, ServerListing } from './serverBackups.ts';

/** Saves the guests of each cluster with their backups, and fills in what cannot be read now. */

const savedSchema = z.object({
  storages: z.array(storageConfigSchema),
  hardware: siteEvidenceSchema.optional().catch(undefined),
  /** Version 0.5.0 saved only the addresses of storages that belong to a guest or a node. It requires this list. */
  hosts: z.array(z.object({ address: z.string(), vmid: z.number().nullable(), node: z.string().nullable() })),
  guests: z.array(z.unknown()),
});
type SavedBackups = Omit<z.infer<typeof savedSchema>, 'hosts' | 'guests'> & {
  readonly guests: GuestCoverage[];
};
type LoadedBackups = SavedBackups & { readonly readAtMs: number };

/** The last known backups of the clusters. It keeps nothing in memory. No method rejects. */
export class BackupInventory {
  readonly #repository: BackupInventoryRepository;
  readonly #clock: Clock;
  readonly #hashes = new Map<string, string>();

  constructor(repository: BackupInventoryRepository, clock: Clock) {
    this.#repository = repository;
    this.#clock = clock;
  }

  /** Resolves to `null` if nothing is saved, and to `undefined` if the store fails or is too slow. */
  async load(cluster: string, timeoutMs: number): Promise<LoadedBackups | null | undefined> {
    let row: Awaited<ReturnType<BackupInventoryRepository['load']>> | undefined;
    const read = async (): Promise<void> => {
      row = await this.#repository.load(`cluster:${cluster}`);
    };
    await this.#attempt(read(), timeoutMs);
    return row && parseSaved(row);
  }

  async save(
    cluster: string,
    { guests, ...rest }: SavedBackups,
    readAtMs: number,
    timeoutMs: number,
  ): Promise<void> {
    // Serializing thousands of guests at once would block the process.
    const rows = await mapInSlices(guests, (guest) => JSON.stringify(toSavedGuest(guest)));
    const otherFields = JSON.stringify({ ...rest, hosts: [] }).slice(1, -1);
    const json = `{${otherFields},"guests":[${rows.join()}]}`;
    const hash = createHash('sha256').update(json).digest('base64');
    if (this.#hashes.get(cluster) === hash) return this.confirm(cluster, readAtMs, timeoutMs);
    const saved = this.#repository.save(`cluster:${cluster}`, readAtMs, json);
    return this.#attempt(
      saved.then(() => this.#hashes.set(cluster, hash)),
      timeoutMs,
    );
  }

  /** Records that the saved backups were still current at this time. */
  confirm(cluster: string, readAtMs: number, timeoutMs: number): Promise<void> {
    return this.#attempt(this.#repository.confirm(`cluster:${cluster}`, readAtMs), timeoutMs);
  }

  /** A failed store has its own alarm. */
  #attempt(work: Promise<unknown>, timeoutMs: number): Promise<void> {
    return waitWithTimeout(
      work.catch(() => undefined),
      this.#clock,
      timeoutMs,
    );
  }
}

async function parseSaved({
  value,
  readAtMs,
}: {
  readonly value: unknown;
  readonly readAtMs: number;
}): Promise<LoadedBackups | null> {
  const saved = savedSchema.safeParse(value).data;
  if (saved === undefined) return null;
  const guests = await mapInSlices(saved.guests, (guest) => guestCoverageSchema.safeParse(guest).data);
  if (!guests.every((guest) => guest !== undefined)) return null;
  return { ...saved, guests, hardware: saved.hardware ?? toSiteEvidence(saved.hosts), readAtMs };
}

function toSiteEvidence(hosts: z.infer<typeof savedSchema>['hosts']): SiteEvidence {
  const evidence: SiteEvidence = { readAtMs: 0, nodes: [], guests: {}, datastores: {}, lastPlaces: {} };
  for (const [owner, own] of groupBy(hosts, ({ vmid, node }) => vmid ?? node ?? '')) {
    const addresses = own.map(addressOf);
    if (typeof owner === 'string') evidence.nodes.push({ ...unreadNode(owner), addresses });
    else evidence.guests[owner] = { bootedAtMs: null, stoppedSinceMs: null, addresses };
  }
  return evidence;
}

function toSavedGuest(guest: GuestCoverage) {
  const { cluster, vmid, kind, name, node, isTemplate, state, copies, diskStorages, excludedDisks } = guest;
  const storages = guest.storages.map(({ storage, content }) => ({ storage, content }));
  return {
    cluster,
    vmid,
    kind,
    name,
    node,
    isTemplate,
    state,
    copies,
    diskStorages,
    excludedDisks,
    storages,
    profile: guest.profile,
    setup: guest.setup,
  };
}

function isSameLocation(a: BackupCopy, b: BackupCopy): boolean {
  return a.storage === null || b.storage === null
    ? a.server === b.server && a.datastore === b.datastore && a.namespace === b.namespace
    : a.storage === b.storage && a.node === b.node;
}

/** Adds the saved copies on the storages that cannot be listed now, and keeps verdicts that cannot be repeated. */
export function withSavedCopies(
  current: readonly BackupCopy[],
  storages: GuestCoverage['storages'],
  saved: readonly BackupCopy[],
): BackupCopy[] {
  const unlisted = saved.flatMap((copy) => {
    const storage = storages.find((candidate) => candidate.storage === copy.storage);
    if (
      storage === undefined ||
      storage.content === 'listed' ||
      current.some((other) => isSameLocation(other, copy) && other.newestMs !== null)
    )
      return [];
    return { ...copy, staleReason: storage.reason ?? backupMessages.storageUnavailable(storage) };
  });
  const judged = current.map((copy) => {
    const before = saved.find((other) => isSameLocation(other, copy) && other.newestMs === copy.newestMs);
    const isUndecided = copy.verdict === 'unknown' && copy.verification !== 'failed';
    return isUndecided && before?.verdict === 'usable'
      ? { ...before, staleReason: backupMessages.notCompared() }
      : withSavedDisks(copy, saved);
  });
  return [...judged.filter((copy) => !unlisted.some((other) => isSameLocation(other, copy))), ...unlisted];
}

/** The content of a backup does not change, and all of its copies have the same. */
function withSavedDisks(copy: BackupCopy, saved: readonly BackupCopy[]): BackupCopy {
  const isInspected = ({ disks }: BackupCopy): boolean =>
    disks?.some(({ volume }) => volume !== null) === true;
  const known = [copy, ...saved].find((other) => other.backup === copy.backup && isInspected(other));
  return { ...copy, disks: (known ?? copy).disks };
}

/** Lists the backups of a saved guest on the backup servers, which usually outlive its cluster. */
export function listSavedGuest(
  { vmid, kind, storages, copies = [] }: GuestCoverage,
  servers: ServerBackups | null,
  tests: BackupEvidence['tests'],
): JudgedPlace[] {
  // Older backups may be those of an earlier guest with the same VMID.
  const usableSinceMs = copies.flatMap(({ oldestUsableMs }) => oldestUsableMs ?? []);
  const isUndecided =
    usableSinceMs.length === 0 &&
    copies.every(({ verdict }) => verdict === 'unknown' || verdict === 'unfinished');
  const sinceMs = isUndecided ? 0 : Math.min(...usableSinceMs);
  if (servers === null || !Number.isFinite(sinceMs) || kind === 'unknown') return [];
  const evidence = { kind, tests, isPresumedOwn: !isUndecided };
  const own = ({ listing }: ServerListing) => ({
    ...listing,
    volumes: listing.volumes.filter(({ ctime }) => (ctime ?? 0) * 1000 >= sinceMs),
  });
  const synced = servers
    .copiesOf(vmid)
    .map((copy) => judgeSyncedPlace({ ...copy, listing: own(copy) }, evidence));
  // A first backup can have ended after the guest was saved.
  const names = new Set([...copies, ...storages].map(({ storage }) => storage));
  const direct = [...names].flatMap((storage) => {
    const found =
      storage === null || synced.some(({ copy }) => copy.storage === storage)
        ? null
        : servers.listingOf(storage, vmid);
    const isKnown = copies.some((copy) => copy.storage === storage);
    if (found === null || (!isKnown && own(found).volumes.length === 0)) return [];
    return judgePlace({ ...found, storage }, own(found), evidence);
  });
  return [...direct, ...synced];
}

/** Replaces the saved copies that were listed again, and marks the others as last known. */
export function withListedCopies(
  saved: readonly BackupCopy[],
  listed: readonly BackupCopy[],
  staleReason: string,
): BackupCopy[] {
  // Only the cluster can show that a backup has no disks.
  const kept = saved.filter(
    (copy) => copy.verdict === 'noData' || !listed.some((other) => isSameLocation(other, copy)),
  );
  return [
    ...listed
      .filter((copy) => !kept.some((other) => isSameLocation(other, copy)))
      .map((copy) => withNewerVolumes(withSavedDisks(copy, saved), saved)),
    ...kept.map((copy) => ({ ...copy, staleReason })),
  ];
}

/** A volume that is newer than one backup is also newer than all earlier ones. */
function withNewerVolumes(copy: BackupCopy, saved: readonly BackupCopy[]): BackupCopy {
  const timeOf = ({ usableMs, newestMs }: BackupCopy): number => usableMs ?? newestMs ?? 0;
  const volumes = saved.flatMap((other) => (timeOf(other) >= timeOf(copy) ? (other.newerVolumes ?? []) : []));
  return volumes.length === 0 ? copy : { ...copy, newerVolumes: [...new Set(volumes)] };
}
