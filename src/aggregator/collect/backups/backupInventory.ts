import * as z from 'zod';
import type { Clock } from '../../../base/clock.ts';
import { deepEqual } from '../../../base/deepEqual.ts';
import { groupBy } from '../../../base/groupBy.ts';
import { parseJson } from '../../../base/parseJson.ts';
import { SingleFlight } from '../../../base/singleFlight.ts';
import { waitWithTimeout } from '../../../base/waitWithTimeout.ts';
import { ownName } from '../../../contract/guestName.ts';
import { guestCoverageSchema } from '../../../contract/model/storage/backupCoverage.ts';
import {
  type NodeEvidence,
  type SiteEvidence,
  siteEvidenceSchema,
  unreadNode,
} from '../../../domain/hardware/siteEvidence.ts';
import { addressOf } from '../../../domain/hardware/storageHosts.ts';
import { mapInSlices } from '../../../http/mapInSlices.ts';
import type { GuestIdentity } from '../../../pve/guestIdentity.ts';
import { uidFieldsOf } from '../../../pve/guestIdentity.ts';
import type { BackupInventoryRepository } from '../../store/repositories/backupInventoryRepository.ts';
import type { StorageConfig } from '../storage/storageSites.ts';
import { storageConfigSchema } from '../storage/storageSites.ts';
import { changedRows } from './changedRows.ts';

/**
 * Keeps the last known guests of each cluster with their backups, as one stored row per guest.
 *
 * With these rows, `domain/backups` can predict a loss while the cluster is down. A guest's row also holds its
 * inspection, which is used after a restart only for an unchanged guest and list.
 */

const savedSchema = z.object({
  storages: z.array(storageConfigSchema),
  hardware: siteEvidenceSchema.optional().catch(undefined),
  /** Version 0.5.0 saved only the addresses of storages that belong to a guest or a node. */
  hosts: z
    .array(z.object({ address: z.string(), vmid: z.number().nullable(), node: z.string().nullable() }))
    .default([]),
  guestCount: z.number(),
});

const recordSchema = guestCoverageSchema.pick({
  cluster: true,
  vmid: true,
  kind: true,
  name: true,
  node: true,
  isTemplate: true,
  state: true,
  copies: true,
  diskStorages: true,
  excludedDisks: true,
  storages: true,
  profile: true,
  setup: true,
  formerVmids: true,
});

/** `lastSeenMs` is set while the cluster does not list the guest, and its removal is not confirmed. */
const savedGuestSchema = recordSchema.extend({ lastSeenMs: z.number().optional() });

/** The part of a guest's record that its recovery needs. */
export type SavedGuest = z.infer<typeof savedGuestSchema>;

const vanishedGuestSchema = savedGuestSchema.extend({
  lastSeenMs: z.number(),
  /**
   * `suspected`: it may have been renamed, hidden or deleted. `closed`: it is back, or was never reported.
   * `dismissed`: a user does not need it. Versions before 0.8.0 saved no status.
   */
  loss: z.enum(['suspected', 'confirmed', 'closed', 'dismissed']).optional().catch(undefined),
});

/** The last record of a guest that has left its cluster's list. */
export type VanishedGuest = z.infer<typeof vanishedGuestSchema>;

const vanishedSchema = z.object({
  storages: z.array(storageConfigSchema),
  guests: z.array(vanishedGuestSchema),
  nodes: siteEvidenceSchema.shape.nodes.default([]),
});

/** The guests that a reinstalled host no longer has, and the storages and hardware that it had. */
export type VanishedGuests = z.infer<typeof vanishedSchema>;

/** What was last known about a cluster. */
export interface SavedCluster {
  readonly storages: readonly StorageConfig[];
  readonly hardware: SiteEvidence;
  /** By VMID. A guest keeps its object until it changes. */
  readonly guests: ReadonlyMap<number, SavedGuest>;
  /** False if a row is damaged or missing. */
  readonly hasAllGuests: boolean;
  readonly readAtMs: number;
}

