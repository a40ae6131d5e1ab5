import type { Clock } from '../../../base/clock.ts';
import { replicationOf } from '../../../contract/model/replicationOf.ts';
import { vmidOf } from '../../../domain/alarms/guestNames.ts';
import { offlineNodeGuests } from '../../../domain/alarms/rules/offlineNodeGuests.ts';
import { chooseRecovery } from '../../../domain/effective/chooseRecovery.ts';
import type { AlarmEngine } from '../../alarms/engine/alarmEngine.ts';
import { hasRun } from '../../changes/workflows/recovery/lostGuests.ts';
import type { RecoverySources } from '../../changes/workflows/recovery/recoverySources.ts';
import type { BackupInventory } from '../../collect/backups/backupInventory.ts';
import type { FleetCollector } from '../../collect/collector.ts';
import type { FleetAddressIndex } from '../../collect/details/fleetAddressIndex.ts';
import type { BackupSources, FleetBackupReader } from '../../collect/details/fleetBackups.ts';
import { VmidTimelines } from '../../collect/vmids/vmidTimeline.ts';
import type { HistoryStore } from '../../store/records/historyStore.ts';

interface Options extends Pick<BackupSources, 'maps' | 'getTracker'> {
  readonly addressIndex: FleetAddressIndex;
  readonly collector: FleetCollector;
  readonly alarms: AlarmEngine;
  readonly backups: FleetBackupReader;
  readonly inventory: BackupInventory;
  readonly history: Pick<HistoryStore, 'page'>;
  readonly clock: Clock;
}

const replicationMaxAgeMs = 30_000;
const addressWaitMs = 2_000;
const maxSettingEvents = 200;

/** Gives recoveries access to what the collector has read and saved. */
export function createRecoverySources({
  collector,
  alarms,
  backups,
  inventory,
  maps,
  getTracker,
  addressIndex,
  history,
  clock,
}: Options): RecoverySources {
  const errorOf = (cluster: string) => collector.records(cluster)?.clusters[0]?.freshness.error ?? null;
  const ranWhenSaved = (cluster: string, vmid: number): boolean =>
    hasRun({ setup: inventory.get(cluster)?.guests.get(vmid)?.setup, lastSeenMs: clock.now() });
  return {
    errorOf,
    readStorages: (cluster) => inventory.loadStorages(cluster),
    async readSaved(cluster) {
      await alarms.ensureCurrent(cluster);
      const [addresses] = await Promise.all([
        errorOf(cluster) === null ? addressIndex.list(cluster, addressWaitMs) : null,
        backups.load([cluster], { isPreview: true }),
        errorOf(cluster) === null ? collector.loadReplication(cluster, replicationMaxAgeMs) : null,
      ]);
      // They show whether a guest is the backup server.
      maps.recordAddresses(cluster, addresses?.guests ?? []);
      const report = await backups.report(cluster, {});
      const vanished = await inventory.loadVanished(cluster);
      const stored = getTracker(cluster)?.reader.stored;
      return {
        guests: report?.guests ?? [],
        vanished: vanished.guests,
        formerNodes: vanished.nodes,
        series: stored?.series ?? null,
        timelines: new VmidTimelines(await stored?.source?.ledger?.load()),
        storages: [...(report?.cluster.storages ?? []), ...vanished.storages],
        map: report?.map ?? null,
        hasAllGuests: report?.hasAllGuests === true,
        lastSeenMs: report?.cluster.lastKnownAtMs ?? clock.now(),
      };
    },
    async readSettingChanges(cluster, vmid, sinceMs, untilMs) {
      const { events } = await history.page(
        { cluster, vmid, kinds: ['config'], sinceMs, untilMs },
        null,
        maxSettingEvents,
      );
      return events
        .toReversed()
        .flatMap(({ settings, result }) => (result === 'requested' ? [] : (settings ?? [])));
    },
    fleetGuests: () =>
      collector.readers.flatMap(({ key }) => [...(inventory.get(key)?.guests.values() ?? [])]),
    replicas({ cluster, vmid }) {
      const records = collector.records(cluster);
      const record = records?.clusters[0];
      const jobs = replicationOf(record)?.jobs;
      if (record === undefined || jobs === undefined) return null;
      const isOnline = (node: string): boolean =>
        record.freshness.error === null && records?.nodes.find(({ name }) => name === node)?.online === true;
      return jobs.flatMap((job) => (job.vmid === vmid ? { job, isOnline: isOnline(job.target) } : []));
    },
    offlineSinceMs(cluster, node) {
      const seenMs =
        collector.records(cluster)?.nodes.find(({ name }) => name === node)?.offlineSinceMs ?? null;
      // The start of an alarm outlasts a restart of the aggregator.
      const alarm = alarms
        .all()
        .find((each) => each.kind === 'nodeLost' && each.cluster === cluster && each.subject === node);
      return seenMs === null ? null : Math.min(seenMs, alarm?.sinceMs ?? seenMs);
    },
    downVmids(cluster, node) {
      const entry = alarms.entries().find(({ record }) => record.key === cluster);
      if (entry === undefined) return [];
      const { down, unknown } = offlineNodeGuests({ source: alarms.model, entry }, [node]);
      return [...down, ...unknown.filter(({ id }) => ranWhenSaved(cluster, vmidOf(id)))].map(({ id }) =>
        vmidOf(id),
      );
    },
    bestRecovery(coverage, { storage, taken_at: takenAtSeconds, size_bytes: sizeBytes, verification }) {
      const entry = alarms.entries().find(({ record }) => record.key === coverage.cluster);
      const guest = collector.records(coverage.cluster)?.guests.find(({ vmid }) => vmid === coverage.vmid);
      if (entry === undefined || guest === undefined) return null;
      return chooseRecovery(alarms.model, entry, guest, {
        serverTimeMs: clock.now(),
        backups: [{ storage, takenAtSeconds, sizeBytes, verification, verdict: 'usable' }],
        hasAllBackups: false,
        coverage,
      });
    },
  };
}
