import type { Guest } from '../../contract/model/guests/guest.ts';
import { needsBackup } from '../../contract/model/guests/testCopy.ts';
import type { GuestCoverage } from '../../contract/model/storage/backupCoverage.ts';
import { sidOf } from '../../ha/prediction/guestIds.ts';
import { displayedResourceState, displayedState } from '../effective/displayedState.ts';
import { effectiveState } from '../effective/effectiveState.ts';
import { outagesWithoutQuorum } from '../effective/quorumLoss.ts';
import type { ClusterEntry, FleetModel } from '../fleet/fleetModel.ts';
import { hasOldSnapshot } from '../snapshots/removalDate.ts';
import { hasUsableBackup } from '../states/backupStates.ts';
import { isProblemTone } from '../states/states.ts';
import type { Flag } from './filters.ts';
import type { Facets } from './searchTerms.ts';

/** Determines what the filters of a query see of a guest. */

/** A guest's backup job and snapshots, which its record does not contain. */
export interface GuestProtection extends Pick<Guest, 'backup'> {
  readonly jobState: GuestCoverage['state'];
  /** `null` if the snapshots are unknown. */
  readonly snapshotNames: readonly string[] | null;
  readonly oldestSnapshotMs: number | null;
}

/** Selects what searches need from a guest's backup report. */
export function toProtection({ backup, state, snapshots }: GuestCoverage): GuestProtection {
  return {
    backup,
    jobState: state,
    snapshotNames: snapshots?.map(({ name }) => name) ?? null,
    oldestSnapshotMs: snapshots?.find(({ takenAtMs }) => takenAtMs !== null)?.takenAtMs ?? null,
  };
}

/** A guest, and what has been loaded about it on demand. */
export interface QueriedGuest {
  readonly id: string;
  readonly guest: Guest;
  readonly entry: ClusterEntry;
  readonly protection: GuestProtection | undefined;
}

/** Returns the facets of a guest. */
export function guestFacets(model: FleetModel, queried: QueriedGuest, nowMs: number): Facets {
  const { id, guest, entry } = queried;
  const state = effectiveState(model, id);
  const resourceId = guest.haManaged === 'notManaged' ? undefined : model.resourceIdOf(id);
  const resource = resourceId === undefined ? undefined : model.resource(resourceId);
  const haState = resourceId === undefined ? undefined : model.state(resourceId);
  const views = [
    displayedState(model, id),
    resource && haState && displayedResourceState(model, entry.id, resource, haState),
  ].filter((view) => view !== undefined);
  const isOutage = state === 'down' || state === 'frozen' || outagesWithoutQuorum(model, entry.id).has(id);
  const hasProblem = [...views, model.health(id)?.state].some((view) =>
    isProblemTone(view?.tone ?? 'neutral'),
  );
  const flags: (Flag | false)[] = [
    'guest',
    state,
    guest.kind === 'qemu' && 'vm',
    guest.kind === 'lxc' && 'ct',
    !guest.template && 'console',
    guest.haManaged === 'managed' && 'ha',
    hasProblem && 'problem',
    isOutage && 'outage',
    state === 'unknown' && 'state-unknown',
    state === 'unknown' && !isOutage && 'outage-unknown',
    ...protectionFlags(queried, nowMs),
  ];
  // Proxmox also reports templates as stopped, and frozen or lost guests as running.
  const status = guest.template || guest.status === 'running' ? null : guest.status;
  return {
    states: [state, status, resource?.state, ...views.map(({ label }) => label)].flatMap(
      (word) => word?.toLowerCase() ?? [],
    ),
    cluster: clusterTerms(entry),
    node: guest.node?.toLowerCase() ?? null,
    tags: guest.tags.map((tag) => tag.toLowerCase()),
    pool: guest.pool?.toLowerCase() ?? null,
    snapshots: queried.protection?.snapshotNames?.map((name) => name.toLowerCase()),
    flags: new Set(flags.filter((flag) => flag !== false)),
  };
}

/** Returns the lowercase text that the words of a query are looked for in. */
export function guestSearchText({ record }: ClusterEntry, guest: Guest): string {
  return [record.name, guest.name, sidOf(guest), guest.node, ...guest.tags, guest.pool]
    .join('\n')
    .toLowerCase();
}

function protectionFlags({ guest, protection }: QueriedGuest, nowMs: number): (Flag | false)[] {
  const areSnapshotsKnown = protection?.snapshotNames?.length === 0 || protection?.oldestSnapshotMs != null;
  const snapshots = areSnapshotsKnown
    ? hasOldSnapshot(protection, nowMs) && 'old-snapshot'
    : 'snapshots-unknown';
  if (!needsBackup(guest)) return [snapshots];
  const isUsable = hasUsableBackup({ backup: guest.backup ?? protection?.backup });
  const { jobState = 'unknown' } = protection ?? {};
  return [
    snapshots,
    isUsable === null && 'backup-unknown',
    isUsable === false && 'no-backup',
    guest.backup?.health === 'awaitingFirst' && 'awaiting-backup',
    guest.backup?.health === 'atRisk' && 'backup-at-risk',
    jobState === 'noJob' && 'no-backup-job',
    jobState === 'unknown' && 'backup-job-unknown',
  ];
}

/** Returns the names of a cluster that `cluster:` matches, in lowercase. */
export function clusterTerms(entry: ClusterEntry): readonly string[] {
  return [
    entry.record.name.toLowerCase(),
    entry.record.key.toLowerCase(),
    entry.connection.name.toLowerCase(),
  ];
}
