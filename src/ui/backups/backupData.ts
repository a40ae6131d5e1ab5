import { formatDayAndTime, utcOffsetMinutes } from '../../base/formatTime.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import { joinSentences, plainText } from '../../base/text.ts';
import { routes } from '../../contract/fleet/routes.ts';
import type { FleetBackups, GuestCoverage } from '../../contract/model/storage/backupCoverage.ts';
import type { BackupServer, BackupServers } from '../../contract/model/storage/backupServer.ts';
import { backupTotals, isTemplateWithoutJob } from '../../domain/backups/backupHealth.ts';
import { clusterDisplayName } from '../../domain/fleet/clusterNames.ts';
import type { ClusterEntry } from '../../domain/fleet/fleetModel.ts';
import { coverageRank } from '../../domain/queries/backupOrder.ts';
import { countBackups } from '../../domain/summary/countBackups.ts';
import { asFleetConnection } from '../asFleetConnection.ts';
import { ClusterPoller } from '../guestTable/clusterPoller.ts';
import { requestErrorText } from '../pages/dataNotices.ts';
import type { PageServices } from '../pages/pageController.ts';
import { backupPageMessages as messages } from './backupPageMessages.ts';

/** Polls the backups of clusters while a view shows them. */

/** A guest's backups with its cluster. */
export interface GuestBackupRow {
  readonly entry: ClusterEntry;
  readonly clusterName: string;
  readonly guest: GuestCoverage;
  /** The time of the response, on the server's clock. */
  readonly serverTimeMs: number;
}

/** The backups of the selected clusters. */
export interface BackupsView {
  /** Worst first. */
  readonly rows: readonly GuestBackupRow[];
  /** What is missing or old, as whole sentences. */
  readonly notices: readonly string[];
  readonly isLoading: boolean;
  /** The number of guests that have no row, because their backups have not been loaded. */
  readonly unloadedCount: number;
  readonly uninspectedCount: number;
  /** The addresses of the backup servers that the clusters use, but that are not monitored. */
  readonly unmonitored: readonly string[];
}

/** A backup server with the connection that monitors it. */
export interface ServerRow {
  readonly connectionId: string;
  readonly server: BackupServer;
}

const intervalMs = 30_000;
const loadingIntervalMs = 3_000;
/** Keeps a large fleet below the server's rate limit. */
const perClusterMs = 1_000;

type Services = Pick<PageServices, 'model' | 'clock'>;

/** Reads the backups of guests, with one request per cluster. */
export class BackupData implements Disposable {
  readonly #services: Services;
  readonly #poller: ClusterPoller<FleetBackups>;
  #clusterCount = 0;

