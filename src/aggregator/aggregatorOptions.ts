import type { Clock } from '../base/clock.ts';
import type { Logger } from '../base/logger.ts';
import type { AlarmEngine } from './alarms/engine/alarmEngine.ts';
import type { AlarmRecorder } from './alarms/engine/alarmRecorder.ts';
import type { EvidenceService } from './alarms/evidence/evidenceService.ts';
import type { NotificationService } from './alarms/notifications/notificationService.ts';
import type { SuppressionPublisher } from './alarms/silences/suppressionPublisher.ts';
import type { IntentCluster } from './changes/facts/clusterAccess.ts';
import type { PermissionCheck } from './changes/facts/intentActor.ts';
import type { ReadIntentSettings } from './changes/facts/intentSettings.ts';
import type { ConsoleService } from './changes/workflows/consoleProxy/consoleService.ts';
import type { IntentService } from './changes/workflows/intentService.ts';
import type { Requesters } from './changes/workflows/notices/requestNotices.ts';
import type { RollingService } from './changes/workflows/rolling/rollingService.ts';
import type { FleetCollector } from './collect/collector.ts';
import type { BackupSources } from './collect/details/fleetBackups.ts';
import type { HistoryRecorder } from './collect/history/historyRecorder.ts';
import type { ApiKeyVerifier } from './identity/apiKeys.ts';
import type { BootstrapSecret } from './identity/bootstrapSecret.ts';
import type { PersonAccess } from './identity/revokePerson.ts';
import type { ServerCertificate } from './identity/serverCertificate.ts';
import type { Sessions } from './identity/sessions.ts';
import type { BackendLog } from './plugin/backendLog.ts';
import type { Plugin } from './plugin/plugin.ts';
import type { FleetRoutesOptions } from './serve/routes/fleetRoutes.ts';
import type { FindSyncService } from './serve/routes/netboxRoutes.ts';
import type { StreamLimits } from './serve/stream/streamHub.ts';
import type { StoreHealth } from './store/storeHealth.ts';

/** The services and settings from which the aggregator's HTTP server is built. */

export interface AggregatorOptions extends Pick<FleetRoutesOptions, 'readOutageInputs'> {
  /** Whether the clusters are those of the demo, whose browser console offers a tour. */
  readonly isDemo?: boolean;
  readonly intentClusters?: readonly IntentCluster[];
  readonly collector: FleetCollector;
  /** If omitted, no backups are served. The caller disposes of them. */
  readonly backupSources?: BackupSources;
  /** The timeline recorder. The caller disposes of it. */
  readonly history: HistoryRecorder;
  /** The alarm engine. The caller disposes of it. Without it, there are no alarm routes. */
  readonly alarms?: AlarmEngine;
  /**
   * Without it, there are no routes for acknowledgements, silences and intentionally-off marks. The caller disposes of
   * it.
   */
  readonly suppressions?: SuppressionPublisher;
  /** Without it, there is no route for the history of alarms. */
  readonly alarmRecorder?: AlarmRecorder;
  readonly evidence?: Pick<EvidenceService, 'ensure'>;
  /** The notification channels, whose state appears in the metrics. */
  readonly notifications?: Pick<NotificationService, 'statuses' | 'sendTest' | 'sentAdvisories' | 'explain'>;
  readonly keys: ApiKeyVerifier;
  readonly sessions: Sessions;
  /** Returns the URL under which people reach the aggregator. Default: none. */
  readonly publicUrl?: () => string | null;
  /** Without it, the server uses plain HTTP. */
  readonly tls?: ServerCertificate | null;
  /** `null` on a read-only aggregator. */
  readonly writeServices: WriteServices | null;
  /** Loads the code that changes Proxmox or NetBox, and returns a factory. Without it, those routes do not exist. */
  readonly loadChanges?: () => Promise<() => ChangeServices>;
  /** Whether a NetBox is configured, or the plugin can register one. */
  readonly canSyncNetBox?: boolean;
  /** Keeps the log that the NetBox plugin shows. Omit it if there is no store. */
  readonly pluginLog?: BackendLog | undefined;
  /** The origin whose requests may read that log without a key. Default: none. */
  readonly publicLogOrigin?: string | null;
  readonly clock: Clock;
  readonly logger: Logger;
  /** The maximum number of requests per client address in a sliding one-minute window. */
  readonly rateLimitPerMinute: number;
  /** The accepted host names, without ports. Pass `loopbackHosts` when listening on loopback. `null` accepts any name. */
  readonly allowedHosts: readonly string[] | null;
  /** The origin of the reverse proxy. Default: none. */
  readonly publicOrigin?: string | null;
  /** The maximum data age for `GET /fleet`. Default: 5,000. */
  readonly maxAgeMs?: number;
  /** How long `GET /fleet` waits for a cluster. Default: 2,000. */
  readonly fleetTimeoutMs?: number;
  /** How much longer proxbox-api routes wait for the other clusters once one has responded. Default: 1,000. */
  readonly stragglerGraceMs?: number;
  /** The maximum time that proxbox-api routes wait for any cluster. Default: 9,000. */
  readonly maxWaitMs?: number;
  readonly streamLimits?: Partial<StreamLimits>;
}

/** The services of an aggregator that has a store. The caller disposes of them. */
export interface WriteServices extends PersonAccess {
  /** `approvals.peopleOnly` of the configuration. */
  readonly requiresPersonToApprove: boolean;
  /** Returns whether one person runs the aggregator, and may allow self-approval. */
  readonly hasSingleUser: () => boolean;
  readonly requesters: Requesters;
  readonly storeHealth: StoreHealth;
  readonly hasAnyPermission: PermissionCheck;
  readonly readSettings: ReadIntentSettings;
  /** Exists while there is no API key. `null` if the first key can only be created on the command line. */
  readonly bootstrapSecret: BootstrapSecret | null;
}

/** The services that change Proxmox or NetBox. */
export interface ChangeServices {
  /** `null` without a store. */
  readonly proxmox: {
    readonly intent: IntentService;
    readonly consoles: ConsoleService;
    readonly rolling: RollingService;
  } | null;
  /** The backend for the NetBox plugin. `null` without a store. */
  readonly plugin: Plugin | null;
  readonly currentSync: FindSyncService;
  /** Continues the work that the store holds, and keeps checking for more. Never rejects. */
  start(): Promise<void>;
  stopNetBox(): Promise<void>;
  /** Stops changing Proxmox. Call it after the HTTP server has closed. */
  dispose(): Promise<void>;
}
