import type { Clock } from '../../../base/clock.ts';
import { type Disposable, DisposableStore } from '../../../base/lifecycle.ts';
import type { FleetAlarm } from '../../../contract/model/alarms/fleetAlarm.ts';
import type { BackupServer } from '../../../contract/model/storage/backupServer.ts';
import { alarmIdOf } from '../../../domain/alarms/alarmIds.ts';
import { mayPersistOn } from '../../../domain/alarms/backupServerInputs.ts';
import { backupServerAlarmMessages as messages } from '../../../domain/alarms/rules/backupServerAlarmMessages.ts';
import {
  type BackupServerAlarm,
  backupServerAlarms,
} from '../../../domain/alarms/rules/backupServerAlarms.ts';
import type { BackupServers } from '../../collect/backupServers/backupServers.ts';
import type { StorageUse } from '../../collect/backupServers/backupTopology.ts';
import { joinPath } from '../../collect/backupServers/serverState.ts';
import type { AlarmEngine } from './alarmEngine.ts';

export interface BackupServerWatchOptions {
  readonly servers: BackupServers;
  readonly alarms: AlarmEngine;
  readonly clock: Clock;
}

/** Raises the alarms of the backup servers, each with the alarms that it causes in the clusters. */
export function watchBackupServers({ servers, alarms, clock }: BackupServerWatchOptions): Disposable {
  const disposables = new DisposableStore();
  const common = { cluster: null, guests: [], acknowledgement: null };
  let startTimes = new Map<string, number>();
  let found: readonly { readonly server: BackupServer; readonly alarm: BackupServerAlarm }[] = [];
  const publish = (): void => {
    const current = found.map(({ server, alarm }): FleetAlarm => {
      const { datastore, ...fields } = alarm;
      const uses = servers
        .usesOf(server.name)
        .filter(({ place }) => place.store === (datastore ?? place.store));
      const explains = uses.flatMap((use) => findEffects(alarm, server, use, alarms.all()));
      const sinceMs = startTimes.get(alarm.id) ?? alarms.storedStartTime(alarm.id) ?? clock.now();
      return {
        ...common,
        ...fields,
        subject: server.name,
        sinceMs,
        ...(explains.length > 0 && { explains }),
      };
    });
    startTimes = new Map(current.map(({ id, sinceMs }) => [id, sinceMs]));
    alarms.setServerAlarms('backupServers', current, (alarm) =>
      servers.all.some((server) => mayPersistOn(server, alarm)),
    );
  };
  disposables.add(
    servers.onDidChange(() => {
      found = servers.all.flatMap((server) => backupServerAlarms(server).map((alarm) => ({ server, alarm })));
      publish();
    }),
  );
  disposables.add(alarms.onDidUpdate(({ cluster }) => cluster !== null && found.length > 0 && publish()));
  alarms.setPendingSource(async (waitMs) => {
    // A request for the alarms keeps polling, so only data from before a pause needs a poll of its own.
    if (servers.pending().length > 0) await servers.ensureCurrent(waitMs);
    return servers.pending().map((server) => ({
      ...common,
      id: `dataPending backupServer:${server}`,
      kind: 'dataPending',
      severity: 'warning',
      subject: server,
      summary: messages.pending({ server }),
      explanation: messages.pendingExplanation(),
      nextStep: messages.pendingNextStep(),
      sinceMs: clock.now(),
    }));
  });
  return disposables;
}

/** Returns the IDs of the alarms that a problem of a server causes in a cluster that uses it. */
function findEffects(
  { kind, datastore }: BackupServerAlarm,
  server: BackupServer,
  { cluster, config, place }: StorageUse,
  current: readonly FleetAlarm[],
): string[] {
  const storageId = `storage:${cluster}/${config.name}`;
  const ofCluster = current.filter((alarm) => alarm.cluster === cluster);
  const failedBackups = ofCluster.filter(
    (alarm) => alarm.kind === 'backupFailed' && alarm.id.includes(`/${config.name}/`),
  );
  const failedIds = failedBackups.map(({ id }) => id);
  if (kind === 'backupServerUnreachable' || kind === 'datastoreUnavailable')
    return [alarmIdOf('storageUnavailable', storageId), ...failedIds];
  if (kind === 'datastoreFull')
    return [alarmIdOf('storageFull', storageId), alarmIdOf('storageFull', storageId, 'critical')];
  if (kind !== 'datastoreDamaged') return [];
  const damaged = new Set(server.datastores.find(({ name }) => name === datastore)?.damagedGroups);
  const isDamaged = ({ vmid }: { readonly vmid: number }): boolean =>
    ['vm', 'ct'].some((type) => damaged.has(joinPath(place.ns, `${type}/${vmid}`)));
  return ofCluster
    .filter((alarm) => alarm.kind === 'backupCorrupt' && alarm.guests.every(isDamaged))
    .map(({ id }) => id);
}
