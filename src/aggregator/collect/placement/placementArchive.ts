import * as z from 'zod';
import type { Clock } from '../../../base/clock.ts';
import { deepEqual } from '../../../base/deepEqual.ts';
import { internJson } from '../../../base/interner.ts';
import type { Logger } from '../../../base/logger.ts';
import type { Guest } from '../../../contract/model/guests/guest.ts';
import { type NodeCapabilities, nodeCapabilitiesSchema } from '../../../contract/model/nodeCapabilities.ts';
import type { ConfiguredLocalResources } from '../../../pve/localResources.ts';
import type { PlacementRepository, PlacementRow } from '../../store/records/placementRepository.ts';
import type { CachedGuestValue } from '../guestConfigs/guestConfigView.ts';

/** Saves and restores the inputs of a cluster's failure predictions across restarts. */

/** Older rows are not used, because too much may have changed while the aggregator was stopped. */
const maxAgeMs = 7 * 24 * 3_600_000;
/** An unchanged value is written again after this long, so that it does not expire. */
const rewriteAfterMs = 24 * 3_600_000;

const optionalNames = z.array(z.string()).exactOptional();
const flag = z.boolean().exactOptional();
const resourcesSchema: z.ZodType<ConfiguredLocalResources> = z.object({
  storages: z.array(
    z.object({
      name: z.string(),
      use: z.enum(['file', 'cloudInit', 'disk']),
      markedShared: z.boolean(),
      sizeBytes: z.number().exactOptional(),
      skipsReplication: flag,
      hasImage: flag,
      isLinkedClone: flag,
    }),
  ),
  hostDevices: z.array(z.object({ key: z.string(), mapping: z.string().nullable() })),
  hostPaths: z.array(z.string()),
  isLinkedClone: z.boolean(),
  hasSnapshot: z.boolean(),
  bridges: optionalNames,
  vcpus: z.number().exactOptional(),
  cpuType: z.string().exactOptional(),
  machineVersion: z.string().exactOptional(),
  unusedStorages: optionalNames,
  unmigratableKeys: optionalNames,
});
const guestRowSchema = z.object({ identity: z.array(z.unknown()), resources: z.looseObject({}) });

type GuestValue = CachedGuestValue<ConfiguredLocalResources>;

export interface PlacementArchiveOptions {
  readonly repository: PlacementRepository;
  readonly cluster: string;
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * Keeps the inputs of a cluster's failure tolerance across restarts. It stores only what the placement check needs,
 * never a guest's configuration, which can contain secrets. A failure of the store only makes the next start slower.
 */
export class PlacementArchive {
  readonly #options: PlacementArchiveOptions;
  /** The rows that have been loaded but not yet restored, by subject. */
  #loadedRows = new Map<string, PlacementRow>();
  /** The values that are currently stored, by subject. */
  readonly #savedValues = new Map<string, { readonly value: unknown; readonly atMs: number }>();
  #pendingSave: Promise<void> = Promise.resolve();

  constructor(options: PlacementArchiveOptions) {
    this.#options = options;
  }

  /** Loads the stored rows. Never rejects. */
  async load(): Promise<void> {
    const { repository, cluster, clock, logger } = this.#options;
    try {
      const rows = await repository.load(cluster, clock.now() - maxAgeMs);
      this.#loadedRows = new Map(rows.map((row) => [row.subject, row]));
      for (const { subject, readAtMs } of rows)
        this.#savedValues.set(subject, { value: null, atMs: readAtMs });
    } catch (error) {
      logger.warn('the stored guest requirements could not be loaded', { cluster, error });
    }
  }

  /** Returns the stored values of the nodes and of the guests that appear unchanged. Later calls return empty maps. */
  takeRestoredValues(
    guests: readonly Guest[],
    nodes: readonly string[],
  ): { guests: Map<number, GuestValue>; nodes: Map<string, NodeCapabilities> } {
    const restored = { guests: new Map<number, GuestValue>(), nodes: new Map<string, NodeCapabilities>() };
    // Many guests have identical resource requirements, so cache the validation result by JSON text.
    const parsed = new Map<string, ConfiguredLocalResources | undefined>();
    for (const guest of guests) {
      const row = this.#loadedRows.get(guestSubject(guest));
      const stored = row && guestRowSchema.safeParse(row.value).data;
      // The resource list omits these fields while the guest's node is offline.
      if (
        !stored ||
        guestIdentity(guest).some((field, index) => field !== null && field !== stored.identity[index])
      )
        continue;
      const json = JSON.stringify(stored.resources);
      if (!parsed.has(json)) {
        const { data } = resourcesSchema.safeParse(stored.resources);
        parsed.set(json, data && internJson(data));
      }
      const value = parsed.get(json);
      if (value === undefined) continue;
      restored.guests.set(guest.vmid, { value, readAtMs: row.readAtMs });
      this.#savedValues.set(row.subject, { value, atMs: row.readAtMs });
    }
    for (const node of nodes) {
      const stored = nodeCapabilitiesSchema.safeParse(this.#loadedRows.get(nodeSubject(node))?.value).data;
      if (stored !== undefined) restored.nodes.set(node, stored);
    }
    this.#loadedRows.clear();
    return restored;
  }

  /** Writes the values that have changed, and deletes all others. Never rejects. */
  save(
    guests: readonly Guest[],
    values: ReadonlyMap<number, GuestValue>,
    nodes: ReadonlyMap<string, NodeCapabilities>,
  ): Promise<void> {
    const { repository, cluster, clock, logger } = this.#options;
    const rows: PlacementRow[] = [];
    const removed = new Set(this.#savedValues.keys());
    const include = (subject: string, value: unknown, readAtMs: number, toJson: () => unknown): void => {
      removed.delete(subject);
      const saved = this.#savedValues.get(subject);
      const isCurrent = saved !== undefined && readAtMs - saved.atMs < rewriteAfterMs;
      if (isCurrent && saved.value === value) return;
      const isSame = isCurrent && deepEqual(saved.value, value);
      this.#savedValues.set(subject, { value, atMs: isSame ? saved.atMs : readAtMs });
      if (!isSame) rows.push({ subject, readAtMs, value: toJson() });
    };
    for (const guest of guests) {
      const { value: resources, readAtMs } = values.get(guest.vmid) ?? {};
      if (readAtMs !== undefined)
        include(guestSubject(guest), resources, readAtMs, () => ({
          identity: guestIdentity(guest),
          resources,
        }));
    }
    for (const [node, value] of nodes) include(nodeSubject(node), value, clock.now(), () => value);
    for (const subject of removed) this.#savedValues.delete(subject);
    if (rows.length + removed.size === 0) return this.#pendingSave;
    this.#pendingSave = this.#pendingSave
      .then(() => repository.save(cluster, rows, [...removed]))
      .catch((error: unknown) => {
        // The next save writes or deletes these rows again.
        for (const subject of [...rows.map((row) => row.subject), ...removed])
          this.#savedValues.set(subject, { value: null, atMs: 0 });
        logger.debug('the guest requirements could not be stored', { cluster, error });
      });
    return this.#pendingSave;
  }
}

function guestSubject({ vmid }: Guest): string {
  return `guest/${vmid}`;
}

function nodeSubject(node: string): string {
  return `node/${node}`;
}

/** Returns the resource list fields that are compared to detect that a guest was replaced or resized. */
function guestIdentity({ kind, name, maxCpu, maxMemoryBytes }: Guest): unknown[] {
  return [kind, name, maxCpu, maxMemoryBytes];
}