interface Entry {
  current: SavedCluster | null;
  /** What the store holds. `undefined` marks a row whose content is not known. */
  rows: Map<number, SavedGuest | undefined>;
  site: unknown;
  storedAtMs: number;
}

/** How often the store is updated only to record that an unchanged cluster is still current. */
const confirmIntervalMs = 5 * 60_000;

/** Loads each cluster once, and writes only what has changed. Only `loadVanished`, `loadStorages` and `setLosses` reject. */
export class BackupInventory {
  readonly #repository: BackupInventoryRepository;
  readonly #clock: Clock;
  readonly #entries = new Map<string, Entry>();
  readonly #reads = new SingleFlight<void>();
  readonly #writes = new SingleFlight<void>();
  #lastVanishedEdit: Promise<unknown> = Promise.resolve();

  constructor(repository: BackupInventoryRepository, clock: Clock) {
    this.#repository = repository;
    this.#clock = clock;
  }

  /** Returns `undefined` until the cluster has been loaded. */
  get(cluster: string): SavedCluster | null | undefined {
    return this.#entries.get(cluster)?.current;
  }

  /** Resolves to `null` if nothing is saved, and to `undefined` if the store fails or is too slow. */
  async load(cluster: string, timeoutMs: number): Promise<SavedCluster | null | undefined> {
    return this.#entries.has(cluster) ? this.get(cluster) : this.loadLatest(cluster, timeoutMs);
  }

