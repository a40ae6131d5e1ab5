import type { FleetRecords } from '../../contract/model/fleet.ts';
import { HttpFailure } from '../../http/httpFailure.ts';
import { buildDesiredObjects, unavailableReason } from '../../netbox/desired/desiredObjects.ts';
import type { AdoptionPredicate } from '../../netbox/matching/match.ts';
import { withClusterBinding } from '../../netbox/reconcile/clusterBinding.ts';
import type { NetBoxPlan } from '../../netbox/reconcile/plan.ts';
import { reconcile } from '../../netbox/reconcile/reconcile.ts';
import { withRestorations } from '../../netbox/reconcile/restoration.ts';
import type { PluginEndpoint } from '../../netbox/settings.ts';
import type { FleetSource } from '../../netbox/source.ts';
import { withoutDisabledModes } from '../../netbox/syncModes.ts';
import { allSettledOrThrow } from './allSettledOrThrow.ts';
import { findRestorations } from './deletedVms/findRestorations.ts';
import type { NetBoxClient } from './netboxClient.ts';
import { readRelease } from './openNetBox.ts';
import { matchClusterEndpoints, readPluginEndpoints } from './pluginSettings/pluginEndpoints.ts';
import { applyPluginRules } from './pluginSettings/pluginRules.ts';
import {
  canFilterByGuest,
  readClusterMembers,
  readClusters,
  readDeletionCascade,
  readGuests,
  readMatchCandidates,
  readTagsAndCustomFields,
} from './read/readNetBox.ts';
import { readTenants } from './read/readTenants.ts';
import type { ResolvedNetBox } from './resolveNetBox.ts';
import { selectRecords, subjectOfGuest } from './subjects.ts';

/** Reads Proxmox and NetBox, and computes their differences. */

/** The steps of a sync, in order. */
export type SyncStep = 'waiting' | 'clusters' | 'guests' | 'netbox' | 'writing';

export interface SyncProgress {
  readonly step: SyncStep;
  readonly done: number;
  /** `null` while it is unknown. */
  readonly total: number | null;
}

/** The interface through which a comparison reads the Proxmox clusters. */
export interface FleetAccess {
  /** Polls the clusters, nodes and guests again. */
  refresh(): Promise<FleetRecords>;
  /**
   * Reads the configurations and agent data that the records do not contain.
   *
   * @param withExtras whether to also read the data that only the plugin stores
   */
  readDetails(records: FleetRecords, withExtras: boolean): Promise<FleetSource>;
}

export interface ComparisonOptions {
  readonly client: NetBoxClient;
  readonly config: Pick<
    ResolvedNetBox,
    'overwrite' | 'sites' | 'followsPlugin' | 'requested' | 'parsesMetadata'
  > &
    Partial<Pick<ResolvedNetBox, 'tenants' | 'vrfs' | 'mappings' | 'excludePrefixes' | 'includeTemplates'>>;
  /** Used only after NetBox has passed the version check. */
  readonly fleet: FleetAccess;
  /**
   * Keys of the guests and nodes (`vm:prod/105`) that changed since the last sync, or `null` for a full comparison.
   * Only these are read from Proxmox and NetBox. Effects on other guests, such as a moved address, and the plugin's
   * records need a full comparison.
   */
  readonly changed: ReadonlySet<string> | null;
  readonly shouldAdopt: AdoptionPredicate;
  /** Whether to read the full deletion cascade for every orphaned VM, rather than only for the marked ones. */
  readonly shouldPreviewAllOrphans?: boolean;
  readonly onProgress: (progress: SyncProgress) => void;
}

/** A cluster that a comparison skipped, with the reason. */
export interface UnavailableCluster {
  readonly cluster: string;
  readonly reason: string;
}

export interface Comparison {
  readonly plan: NetBoxPlan;
  readonly unavailableClusters: readonly UnavailableCluster[];
  /** Each cluster's Proxmox endpoint in the plugin, where one was found. */
  readonly endpoints: ReadonlyMap<string, PluginEndpoint>;
  /** The NetBox version. */
  readonly version: string;
}

