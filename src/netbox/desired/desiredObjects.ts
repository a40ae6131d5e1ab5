import type { Cluster } from '../../contract/model/cluster.ts';
import { mayBeTestCopy } from '../../contract/model/guests/testCopy.ts';
import { netboxFindingMessages } from '../netboxFindingMessages.ts';
import type { NetBoxSettings } from '../settings.ts';
import type { FleetSource } from '../source.ts';
import { protectedKinds } from '../syncModes.ts';
import { addCluster } from './clusterObjects.ts';
import { DesiredObjects } from './desired.ts';
import { addGuest } from './guestObjects.ts';
import { PluginRecords } from './pluginRecords.ts';
import { SharedObjects } from './sharedObjects.ts';

/** Builds the desired NetBox objects for these clusters. Clusters without current data are skipped. */
export function buildDesiredObjects(source: FleetSource, globalSettings: NetBoxSettings): DesiredObjects {
  const objects = new DesiredObjects(globalSettings.excludePrefixes);
  const shared = new SharedObjects(
    objects,
    source.records.clusters.flatMap(({ key }) => [...(source.tagColors.get(key) ?? [])]),
  );
  for (const cluster of source.records.clusters) {
    if (unavailableReason(cluster) !== null) continue;
    const tenant = globalSettings.tenants?.get(cluster.key);
    if (typeof tenant === 'string') {
      objects.addProblem(
        cluster.key,
        cluster.name,
        netboxFindingMessages.clusterSkipped.message({ reason: tenant }),
      );
      continue;
    }
    const settings = { ...globalSettings, ...globalSettings.endpoints?.get(cluster.key)?.syncOptions };
    const { modes = {} } = settings;
    const scope = addCluster(cluster, source, objects, shared, settings);
    objects.protect(scope.ref, protectedKinds('cluster', modes));
    for (const device of scope.devices.values()) objects.protect(device, protectedKinds('node', modes));
    const guests = source.records.guests
      .filter((guest) => guest.cluster === cluster.key)
      .sort((a, b) => a.vmid - b.vmid);
    const endpoint = settings.endpoints?.get(cluster.key);
    const records =
      endpoint === undefined || !settings.syncsPluginRecords
        ? null
        : new PluginRecords(scope, endpoint.id, objects, settings.overwrite);
    if (records === null && settings.syncsPluginRecords && settings.endpoints !== null)
      objects.addNote(cluster.key, cluster.name, netboxFindingMessages.noPluginEndpoint.message());
    records?.addCluster(source);
    for (const guest of guests) {
      if (mayBeTestCopy(guest) || (guest.template && settings.includeTemplates === false)) {
        objects.excluded.add(`vm:${guest.cluster}/${guest.vmid}`);
        continue;
      }
      const parts = source.guests.get(guest.id);
      const vm = addGuest(guest, parts, scope, objects, shared, settings);
      if (vm === null) continue;
      objects.protect(vm, protectedKinds(guest.template ? 'template' : 'vm', modes));
      records?.addGuest(guest, vm, parts === undefined || 'readError' in parts ? null : parts);
    }
    const extras = source.extras.get(cluster.key);
    if (extras !== undefined) records?.addJobs(extras);
  }
  return objects;
}

/** Returns the reason why a cluster cannot be compared with NetBox, or `null` if its nodes and guests were read. */
export function unavailableReason(cluster: Cluster): string | null {
  const { freshness, sections, duplicateOf } = cluster;
  if (duplicateOf !== null) return netboxFindingMessages.duplicateCluster({ cluster: duplicateOf });
  const error = freshness.error ?? sections.status.error ?? sections.resources.error;
  if (error !== null) return error.message;
  return freshness.lastSuccessMs === null ||
    sections.status.state !== 'read' ||
    sections.resources.state !== 'read'
    ? netboxFindingMessages.clusterNotPolled()
    : null;
}
