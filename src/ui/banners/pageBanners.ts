import type { Banner } from '../../contract/pages/pageElements.ts';
import { toneRank } from '../../contract/stateView.ts';
import type { AlarmKind } from '../../domain/alarms/alarmKinds.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import { addressBanners } from './addressBanners.ts';
import { alarmBanners } from './alarmBanners.ts';
import { connectionBanners } from './connectionBanners.ts';
import {
  duplicateBanners,
  missingPrivilegeBanners,
  sectionBanners,
  transportBanners,
} from './dataBanners.ts';
import { groupMigrationBanners } from './groupMigrationBanners.ts';

/**
 * Returns all banners for the top of a page: the alarm banner, then notices about connections and incomplete data.
 *
 * @param guestId the guest that the page shows; alarms of other guests are then omitted.
 * @param isFleetPage whether the page shows all clusters.
 * @param preferredAlarmKinds the alarms that concern the selected tab, which take precedence within their severity.
 */
export function pageBanners(
  model: FleetModel,
  clusters: readonly ClusterEntry[],
  nowMs: number,
  guestId: string | null = null,
  isFleetPage = false,
  preferredAlarmKinds: readonly AlarmKind[] = [],
): Banner[] {
  return [
    ...alarmBanners(model, clusters, guestId, isFleetPage, preferredAlarmKinds).filter(
      ({ id }) => !clusters.some((entry) => isMissingPrivilegeAlarm(entry, id)),
    ),
    ...noticeBanners(model, clusters, nowMs),
  ];
}

/** Returns the notices about the connections and the data of these clusters, most severe first. */
export function noticeBanners(model: FleetModel, clusters: readonly ClusterEntry[], nowMs: number): Banner[] {
  const connections = new Map(clusters.map(({ connection }) => [connection.id, connection]));
  return sortBanners([
    ...[...connections.values()].flatMap((connection) => connectionBanners(connection)),
    ...clusters.flatMap((entry) => clusterBanners(model, entry, nowMs)),
  ]);
}

/** Whether this is the cluster's "permission denied" alarm, which the more detailed privilege banner replaces. */
function isMissingPrivilegeAlarm(entry: ClusterEntry, alarmId: string): boolean {
  return (
    alarmId === `connection ${entry.id}` &&
    entry.record.freshness.error?.code === 'forbidden' &&
    missingPrivilegeBanners(entry).length > 0
  );
}

/** Sorts banners by tone, most severe first. */
export function sortBanners(banners: readonly Banner[]): Banner[] {
  return [...banners].sort((a, b) => toneRank[b.tone] - toneRank[a.tone]);
}

function clusterBanners(model: FleetModel, entry: ClusterEntry, nowMs: number): Banner[] {
  const context = model.context(entry.id, nowMs);
  if (context === undefined) return [];
  return [
    ...groupMigrationBanners(model, entry, context),
    ...transportBanners(entry),
    ...addressBanners(model, entry, nowMs),
    ...sectionBanners(entry),
    ...missingPrivilegeBanners(entry),
    ...duplicateBanners(entry),
  ];
}

/** Returns the notices of servers that have not reported any cluster. */
export function emptyConnectionBanners(model: FleetModel): Banner[] {
  const empty = model.connections.filter(({ connection }) => connection.store.list('clusters').size === 0);
  return sortBanners(empty.flatMap(connectionBanners));
}

/** Whether a notice is about missing data that an alarm of its cluster already reports. */
export function repeatsAlarm(model: FleetModel, { id }: Banner): boolean {
  const [clusterId = '', topic] = id.split('/');
  const kinds: readonly AlarmKind[] =
    topic === 'section'
      ? ['statusUnavailable', 'haStatusIncomplete']
      : topic === 'privileges'
        ? ['accessReduced']
        : [];
  return kinds.some((kind) => model.alarms.forCluster(clusterId).some((alarm) => alarm.kind === kind));
}