/** Reads Proxmox and NetBox and returns the difference. Writes to neither. */
export async function compareWithNetBox(options: ComparisonOptions): Promise<Comparison> {
  const { client, config, fleet, changed, onProgress } = options;
  const actual = await readClusters(client).catch(async (error: unknown) => {
    // If NetBox rejects the token altogether, report that instead of an error about clusters.
    if (!(error instanceof HttpFailure)) await client.get('/status/');
    throw error;
  });
  const release = await readRelease(client);
  // Both sides are slow and mostly independent, so they are read in parallel.
  const [allRecords, { endpoints: registeredEndpoints, syncOptions }, tenants] = await allSettledOrThrow([
    fleet.refresh(),
    readPluginEndpoints(client, actual, config),
    readTenants(client, config.tenants ?? {}),
    readTagsAndCustomFields(client, actual, changed !== null),
  ]);
  const changedSubjects = canFilterByGuest(actual) ? changed : null;
  const records = changedSubjects === null ? allRecords : selectRecords(allRecords, changedSubjects);
  const { clusters } = records;
  const settings = {
    ...syncOptions,
    sites: new Map(Object.entries(config.sites)),
    tenants,
    vrfs: config.vrfs ?? {},
    excludePrefixes: config.excludePrefixes ?? [],
    includeTemplates: config.includeTemplates ?? true,
    hasVmTypes: release.hasVmTypes,
    endpoints:
      registeredEndpoints === null
        ? null
        : await matchClusterEndpoints(client, registeredEndpoints, allRecords, actual),
    syncsPluginRecords: changed === null,
  };
  const isCompared = (cluster: (typeof clusters)[number]): boolean =>
    isComplete(cluster) && typeof tenants.get(cluster.key) !== 'string';
  const matchOptions = {
    shouldAdopt: options.shouldAdopt,
    mappings: new Map(Object.entries(config.mappings ?? {})),
    loadedClusters: new Set(
      changedSubjects === null ? clusters.filter(isCompared).map(({ key }) => key) : [],
    ),
  };
  const emptySource = { guests: new Map(), nodes: new Map(), extras: new Map(), tagColors: new Map() };
  const sourcePromise = fleet.readDetails(
    records,
    changed === null && registeredEndpoints !== null && registeredEndpoints.length > 0,
  );
  const desiredPromise = sourcePromise.then((source) => {
    onProgress({ step: 'netbox', done: 0, total: null });
    return buildDesiredObjects(source, settings);
  });
  const [desired] = await allSettledOrThrow([
    desiredPromise,
    changedSubjects === null
      ? readClusterMembers(client, buildDesiredObjects({ records, ...emptySource }, settings), actual)
      : desiredPromise.then((objects) =>
          readGuests(client, objects, actual, (settings.endpoints?.size ?? 0) > 0, matchOptions),
        ),
  ]);
  const parsesMetadata = config.parsesMetadata === true;
  await applyPluginRules(desired, {
    client,
    source: await sourcePromise,
    settings,
    actual,
    matchOptions,
    parsesMetadata,
  });
  await readMatchCandidates(client, desired, actual, matchOptions);
  const unavailableClusters = clusters.flatMap((cluster): UnavailableCluster[] => {
    const reason = unavailableReason(cluster);
    return reason === null ? [] : [{ cluster: cluster.key, reason }];
  });
  const draft = reconcile(desired, actual, matchOptions);
  const deletableVmIds = draft.orphans
    .filter(({ isMarked }) => isMarked || options.shouldPreviewAllOrphans === true)
    .map(({ id }) => id);
  let plan = (await readDeletionCascade(client, actual, draft, deletableVmIds))
    ? reconcile(desired, actual, matchOptions)
    : draft;
  for (const cluster of clusters)
    plan = withClusterBinding(plan, cluster, settings.endpoints?.get(cluster.key), actual);
  // A branch has a change log of its own.
  if (registeredEndpoints !== null)
    plan = withRestorations(
      plan,
      await client.inMainSchema(() => findRestorations(client, plan, desired, actual)),
    );
  const templates = new Set(records.guests.filter(({ template }) => template).map(subjectOfGuest));
  return {
    plan: withoutDisabledModes(
      plan,
      (key) => (settings.endpoints?.get(key)?.syncOptions ?? settings).modes,
      templates,
    ),
    unavailableClusters,
    endpoints: settings.endpoints ?? new Map(),
    version: release.version,
  };
}

/** Whether a cluster's guest list is complete and current. A cluster without quorum returns outdated data. */
function isComplete(cluster: FleetRecords['clusters'][number]): boolean {
  const { state } = cluster.quorum;
  return (
    unavailableReason(cluster) === null &&
    cluster.sections.resources.droppedRows === 0 &&
    (state === 'quorate' || state === 'standalone')
  );
}