  constructor(services: Services, onChange: () => void) {
    const { clock } = services;
    this.#services = services;
    const progressOf = (value: FleetBackups | null) =>
      value?.guests.filter(({ health, excludedDisks }) => health !== 'unknown' && excludedDisks !== null)
        .length;
    this.#poller = new ClusterPoller({
      clock,
      maxConcurrency: 2,
      onDidRead: onChange,
      read: ({ connection, record }) => {
        const cluster = record.key;
        // An older server refuses the time zone, and reports no days.
        const zone = record.backups?.healthCounts && {
          utcOffsetMinutes: String(utcOffsetMinutes(clock.now())),
        };
        return asFleetConnection(connection).read(routes.fleetBackups, { query: { cluster, ...zone } });
      },
      intervalMs: (value, previous) => {
        const isLoading =
          progressOf(value) !== value.guests.length && progressOf(value) !== progressOf(previous);
        return Math.max(isLoading ? loadingIntervalMs : intervalMs, this.#clusterCount * perClusterMs);
      },
    });
  }

  /** Sets the clusters to poll. An empty list pauses. */
  setClusters(clusters: readonly ClusterEntry[]): void {
    this.#clusterCount = clusters.length;
    this.#poller.setClusters(clusters);
  }

  /** Resolves once each of these clusters has a current result or an error. */
  load(clusters: readonly ClusterEntry[]): Promise<void> {
    return this.#poller.load(clusters);
  }

  view(clusters: readonly ClusterEntry[]): BackupsView {
    const { model } = this.#services;
    const ranked: { readonly row: GuestBackupRow; readonly rank: number }[] = [];
    const notices: string[] = [];
    const unmonitored = new Set<string>();
    let unloadedCount = 0;
    let uninspectedCount = 0;
    for (const entry of clusters) {
      const { value = null, error = null } = this.#poller.get(entry.id) ?? {};
      const cluster = clusterDisplayName(model, entry);
      const failure =
        error && joinSentences(messages.loadFailed({ cluster }), requestErrorText(error, entry.connection));
      if (failure !== null) notices.push(failure);
      unloadedCount += Math.max(
        0,
        countBackups(model, entry).total - backupTotals(value?.guests ?? []).total,
      );
      if (value === null) continue;
      uninspectedCount += value.clusters[0]?.uninspectedCount ?? 0;
      const { unknown = [], lastKnownAtMs, storages = [] } = value.clusters[0] ?? {};
      if (lastKnownAtMs !== undefined)
        notices.push(
          messages.lastKnown({
            cluster,
            time: formatDayAndTime(model.toLocalTime(entry.connection.id, lastKnownAtMs)),
          }),
        );
      else if (unknown[0] !== undefined)
        notices.push(messages.clusterGap({ cluster, reason: plainText(unknown[0]) }));
      for (const { type, server, address } of storages)
        if (type === 'pbs' && server === null && address !== null) unmonitored.add(plainText(address, 80));
      for (const reported of value.guests) {
        if (isTemplateWithoutJob(reported) && reported.usableMs == null) continue;
        const guest = failure === null ? reported : asUnconfirmed(reported, failure);
        ranked.push({
          row: { entry, clusterName: cluster, guest, serverTimeMs: value.serverTimeMs },
          rank: coverageRank(guest),
        });
      }
    }
    return {
      rows: ranked.sort((a, b) => a.rank - b.rank).map(({ row }) => row),
      notices,
      isLoading: clusters.some(({ id }) => this.#poller.get(id) === undefined),
      unmonitored: [...unmonitored],
      unloadedCount,
      uninspectedCount,
    };
  }

  dispose(): void {
    this.#poller.dispose();
  }
}

/** A good result that cannot be confirmed is not shown as good. */
function asUnconfirmed(guest: GuestCoverage, reason: string): GuestCoverage {
  return guest.health === 'ok' ? { ...guest, health: 'unknown', problems: [reason] } : guest;
}

/** Reads the backup servers, with one request per connection. */
export class BackupServerData implements Disposable {
  readonly #poller: ClusterPoller<BackupServers>;
  #representatives: readonly ClusterEntry[] = [];

  constructor({ clock }: Services, onChange: () => void) {
    this.#poller = new ClusterPoller({
      clock,
      maxConcurrency: 1,
      onDidRead: onChange,
      read: ({ connection }) => asFleetConnection(connection).read(routes.backupServers, {}),
      intervalMs: ({ servers }) =>
        servers.some(({ state }) => state === 'pending') ? loadingIntervalMs : intervalMs,
    });
  }

  /** Selects the connections of these clusters, and polls them while `isActive` is set. */
  setClusters(clusters: readonly ClusterEntry[], isActive: boolean): void {
    this.#representatives = [
      ...new Map(clusters.toReversed().map((entry) => [entry.connection.id, entry])).values(),
    ].reverse();
    this.#poller.setClusters(isActive ? this.#representatives : []);
  }

  /** The servers of the selected connections. Those of a connection that fails are in an unknown state. */
  get rows(): ServerRow[] {
    return this.#representatives.flatMap(({ id, connection }) => {
      const { value, error } = this.#poller.get(id) ?? {};
      return (value?.servers ?? []).map((server) => ({
        connectionId: connection.id,
        server: error === null ? server : { ...server, state: 'unknown' as const },
      }));
    });
  }

  dispose(): void {
    this.#poller.dispose();
  }
}
