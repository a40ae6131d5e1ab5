import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import { isNodeOffline } from '../../domain/states/nodeStates.ts';
import {
  isClustered,
  isSingleHost,
  offersCreation,
  showsOnlyGuests,
  usesHa,
} from '../../domain/summary/fleetShape.ts';
import { isInMaintenance } from '../../ha/prediction/maintenanceState.ts';
import type { ChangesSnapshot } from '../changes/changesPoller.ts';
import { listsApprovals } from '../changes/listsApprovals.ts';
import { hiddenClusterOperations } from '../operations/hiddenOperations.ts';
import { checkWriteAccess, inapplicableReason } from '../operations/operationChecks.ts';
import { suppressionRows } from '../silences/suppressionRows.ts';

/** Determines which commands have something to act on, so that the Command Palette can hide the others. */

type ClusterTest = (model: FleetModel, entry: ClusterEntry) => boolean;

const nodesOf = (model: FleetModel, { id }: ClusterEntry) =>
  [...model.index(id).ids.node].flatMap((nodeId) => model.node(nodeId) ?? []);

const hasOfflineNode: ClusterTest = (model, entry) =>
  nodesOf(model, entry).some((node) => isNodeOffline(node) === true);

const isReadOnly: ClusterTest = (model, { connection, record }) =>
  checkWriteAccess(model.permissions(connection.id), record.key) !== null;

/** Whether any guest passes `test`. For speed, only the guests in `unusualGuests` are checked. */
function hasUnusualGuest(model: FleetModel, clusterId: string, test: (guestId: string) => boolean): boolean {
  return [...model.index(clusterId).abnormalGuests].some(test);
}

/** A key is set if any cluster passes its test. The `when` clauses in package.json read it as `proxbox.has.<key>`. */
const clusterTests = {
  cluster: (_, entry) => isClustered(entry),
  ha: usesHa,
  realCluster: (_, { connection }) => connection.kind !== 'demo',
  readOnlyCluster: (model, entry) =>
    model.permissions(entry.connection.id)?.me == null ||
    isReadOnly(model, entry) ||
    entry.record.missingPrivileges.length > 0,
  writableCluster: (model, { connection, record }) =>
    model.permissions(connection.id)?.me?.writable_clusters.includes(record.key) === true,
  accessPage: (model, { connection }) => model.permissions(connection.id)?.supportsChanges === true,
  offlineNode: hasOfflineNode,
  offlineDemoNode: (model, entry) => entry.connection.kind === 'demo' && hasOfflineNode(model, entry),
  nodeInMaintenance: (model, entry) => nodesOf(model, entry).some((node) => isInMaintenance(node) === true),
  pausedGuest: (model, { id }) =>
    hasUnusualGuest(model, id, (guestId) => {
      const guest = model.guest(guestId);
      return guest !== undefined && inapplicableReason('resume', guest) === null;
    }),
  lockedGuest: (model, { id }) => hasUnusualGuest(model, id, (guestId) => model.guest(guestId)?.lock != null),
  haResource: (model, { id }) => model.index(id).ids.ha.size > 0,
  haError: (model, { id }) =>
    [...model.index(id).problems].some((recordId) => model.resource(recordId)?.state === 'error'),
  haRule: (model, { id }) => model.index(id).ids.rule.size > 0,
  haGroup: (model, { id }) => model.index(id).ids.group.size > 0,
  haRuleSupport: (_, { record }) => !hiddenClusterOperations(record).includes('create_ha_rule'),
  haGroupSupport: (_, { record }) => !hiddenClusterOperations(record).includes('create_ha_group'),
  armedHa: (_, { record }) => !hiddenClusterOperations(record).includes('disarm_ha'),
  disarmedHa: (_, { record }) => !hiddenClusterOperations(record).includes('arm_ha'),
} satisfies Record<string, ClusterTest>;

/** Returns the value of each context key, by its full name. */
export function paletteContext(model: FleetModel, nowMs: number): Readonly<Record<string, boolean>> {
  const entries = model.clusters();
  const values = {
    ...Object.fromEntries(
      Object.entries<ClusterTest>(clusterTests).map(([key, test]) => [
        key,
        entries.some((entry) => test(model, entry)),
      ]),
    ),
    creation: entries.length === 0 || entries.some(offersCreation),
    severalClusters: entries.length > 1,
    singleHost: isSingleHost(model),
    node: !showsOnlyGuests(entries),
    aggregator: model.connections.some(({ kind }) => kind === 'aggregator'),
    silence: suppressionRows(model, null, nowMs).length > 0,
  };
  return Object.fromEntries(Object.entries(values).map(([key, value]) => [`proxbox.has.${key}`, value]));
}

/** Returns the context keys that depend on requests and runs. */
export function changesContext(snapshots: readonly ChangesSnapshot[]): Readonly<Record<string, boolean>> {
  return {
    'proxbox.supportsChanges': snapshots.some(({ supportsChanges }) => supportsChanges === true),
    'proxbox.has.request': listsApprovals(snapshots),
    'proxbox.has.rollingUpdate': snapshots.some(({ rollingUpdates = [] }) => rollingUpdates.length > 0),
  };
}