  /** Like {@link load}, for an unreadable cluster. Another aggregator may still reach it, and have saved a later state. */
  async loadLatest(cluster: string, timeoutMs: number): Promise<SavedCluster | null | undefined> {
    await this.#attempt(
      this.#reads.run(cluster, () => this.#read(cluster)),
      timeoutMs,
    );
    return this.get(cluster);
  }

  /** Replaces a cluster that has been loaded. What cannot be written now is written by the next call. */
  async save(cluster: string, current: SavedCluster, timeoutMs: number): Promise<void> {
    const entry = this.#entries.get(cluster);
    if (entry === undefined) return;
    entry.current = current;
    await this.#attempt(
      this.#writes.run(cluster, () => this.#write(cluster, entry, current)),
      timeoutMs,
    );
  }

  /** See {@link loadVanished}. */
  loadVanished(cluster: string): Promise<VanishedGuests> {
    return loadVanished(this.#repository, cluster);
  }

  /** Returns the storages that a cluster had when it was last read, or before an open loss. Rejects if the store fails. */
  async loadStorages(cluster: string): Promise<StorageConfig[]> {
    const last = savedSchema.safeParse((await this.#repository.load(`cluster:${cluster}`))?.value).data;
    const { storages, guests } = await this.loadVanished(cluster);
    const isOpen = guests.some(({ loss }) => loss !== 'closed' && loss !== 'dismissed');
    const all = [...(isOpen ? storages : []), ...(last?.storages ?? [])];
    return [...new Map(all.map((row) => [row.name, row])).values()];
  }

  /**
   * Keeps rows that the next save will remove or replace. Returns whether they are stored.
   *
   * @param areDistinct whether two rows that look alike are known to be of different guests.
   */
  async keepVanished(
    cluster: string,
    saved: SavedCluster,
    rows: readonly VanishedGuest[],
    areDistinct: (a: VanishedGuest, b: VanishedGuest) => boolean,
    timeoutMs: number,
  ): Promise<boolean> {
    let isStored = false;
    const write = async (): Promise<void> => {
      const before = await this.loadVanished(cluster);
      const guests = groupBy(before.guests, vanishedKey);
      for (const row of rows) {
        const kept = guests.get(vanishedKey(row)) ?? [];
        const open = kept.filter(({ loss }) => loss === 'suspected' || loss === 'confirmed');
        // A row is offered again for as long as it stays among the saved guests.
        const isKept = kept.some(({ lastSeenMs }) => lastSeenMs === row.lastSeenMs);
        if (!isKept && open.every((other) => areDistinct(other, row)))
          guests.set(vanishedKey(row), [...open, row]);
      }
      const value: VanishedGuests = {
        nodes: saved.hardware.nodes.map((node) =>
          withLargestSizes(
            node,
            before.nodes.find(({ name }) => name === node.name),
          ),
        ),
        guests: [...guests.values()].flat(),
        storages: [
          ...new Map([...before.storages, ...saved.storages].map((row) => [row.name, row])).values(),
        ],
      };
      await this.#repository.save(`vanished:${cluster}`, saved.readAtMs, JSON.stringify(value));
      isStored = true;
    };
    await this.#attempt(this.#editVanished(write), timeoutMs);
    return isStored;
  }

  /** Sets the status of vanished guests, unless their rows have changed meanwhile. `null` removes a row. */
  setLosses(
    cluster: string,
    changes: ReadonlyMap<VanishedGuest, VanishedGuest['loss'] | null>,
  ): Promise<void> {
    const versionOf = (row: VanishedGuest): string => `${vanishedKey(row)} ${row.lastSeenMs} ${row.loss}`;
    const byVersion = new Map([...changes].map(([row, loss]) => [versionOf(row), loss]));
    return this.#editVanished(async () => {
      const before = await this.loadVanished(cluster);
      const guests = before.guests.flatMap((row) => {
        const loss = byVersion.get(versionOf(row));
        return loss === null ? [] : { ...row, loss: loss ?? row.loss };
      });
      await this.#repository.save(
        `vanished:${cluster}`,
        this.#clock.now(),
        JSON.stringify({ ...before, guests }),
      );
    });
  }

  /** Frees the memory of all other clusters. Their rows stay in the store. */
  retain(clusters: readonly string[]): void {
    for (const cluster of this.#entries.keys())
      if (!clusters.includes(cluster)) this.#entries.delete(cluster);
  }

  /** Runs one edit at a time, because each rewrites the whole list. */
  #editVanished(edit: () => Promise<void>): Promise<void> {
    const result = this.#lastVanishedEdit.then(edit);
    this.#lastVanishedEdit = result.catch(() => undefined);
    return result;
  }

  async #read(cluster: string): Promise<void> {
    const { value, readAtMs = 0 } = (await this.#repository.load(`cluster:${cluster}`)) ?? {};
    const known = this.#entries.get(cluster);
    if (known !== undefined && readAtMs <= Math.max(known.storedAtMs, known.current?.readAtMs ?? 0)) return;
    const rows = await loadSavedGuests(this.#repository, cluster);
    const guests = new Map(rows.flatMap(([vmid, guest]) => (guest === undefined ? [] : [[vmid, guest]])));
    const site = savedSchema.safeParse(value).data;
    const current = site && {
      storages: site.storages,
      hardware: site.hardware ?? toSiteEvidence(site.hosts),
      guests,
      hasAllGuests: guests.size >= Math.max(rows.length, site.guestCount),
      readAtMs,
    };
    this.#entries.set(cluster, {
      current: current ?? null,
      rows: new Map(rows),
      site: value,
      storedAtMs: readAtMs,
    });
  }

  async #write(
    cluster: string,
    entry: Entry,
    { guests, storages, hardware, readAtMs }: SavedCluster,
  ): Promise<void> {
    // The evidence is copied, because each storage map replaces its `lastPlaces`.
    const site = { storages, hardware: { ...hardware }, guestCount: guests.size };
    const isRecent = Math.abs(readAtMs - entry.storedAtMs) < confirmIntervalMs;
    if (isRecent && changedRows(entry.rows, guests).size === 0 && deepEqual(site, entry.site)) return;
    await this.#readOtherWrites(cluster, entry);
    const changes = changedRows(entry.rows, guests);
    if (changes.size > 0) {
      // A failed write may have stored some of the rows.
      for (const vmid of changes.keys()) entry.rows.set(vmid, undefined);
      await this.#repository.saveGuests(cluster, 'record', changes);
      entry.rows = new Map(guests);
    }
    if (deepEqual(site, entry.site)) await this.#repository.confirm(`cluster:${cluster}`, readAtMs);
    else await this.#repository.save(`cluster:${cluster}`, readAtMs, JSON.stringify(site));
    entry.site = site;
    entry.storedAtMs = readAtMs;
  }

  /** Marks the rows that another aggregator has changed. They would otherwise stay as they are after it has stopped. */
  async #readOtherWrites(cluster: string, entry: Entry): Promise<void> {
    const { value, readAtMs = 0 } = (await this.#repository.load(`cluster:${cluster}`)) ?? {};
    if (readAtMs === Math.round(entry.storedAtMs)) return;
    const stored = await this.#repository.loadGuests(cluster, 'record');
    const rows = await mapInSlices([...stored], ([vmid, json]) => {
      const own = entry.rows.get(vmid);
      return [vmid, JSON.stringify(own) === json ? own : undefined] as const;
    });
    entry.rows = new Map(rows);
    entry.site = value;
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

/** Returns the stored row of each guest, or `undefined` for a damaged one. Rejects if the store fails. */
export async function loadSavedGuests(repository: BackupInventoryRepository, cluster: string) {
  return mapInSlices(
    [...(await repository.loadGuests(cluster, 'record'))],
    ([vmid, json]) => [vmid, savedGuestSchema.safeParse(parseJson(json)).data] as const,
  );
}

/** Returns the identity in a guest's saved row. */
export function lastIdentityOf({
  vmid,
  name,
  profile,
}: Pick<SavedGuest, 'vmid' | 'name' | 'profile'>): GuestIdentity {
  return {
    name: ownName({ vmid, name }),
    uuid: profile?.uuid ?? null,
    createdAtSeconds: profile?.createdAtMs == null ? null : profile.createdAtMs / 1000,
    macs: profile?.networks.flatMap(({ mac }) => mac ?? []) ?? [],
    ...uidFieldsOf(profile ?? {}),
  };
}

/** Returns the guests that `keepVanished` has stored. Rejects if the store fails. */
export async function loadVanished(
  repository: BackupInventoryRepository,
  cluster: string,
): Promise<VanishedGuests> {
  const stored = await repository.load(`vanished:${cluster}`);
  return vanishedSchema.safeParse(stored?.value).data ?? { storages: [], guests: [], nodes: [] };
}

/** Whether a backup of a guest was listed when its row was saved. */
export function hasKnownBackup({ copies = [] }: SavedGuest): boolean {
  return copies.some(({ backup }) => backup !== null);
}

/** Whether one of those backups counted as the guest's own, and as usable. */
export function hasUsableBackup({ copies = [] }: SavedGuest): boolean {
  return copies.some(({ usableMs }) => usableMs !== null);
}

function vanishedKey({ vmid, name, profile }: SavedGuest): string {
  return `${vmid} ${name} ${profile?.networks[0]?.mac}`;
}

/**
 * Returns the rows that a recovery cannot tell from another guest with their VMID, name and MAC address. It restores
 * only the latest such guest that has a usable backup, or else any backup.
 */
export function findLookAlikes(rows: readonly VanishedGuest[]): Set<VanishedGuest> {
  const rank = (row: VanishedGuest): number =>
    (row.loss === 'dismissed' ? 0 : 3) + Number(hasKnownBackup(row)) + Number(hasUsableBackup(row));
  return new Set(
    [...groupBy(rows, vanishedKey).values()].flatMap((alike) =>
      alike.toSorted((a, b) => rank(b) - rank(a) || b.lastSeenMs - a.lastSeenMs).slice(1),
    ),
  );
}

/** A loss can be noticed several times, and by then the node reports its new hardware and empty storages. */
function withLargestSizes(node: NodeEvidence, earlier = node): NodeEvidence {
  const storages = [node, earlier]
    .flatMap((row) => Object.entries(row.storages))
    .sort(([, a], [, b]) => a.totalBytes - a.freeBytes - (b.totalBytes - b.freeBytes));
  const memoryBytes = earlier.memoryBytes && Math.max(earlier.memoryBytes, node.memoryBytes ?? 0);
  return { ...node, memoryBytes, storages: Object.fromEntries(storages) };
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
