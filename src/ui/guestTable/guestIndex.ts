import { compareNatural } from '../../base/text.ts';
import { downGuests } from '../../domain/effective/downGuests.ts';
import { changedOutages, outagesWithoutQuorum } from '../../domain/effective/quorumLoss.ts';
import { clusterDisplayName } from '../../domain/fleet/clusterNames.ts';
import type { ClusterEntry, FleetModel, ModelChange } from '../../domain/fleet/fleetModel.ts';
import { staleRecordScope } from '../../domain/model/missingSections.ts';
import { clusterTerms } from '../../domain/queries/guestFacets.ts';
import { pairedIds } from '../tree/guestPairs.ts';
import type { GuestDetails } from './guestDetails.ts';
import { ClusterColumns, GuestFilter } from './guestFilter.ts';
import { type ClusterRowContext, type GuestRow, GuestRowFactory } from './guestRow.ts';

/** Maintains the unfiltered rows of the guest table as the fleet changes. */

/** The guests that a table covers: those of all clusters, of one cluster, or of one of its nodes. */
export interface GuestScope {
  readonly clusterId?: string | undefined;
  /** The name of a node of that cluster. */
  readonly node?: string | undefined;
}

interface ClusterRows extends ClusterRowContext {
  readonly byId: Map<string, GuestRow>;
  /** The rows by VMID; `null` after a row was added or removed, or a searchable property has changed. */
  columns: ClusterColumns | null;
  /** The guests whose rows are outdated. */
  readonly dirty: Set<string>;
  /** Whether every row needs rebuilding. The guest IDs are added to `dirty` when `rebuild` reaches this cluster. */
  isAllDirty: boolean;
  /** The properties of the cluster that affect all of its rows. */
  signature: string;
}

/** Maintains the rows of the guests in a scope. It rebuilds only the rows that have changed, a limited number at a time. */
export class GuestIndex {
  readonly #model: FleetModel;
  readonly #scope: GuestScope;
  readonly #details: GuestDetails;
  readonly #factory: GuestRowFactory;
  #clusters = new Map<string, ClusterRows>();
  #filter: GuestFilter | null = null;

  constructor(model: FleetModel, scope: GuestScope, details: GuestDetails) {
    this.#model = model;
    this.#scope = scope;
    this.#details = details;
    this.#factory = new GuestRowFactory(model);
  }

