import type { Guest } from '../../contract/model/guest.ts';
import type { StateView, Tone } from '../../contract/stateView.ts';
import { displayedGuestState, displayedResourceState } from '../../domain/effective/displayedState.ts';
import type { GuestOutages } from '../../domain/effective/quorumLoss.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import type { Facets } from '../../domain/queries/searchTerms.ts';
import { hasUsableBackup } from '../../domain/states/backupStates.ts';
import { haManagedState } from '../../domain/states/guestStates.ts';
import { isProblemTone, notReportedState } from '../../domain/states/states.ts';
import { sidOf } from '../../ha/prediction/guestIds.ts';
import { naturalKey } from '../table/sortedRows.ts';
import type { BackupSummary } from './backupSummary.ts';
import { backupOf } from './backupSummary.ts';
import type { AddressList } from './guestAddresses.ts';

/** Builds the row of one guest in the guest table. */

/** A snapshot counts as old after this many days. */
export const oldSnapshotDays = 30;

/** What the rows of one cluster have in common. */
export interface ClusterRowContext {
  entry: ClusterEntry;
  name: string;
  /** The position among the clusters, by name. */
  rank: number;
  /** The names that `cluster:` matches. */
  terms: readonly string[];
  /** The guests that should be running but are not, each with the tone of its outage. */
  downGuestTones: ReadonlyMap<string, Tone>;
  outages: GuestOutages;
  /** `undefined` until the server has responded, and `null` if that failed. */
  backupSummaries: ReadonlyMap<number, BackupSummary> | null | undefined;
  addresses: ReadonlyMap<number, AddressList> | null | undefined;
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
  readonly #flags = new Map<string, ReadonlySet<string>>();
  readonly #lists = new Map<string, readonly string[]>();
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
    const isDown = owner.downGuestTones.has(id);
    const backupSummary = owner.backupSummaries?.get(guest.vmid);
    const addresses = owner.addresses?.get(guest.vmid);
    // Proxmox reports templates as stopped, but they should not match `is:stopped`.
    const status = guest.template ? '' : (guest.status ?? '');
    const isProblem = isProblemTone(base.tone) || isProblemTone(haState.tone) || isProblemTone(state.tone);
    const isCurrent = reported.tone !== 'unknown';
    const unknownFlags = owner.outages.has(id) ? ' state-unknown outage' : ' state-unknown outage-unknown';
    const downFlags = isDown ? ' down outage' : isCurrent || guest.template ? '' : unknownFlags;
    const flags = `${guestFlags(guest)}${downFlags}${isProblem ? ' problem' : ''}${backupFlags(guest, backupSummary, nowMs)}${addresses === undefined ? ' address-unknown' : ''}`;
    const states = `${state.label}\n${base.label}\n${status}\n${resourceId === undefined ? '' : `${haState.label}\n${resource?.state ?? ''}`}`;
    const tags = guest.tags.join('\n');
    const { name, node, pool } = guest;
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
      searchText: [entry.record.name, name, sidOf(guest), node, tags, pool, addresses?.searchText]
        .join('\n')
        .toLowerCase(),
      facets: cached(this.#facets, [...owner.terms, states, node, tags, pool, flags].join('\0'), () => ({
        states: cached(this.#lists, states, toLowerCaseList),
        cluster: owner.terms,
        node: node?.toLowerCase() ?? null,
        tags: cached(this.#lists, tags, toLowerCaseList),
        pool: pool?.toLowerCase() ?? null,
        flags: cached(this.#flags, flags, (text) => new Set(text.split(' '))),
      })),
    };
  }
}

/** Whether the guest's oldest snapshot is older than {@link oldSnapshotDays}. */
export function hasOldSnapshot({ oldestSnapshotMs }: BackupSummary, nowMs: number): boolean {
  return oldestSnapshotMs !== null && nowMs - oldestSnapshotMs > oldSnapshotDays * 86_400_000;
}

/** Returns the basic `is:` filter flags of a guest, separated by spaces. */
function guestFlags({ kind, template, status, haManaged }: Guest): string {
  const type = kind === 'qemu' ? ' vm' : kind === 'lxc' ? ' ct' : '';
  const run = !template && (status === 'running' || status === 'stopped') ? ` ${status}` : '';
  return `guest${type}${run}${template ? ' template' : ' console'}${haManaged === 'managed' ? ' ha' : ''}`;
}

/** Templates are not expected to have backups. */
function backupFlags(guest: Guest, backupSummary: BackupSummary | undefined, nowMs: number): string {
  const { template } = guest;
  const isUsable = hasUsableBackup(backupOf({ guest, backupSummary }));
  const backups = isUsable === null ? ' backup-unknown' : isUsable ? '' : ' no-backup';
  if (backupSummary === undefined)
    return template ? ' snapshots-unknown' : `${backups} backup-job-unknown snapshots-unknown`;
  const { jobState, snapshotCount, oldestSnapshotMs } = backupSummary;
  const isAgeKnown = snapshotCount === 0 || oldestSnapshotMs !== null;
  const snapshots = hasOldSnapshot(backupSummary, nowMs)
    ? ' old-snapshot'
    : isAgeKnown
      ? ''
      : ' snapshots-unknown';
  if (template) return snapshots;

  const job = jobState === 'noJob' ? ' no-backup-job' : jobState === 'unknown' ? ' backup-job-unknown' : '';
  return `${snapshots}${backups}${job}`;
}

function toLowerCaseList(lines: string): string[] {
  return lines.toLowerCase().split('\n');
}

function cached<T>(cache: Map<string, T>, key: string, create: (key: string) => T): T {
  const existing = cache.get(key);
  if (existing !== undefined) return existing;
  const value = create(key);
  cache.set(key, value);
  return value;
}
