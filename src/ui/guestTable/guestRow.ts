import type { Guest } from '../../contract/model/guests/guest.ts';
import type { GuestUsage } from '../../contract/model/guests/guestUsage.ts';
import type { StateView, Tone } from '../../contract/stateView.ts';
import { displayedGuestState, displayedResourceState } from '../../domain/effective/displayedState.ts';
import type { GuestOutages } from '../../domain/effective/quorumLoss.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import { guestFacets, guestSearchText } from '../../domain/queries/guestFacets.ts';
import type { Facets } from '../../domain/queries/searchTerms.ts';
import { haManagedState } from '../../domain/states/guestStates.ts';
import { notReportedState } from '../../domain/states/states.ts';
import { naturalKey } from '../table/sortedRows.ts';
import type { BackupSummary } from './backupSummary.ts';
import type { AddressList } from './guestAddresses.ts';

/** Builds the row of one guest in the guest table. */

/** What the rows of one cluster have in common. */
export interface ClusterRowContext {
  entry: ClusterEntry;
  name: string;
  /** The position among the clusters, by name. */
  rank: number;
  /** The guests that should be running but are not, each with the tone of its outage. */
  downGuestTones: ReadonlyMap<string, Tone>;
  outages: GuestOutages;
  /** `undefined` until the server has responded, and `null` if that failed. */
  backupSummaries: ReadonlyMap<number, BackupSummary> | null | undefined;
  addresses: ReadonlyMap<number, AddressList> | null | undefined;
  usage: ReadonlyMap<number, GuestUsage> | null | undefined;
}

/**
 * A guest with everything that the table sorts and filters by. Rows are updated in place, so that the selection
 * survives updates.
 */
export interface GuestRow {
  readonly id: string;
  readonly owner: ClusterRowContext;
  readonly guest: Guest;
  readonly state: StateView;
  /** The state of the HA resource, or else whether HA manages the guest. */
  readonly haState: StateView;
  /** Whether the guest's status and usage are current. */
  readonly isCurrent: boolean;
  /** Whether its state is unknown, and it was stopped when it was last seen. */
  readonly wasStopped: boolean;
  readonly backupSummary: BackupSummary | undefined;
  readonly addresses: AddressList | undefined;
  readonly nameKey: string | null;
  readonly nodeKey: string | null;
  readonly tagsKey: string | null;
  /** In lowercase. */
  readonly searchText: string;
  /** Rows with equal facets share one object. */
  readonly facets: Facets;
}

/** Builds rows. It shares equal values between them, because a table can have 100,000. */
export class GuestRowFactory {
  readonly #model: FleetModel;
  readonly #facets = new Map<string, Facets>();
  readonly #keys = new Map<string, string>();
  readonly #haStates = new Map<string, StateView>();

  constructor(model: FleetModel) {
    this.#model = model;
  }

  create(id: string, guest: Guest, owner: ClusterRowContext, nowMs: number): GuestRow {
    const model = this.#model;
    const { entry } = owner;
    const reported = model.state(id) ?? notReportedState();
    const base = model.health(id)?.state ?? reported;
    const resourceId = guest.haManaged === 'notManaged' ? undefined : model.resourceIdOf(id);
    const reportedHaState =
      (resourceId === undefined ? undefined : model.state(resourceId)) ??
      cached(this.#haStates, guest.haManaged, () => haManagedState(guest));
    const resource = resourceId === undefined ? undefined : model.resource(resourceId);
    // Without quorum, the status column already shows the outage.
    const haState =
      resource === undefined || owner.outages.has(id)
        ? reportedHaState
        : displayedResourceState(model, entry.id, resource, reportedHaState);
    const state = guest.template ? base : displayedGuestState(model, entry.id, id, reported);
    const backupSummary = owner.backupSummaries?.get(guest.vmid);
    const addresses = owner.addresses?.get(guest.vmid);
    const isCurrent = reported.tone !== 'unknown';
    const facets = guestFacets(model, { id, guest, entry, protection: backupSummary }, nowMs);
    const flags = [...facets.flags, ...(addresses === undefined ? ['address-unknown'] : [])];
    const tags = guest.tags.join('\n');
    const { name, node, pool, status } = guest;
    return {
      id,
      owner,
      guest,
      state,
      haState,
      isCurrent,
      wasStopped:
        state.tone === 'unknown' &&
        (status === 'unknown' ? model.transitionOf(id)?.status : status) === 'stopped',
      backupSummary,
      addresses,
      nameKey: name === null ? null : naturalKey(name),
      nodeKey: node === null ? null : cached(this.#keys, node, naturalKey),
      tagsKey: tags === '' ? null : cached(this.#keys, tags, naturalKey),
      searchText: `${guestSearchText(entry, guest)}\n${addresses?.searchText.toLowerCase() ?? ''}`,
      facets: cached(
        this.#facets,
        [facets.cluster, facets.states, node, tags, pool, flags, facets.snapshots].join('\0'),
        () => ({ ...facets, flags: new Set(flags) }),
      ),
    };
  }
}

function cached<T>(cache: Map<string, T>, key: string, create: (key: string) => T): T {
  const existing = cache.get(key);
  if (existing !== undefined) return existing;
  const value = create(key);
  cache.set(key, value);
  return value;
}