  /** The clusters in the scope, by name. */
  get clusters(): ClusterEntry[] {
    return [...this.#clusters.values()].map(({ entry }) => entry);
  }

  /**
   * The filter over all rows. The same instance is returned until a row is added or removed, or a row's searchable
   * fields change.
   */
  get filter(): GuestFilter {
    this.#filter ??= new GuestFilter([...this.#clusters.values()].map(columnsOf));
    return this.#filter;
  }

  /** The number of guests in the scope, including those that have no row yet. */
  get guestCount(): number {
    return [...this.#clusters.keys()].reduce((sum, id) => sum + this.#guestIds(id).size, 0);
  }

  /** Whether the row's guest still exists in the scope. */
  has(row: GuestRow): boolean {
    return this.#clusters.get(row.owner.entry.id)?.byId.get(row.id) === row;
  }

  /** Marks the rows that a change of the model affects as outdated. */
  invalidate({ changed, removed, contexts }: ModelChange): void {
    for (const clusterId of contexts) {
      const cluster = this.#clusters.get(clusterId);
      if (cluster !== undefined) cluster.isAllDirty = true;
    }
    for (const ids of [changed, removed])
      for (const id of ids) {
        const guestId = id.startsWith('ha:') ? pairedIds(id)[0] : id;
        if (guestId?.startsWith('guest:') !== true) continue;
        const clusterId = `cluster:${guestId.slice('guest:'.length, guestId.lastIndexOf('/'))}`;
        this.#clusters.get(clusterId)?.dirty.add(guestId);
      }
  }

  /** Picks up changes of the clusters, their alarms and their details. Call it before {@link rebuild}. */
  syncClusters(): void {
    const model = this.#model;
    const { clusterId } = this.#scope;
    const entries = model
      .clusters()
      .filter(({ id }) => clusterId === undefined || id === clusterId)
      .sort((a, b) => compareNatural(a.record.name, b.record.name) || (a.id < b.id ? -1 : 1));
    const previousClusters = this.#clusters;
    this.#clusters = new Map(
      entries.map((entry, rank) => [entry.id, this.#sync(entry, rank, previousClusters)]),
    );
    if ([...previousClusters.keys()].join('\n') !== [...this.#clusters.keys()].join('\n'))
      this.#filter = null;
  }

  /** Rebuilds up to `limit` outdated rows. Returns whether all rows are current. */
  rebuild(limit: number, nowMs: number): boolean {
    let remaining = limit;
    for (const cluster of this.#clusters.values()) {
      if (cluster.isAllDirty) for (const id of this.#guestIds(cluster.entry.id)) cluster.dirty.add(id);
      cluster.isAllDirty = false;
      for (const id of cluster.dirty) {
        if (remaining-- === 0) return false;
        cluster.dirty.delete(id);
        this.#rebuildRow(cluster, id, nowMs);
      }
      // Build the columns here, so that this work is also spread over several turns of the event loop.
      columnsOf(cluster);
    }
    return true;
  }

  #sync(entry: ClusterEntry, rank: number, previousClusters: ReadonlyMap<string, ClusterRows>): ClusterRows {
    const model = this.#model;
    const { id, record } = entry;
    const next = {
      entry,
      rank,
      name: clusterDisplayName(model, entry),
      downGuestTones: downGuests(model, id),
      outages: outagesWithoutQuorum(model, id),
      backupSummaries: this.#details.backupSummaries.get(id)?.value,
      addresses: this.#details.addresses.get(id)?.value,
      usage: this.#details.usage.get(id)?.value,
      signature: [
        ...clusterTerms(entry),
        model.staleReason(id),
        staleRecordScope('guest', record),
        staleRecordScope('ha', record),
      ].join('\n'),
    };
    const existing = previousClusters.get(id);
    const cluster: ClusterRows = existing ?? {
      ...next,
      byId: new Map(),
      columns: null,
      dirty: new Set(),
      isAllDirty: true,
    };
    const isOutdated =
      existing?.signature !== next.signature ||
      existing.backupSummaries !== next.backupSummaries ||
      existing.addresses !== next.addresses ||
      existing.usage !== next.usage;
    for (const guestId of [...cluster.downGuestTones.keys(), ...next.downGuestTones.keys()])
      if (cluster.downGuestTones.get(guestId) !== next.downGuestTones.get(guestId))
        cluster.dirty.add(guestId);
    for (const guestId of changedOutages(cluster.outages, next.outages)) cluster.dirty.add(guestId);
    Object.assign(cluster, next);
    if (isOutdated) cluster.isAllDirty = true;
    return cluster;
  }

  #guestIds(clusterId: string): ReadonlySet<string> {
    const index = this.#model.index(clusterId);
    const { node } = this.#scope;
    return node === undefined ? index.ids.guest : index.guestsOn(node);
  }

  #rebuildRow(cluster: ClusterRows, id: string, nowMs: number): void {
    const guest = this.#model.guest(id);
    const existing = cluster.byId.get(id);
    const { node } = this.#scope;
    const isInScope = guest !== undefined && (node === undefined || guest.node === node);
    const row = isInScope ? this.#factory.create(id, guest, cluster, nowMs) : undefined;
    const hasSameSearchFields = existing?.facets === row?.facets && existing?.searchText === row?.searchText;
    if (row === undefined) cluster.byId.delete(id);
    else cluster.byId.set(id, existing === undefined ? row : Object.assign(existing, row));
    if (hasSameSearchFields) return;
    cluster.columns = null;
    this.#filter = null;
  }
}

function columnsOf(cluster: ClusterRows): ClusterColumns {
  cluster.columns ??= new ClusterColumns(
    [...cluster.byId.values()].sort((a, b) => a.guest.vmid - b.guest.vmid),
  );
  return cluster.columns;
}
