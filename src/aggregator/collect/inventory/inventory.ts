import * as z from 'zod';
import type { Clock } from '../../../base/clock.ts';
import { compareNatural } from '../../../base/text.ts';
import type { FleetRecords } from '../../../contract/model/fleet.ts';
import type { MissingPrivilege } from '../../../contract/model/missingPrivilege.ts';
import type { UnlistedObjects } from '../../../contract/model/unlistedObjects.ts';
import type { PveGuestRow } from '../../../pve/clusterResources.ts';
import type { ClusterApiClient } from '../clusterApiClient.ts';
import type { ClusterThresholds } from '../fleetThresholds.ts';
import { hiddenRetentionMs } from '../fleetThresholds.ts';
import type { ClusterParts } from '../model/clusterParts.ts';
import { computeCompleteness } from '../model/completeness.ts';
import type { Subject, SubjectInputs } from '../subject.ts';
import { explainMissingGuest, explainMissingStorage } from './explainAbsence.ts';
import { KnownObjects } from './knownObjects.ts';

const savedObjectsSchema = <Id extends z.ZodType>(id: Id) =>
  z.object({ listed: z.array(id), unlisted: z.array(z.object({ id, sinceMs: z.number() })) });

/** The guests and storages that the aggregator has seen. */
export const savedInventorySchema = z.object({
  guests: savedObjectsSchema(z.number()),
  storages: savedObjectsSchema(z.string()),
  /** Versions before 0.6.0 did not save them. */
  templateVmids: z.array(z.number()).optional(),
});
export type SavedInventory = z.infer<typeof savedInventorySchema>;

export interface InventoryOptions {
  readonly get: ClusterApiClient['get'];
  readonly clock: Clock;
  readonly thresholds: () => ClusterThresholds;
  /** Publishes a changed result. */
  readonly changed: () => void;
  /** Called when objects have become hidden or visible, so cached privileges are outdated. */
  readonly accessChanged: () => void;
}

/**
 * Distinguishes deleted guests and storages from hidden ones. Proxmox silently omits what the caller may not see, and
 * cached privileges can be older or newer than a list, so every object that vanishes is checked on its own.
 *
 * A guest or storage that vanishes is `unlisted`, and keeps its state, until its deletion is confirmed. The token's
 * privileges show whether a list is empty or hidden (`access/`).
 */
export class Inventory implements Subject<{ inventory: SavedInventory }> {
  readonly #options: InventoryOptions;
  readonly #guests: KnownObjects<number>;
  readonly #storages: KnownObjects<string>;
  #observed: ClusterParts | null = null;
  #checkedListMs: number | null = null;
  #isChecking = false;
  #hiddenCount = 0;
  #templateVmids = new Set<number>();
  /** The last list of guests with its missing template flags; `null` if it lacks none. */
  #correctedGuests: ClusterParts['guests'] = null;

  constructor(options: InventoryOptions) {
    this.#options = options;
    this.#guests = new KnownObjects(options.clock);
    this.#storages = new KnownObjects(options.clock);
  }

  /** `undefined` if every known object is listed. */
  get unlisted(): UnlistedObjects | undefined {
    const vmids = this.#guests.unlisted.sort((a, b) => a - b);
    const storages = this.#storages.unlisted.sort(compareNatural);
    return vmids.length + storages.length === 0
      ? undefined
      : { vmids, storages, pendingVmids: this.#guests.pending, isHidden: this.#hiddenCount > 0 };
  }

  /** How many known guests have no record: the unlisted ones, and after a restart all until they have been listed. */
  get unreadGuestCount(): number {
    const { listed, unlisted, pending } = this.#guests;
    const unread = this.#observed?.guests == null ? [...listed, ...unlisted] : unlisted;
    const justVanished = new Set(pending);
    return unread.filter((vmid) => !this.#templateVmids.has(vmid) && !justVanished.has(vmid)).length;
  }

  /** The privileges that the first hidden guest and the first hidden storage prove to be missing. */
  get missingPrivileges(): MissingPrivilege[] {
    const [vmid] = this.#guests.hidden.sort((a, b) => a - b);
    const [storage] = this.#storages.hidden.sort(compareNatural);
    const missing: MissingPrivilege[] = [];
    if (vmid !== undefined)
      missing.push({ part: 'guests', extent: 'some', privilege: 'VM.Audit', path: `/vms/${vmid}` });
    if (storage !== undefined)
      missing.push({
        part: 'storages',
        extent: 'some',
        privilege: 'Datastore.Audit',
        path: `/storage/${storage}`,
      });
    return missing;
  }

  applyToLists(lists: ClusterParts): ClusterParts {
    this.#observe(lists, hiddenRetentionMs(this.#options.thresholds()));
    return lists.guests === null || this.#correctedGuests === null
      ? lists
      : { ...lists, guests: this.#correctedGuests };
  }

  inputs(): SubjectInputs {
    return { inventory: this };
  }

  #observe(parts: ClusterParts, retentionMs: number): void {
    const { guests, storages } = parts;
    if (guests !== null && guests !== this.#observed?.guests) {
      this.#guests.observe(guests.map(({ vmid }) => vmid));
      // The flag is part of a guest's statistics, which Proxmox drops five minutes after its node has failed.
      const lacksFlag = ({ vmid, template, status }: PveGuestRow): boolean =>
        template === null && status === 'unknown' && this.#templateVmids.has(vmid);
      this.#correctedGuests = guests.some(lacksFlag)
        ? guests.map((row) => (lacksFlag(row) ? { ...row, template: true } : row))
        : null;
      this.#templateVmids = new Set([
        ...(this.#correctedGuests ?? guests).filter(({ template }) => template).map(({ vmid }) => vmid),
        ...this.#guests.unlisted.filter((vmid) => this.#templateVmids.has(vmid)),
      ]);
    }
    if (storages !== null && storages !== this.#observed?.storages)
      this.#storages.observe([...new Set(storages.map(({ storage }) => storage))]);
    this.#observed = parts;
    this.#guests.expire(retentionMs);
    this.#storages.expire(retentionMs);
    const hiddenCount = this.#guests.hidden.length + this.#storages.hidden.length;
    if (hiddenCount === this.#hiddenCount) return;
    this.#hiddenCount = hiddenCount;
    this.#options.accessChanged();
  }

  /** Asks Proxmox about missing objects, once per complete list from a node with quorum. Never rejects. */
  async checkDue({ clusters: [cluster], nodes }: FleetRecords): Promise<void> {
    if (cluster?.unlisted === undefined || computeCompleteness(cluster).guests !== 'complete') return;
    const { readAtMs } = cluster.sections.resources;
    if (this.#isChecking || readAtMs === this.#checkedListMs) return;
    this.#checkedListMs = readAtMs;
    this.#isChecking = true;
    const { get, changed } = this.#options;
    const nodeNames = nodes.map(({ name }) => name);
    const results = await Promise.all([
      this.#guests.checkDue((vmid) => explainMissingGuest(get, vmid)),
      this.#storages.checkDue((name) => explainMissingStorage(get, name, nodeNames)),
    ]);
    this.#isChecking = false;
    if (results.includes(true)) changed();
  }

  save(): { inventory: SavedInventory } {
    return {
      inventory: {
        guests: this.#guests.save(),
        storages: this.#storages.save(),
        templateVmids: [...this.#templateVmids],
      },
    };
  }

  restore({ inventory: { guests, storages, templateVmids } }: { inventory: SavedInventory }): void {
    this.#templateVmids = new Set(templateVmids);
    this.#guests.restore(guests);
    this.#storages.restore(storages);
    this.#observed = null;
  }
}
