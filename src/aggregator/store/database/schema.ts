import type { ColumnType, Generated, Selectable } from 'kysely';
import type { PersonLink, SessionClient } from '../../../contract/access/accessRoutes.ts';
import type { ApprovalRequestState, RequestAction } from '../../../contract/intent/approvalRequest.ts';
import type { IntentOp } from '../../../contract/intent/diff.ts';
import type { GuestKind } from '../../../contract/intent/guestPayload.ts';
import type { Outcome } from '../../../contract/intent/outcome.ts';
import type { NamedAction } from '../../../contract/intent/requestSubjects.ts';
import type { ItemStatus, overallResults, runStates } from '../../../contract/intent/run.ts';
import type { FleetEventKind } from '../../../contract/model/fleetEvent.ts';
import type { OperationName } from '../../../contract/operate/operations.ts';

/*
 * The tables of the aggregator's store, identical on SQLite and PostgreSQL. Columns that end in `_ms` hold epoch
 * milliseconds, flags are 0 or 1, and columns that end in `_json` hold JSON with secrets removed.
 */

/** A boolean stored as 0 or 1 on both engines, because SQLite has no boolean type. */
export type Flag = 0 | 1;

/** A column that cannot be updated after insertion. */
type Immutable<T> = ColumnType<T, T, never>;

export interface KeysTable {
  /** The public part of the key, twelve characters. */
  id: string;
  actor: string;
  label: string | null;
  /** A JSON array of permissions. */
  permissions_json: string;
  /** A JSON array of cluster names, or `null` for all clusters. */
  clusters_json: string | null;
  /** The SHA-256 of the whole key, in hex. The key itself is never stored. */
  digest: string;
  created_at_ms: number;
  created_by: string;
  /** When the secret was last replaced. */
  rotated_at_ms: number | null;
  rotated_by: string | null;
  /** A JSON array of the rotations before the last one, oldest first. */
  earlier_rotations_json: string | null;
  /** Approximate, because it is written only every few minutes. */
  last_used_at_ms: number | null;
  expires_at_ms: number | null;
  revoked_at_ms: number | null;
  revoked_by: string | null;
  /** Set by a restore of the store, until the key is confirmed or rotated. */
  suspended_at_ms: number | null;
}

/** An account at an identity provider. Rows are never deleted, so that an actor name is never reused. */
interface PeopleTable {
  id: string;
  issuer: Immutable<string>;
  subject: Immutable<string>;
  actor: Immutable<string>;
  /** The current user name at the provider. */
  user_name: string;
  /** The groups that the provider last reported. Emptied when an administrator revokes the person's access. */
  groups_json: string;
  confirmed_at_ms: number;
}

/** The session of a key or of a person. Ending it deletes the row. */
export interface SessionRow {
  id: string;
  /** The SHA-256 of the token, in hex. The token itself is never stored. */
  digest: string;
  client: SessionClient;
  actor: string;
  /** The digest of the key that signed in. Unlike the key's ID, it changes with a rotation and survives a restart. */
  key_digest: string | null;
  person_id: string | null;
  groups_json: string | null;
  /** The provider's tokens, encrypted with the session token. */
  sealed_tokens: string | null;
  /** Set until an editor has redeemed its code. Until then, the session gives no access. */
  challenge: string | null;
  created_at_ms: number;
  last_used_at_ms: number;
  /** When the provider last confirmed the account. */
  confirmed_at_ms: number;
}

export interface SettingsTable {
  name: string;
  value_json: string;
  updated_at_ms: number;
  updated_by: string;
}

export interface EndpointSettingsTable {
  /** The cluster's key. Unlike its endpoint ID, it does not change when the configuration is reordered. */
  cluster: string;
  allow_writes: Flag;
  updated_at_ms: number;
  updated_by: string;
}

/** Whether an audit row starts an entry, completes it, or is a single-row event. */
export type AuditPhase = 'begin' | 'end' | 'event';

/** Append-only. Database triggers reject updates and deletions. */
export interface AuditTable {
  /** Consecutive, starting at 1. */
  seq: number;
  /** Shared by the begin and end rows of an entry. */
  entry_id: string;
  phase: AuditPhase;
  at_ms: number;
  actor: string;
  key_id: string | null;
  action: string;
  target: string | null;
  cluster: string | null;
  /** `null` on a begin row. */
  result: string | null;
  message: string | null;
  details_json: string;
  /** The hash of the previous row, or 64 zeros on the first row. */
  prev_hash: string;
  hash: string;
}

/** The audit entries that have not been completed. Derived from {@link AuditTable}. */
export interface AuditOpenTable {
  entry_id: string;
  at_ms: number;
}

export interface IntentPlansTable {
  plan_hash: string;
  /** The hash of the changes alone, which distinguishes edited changes from a changed live state. */
  diffs_hash: string;
  cluster: string;
  actor: string;
  /** A JSON array with a hash of the live state for each change. */
  seen_json: string;
  created_at_ms: number;
  expires_at_ms: number;
}

/** A lease: which process is working on a row, and until when. Both columns are `null` if there is no lease. */
interface LeaseColumns {
  /** The {@link Store.processId} of the aggregator that holds the lease. */
  lease_owner: string | null;
  lease_expires_at_ms: number | null;
}

export interface IntentRunsTable extends LeaseColumns {
  /** Identifies the current worker, and changes with every takeover. A run always has one. */
  lease_owner: string;
  /** Chosen by the client. Unique, so that a retried request cannot create a second run. */
  run_uuid: string;
  /** The creation order, for paging. */
  id: Generated<number>;
  cluster: string;
  actor: string;
  plan_hash: string | null;
  /** Distinguishes a retried request from a different request with the same `run_uuid`. */
  request_hash: string;
  state: (typeof runStates)[number];
  /** The overall result, or `null` until the run has ended. */
  overall: (typeof overallResults)[number] | null;
  cancel_requested: Generated<Flag>;
  /** Whether the run is paused. A paused run starts no new items. */
  is_paused: Generated<Flag>;
  created_at_ms: number;
  ended_at_ms: number | null;
  /** Incremented with every write of the run's items, which serializes writers. */
  version: Generated<number>;
  /** The run's entry in the audit journal. */
  audit_entry_id: string | null;
  /** The API key that authorizes resuming the run after an interruption. `null` if the run is not resumable. */
  key_id: string | null;
  /** How many items run concurrently. */
  at_once: number | null;
  /** When a process last worked on the run, or a user resumed it. */
  active_at_ms: number | null;
  /** Why the aggregator paused the run. `null` if a user paused it. */
  pause_reason: string | null;
  /** The node that the run drains. */
  drain_node: string | null;
  /** The guests that were still running on that node at the end, as JSON. `null` if they could not be read. */
  remaining_json: string | null;
}

/** Records which run item is migrating each guest. A claim no longer applies once that item has ended. */
export interface MigrationClaimsTable {
  cluster: string;
  vmid: number;
  run_uuid: string;
  item_index: number;
}

/** The steps that were allowed to power off a node. `seq` numbers them per cluster without gaps. */
interface NodeOutagesTable {
  cluster: string;
  seq: number;
  run_uuid: string;
  item_index: number;
}

export interface IntentRunItemsTable {
  run_uuid: string;
  item_index: number;
  netbox_id: number | null;
  vmid: number | null;
  op: IntentOp | OperationName;
  kind: GuestKind | null;
  name: string | null;
  node: string | null;
  status: Exclude<ItemStatus, 'unknown'>;
  reason: string | null;
  message: string | null;
  outcome: Outcome | null;
  upid: string | null;
  deletion_request_id: number | null;
  progress: number | null;
  started_at_ms: number | null;
  ended_at_ms: number | null;
  /** The item's entry in the audit journal. */
  audit_entry_id: string | null;
  /** The options of an operation or the details of a change, as JSON without secrets. */
  options_json: string | null;
  /** The data needed to verify an operation after a restart, as JSON. */
  sent_json: string | null;
  /** What the item needs from earlier items of its run, as JSON; `null` if it needs nothing. */
  dependencies_json: string | null;
}

export interface IntentRunEventsTable {
  run_uuid: string;
  /** Consecutive per run. Used as the `id` of the server-sent event. */
  seq: number;
  name: 'plan_summary' | 'apply_progress' | 'done';
  data_json: string;
}

export interface ApprovalRequestsTable extends LeaseColumns {
  id: Generated<number>;
  action: Immutable<RequestAction | NamedAction>;
  /** The volumes to delete, each with its progress. */
  volumes_json: string | null;
  /** The parameters of the action, such as the snapshot to roll back to. */
  target_json: Immutable<string | null>;
  cluster: Immutable<string>;
  endpoint_id: number | null;
  vmid: Immutable<number>;
  node: string;
  /** `storage`, with the VMID 0, stands for every subject that has a name. The action says which it is. */
  kind: Immutable<GuestKind | 'storage'>;
  name: string | null;
  /** Changed only by `UPDATE … WHERE id = ? AND state = ? AND version = ?`. */
  state: Exclude<ApprovalRequestState, 'unknown'>;
  version: Generated<number>;
  created_at_ms: Immutable<number>;
  updated_at_ms: number;
  expires_at_ms: number;
  /** A JSON array of the actors who could know the requester's key. */
  key_issuers_json: string | null;
  /** The same for the approver's key. */
  approver_issuers_json: string | null;
  requested_by: Immutable<string>;
  /** Whether a test restore created it for its copy. */
  is_test_copy: Generated<Flag>;
  reason: Immutable<string | null>;
  /** The approver. */
  authorizer: string | null;
  approved_at_ms: number | null;
  reject_reason: string | null;
  executed_by: string | null;
  executed_at_ms: number | null;
  /** The run that created this request. */
  run_uuid: string | null;
  /** Identifies the execution. Unique, so that an execution belongs to one request. */
  executor_run_uuid: string | null;
  /** Written before the request is sent to Proxmox. From then on, the guest may have been destroyed. */
  destroy_sent_at_ms: number | null;
  /** Whether the guest was running just before the destroy request was sent. `null` until then. */
  was_running: Flag | null;
  upid: string | null;
  error: string | null;
  outcome: Outcome | null;
  warning: string | null;
  /** Whether the guest has the pending-deletion tag. `null` if that is unknown. */
  tagged: Flag | null;
  /** The state of the guest when the request was created. */
  snapshot_json: Immutable<string>;
  /** A fingerprint of the guest's state at approval. It must be unchanged at execution. */
  approved_material: string | null;
  /** The execution's entry in the audit journal. */
  audit_entry_id: string | null;
}

export interface RequestHistoryTable {
  request_id: number;
  /** Consecutive per request. */
  seq: number;
  at_ms: number;
  /** `null` for automatic steps, such as expiration. */
  actor: string | null;
  from_state: Exclude<ApprovalRequestState, 'unknown'> | null;
  to_state: Exclude<ApprovalRequestState, 'unknown'>;
  note: string | null;
  /** The step's entry in the audit journal. */
  audit_entry_id: string | null;
  /** The issuer of the API key that was used for this step. */
  key_made_by: string | null;
}

/** The last known state of each timeline subject, such as a node or a guest. "Lane" is the stored name for a subject. */
export interface TimelineLanesTable {
  cluster: string;
  /** The subject whose state the row holds. */
  lane: string;
  /** Incremented with every change, and used for compare-and-set. */
  seq: number;
  state: string;
  node: string | null;
  at_ms: number;
  /** For the subject `reading` (the polling status): when any aggregator last polled the cluster successfully. */
  seen_at_ms: number | null;
}

/** Timeline events. Cluster, lane and seq identify an event across all aggregators. */
export interface TimelineEventsTable {
  /** The insertion order, for paging. */
  id: Generated<number>;
  cluster: string;
  /** The subject of the event. */
  lane: string;
  seq: number;
  kind: FleetEventKind | 'config';
  vmid: number | null;
  name: string | null;
  at_ms: number;
  /** When the previous state was last observed, which is the earliest possible time of the event. */
  after_ms: number | null;
  end_ms: number | null;
  from_state: string | null;
  from_node: string | null;
  to_state: string | null;
  to_node: string | null;
  /** For the kind `config`, the changed settings as JSON. */
  detail: string | null;
  /** The Proxmox user who started a task or changed settings. */
  actor: string | null;
}

/** The last test restore of each guest. */
export interface RestoreTestsTable {
  cluster: string;
  vmid: number;
  /** Identifies the step of the run that made the test. */
  step_id: string;
  result_json: string;
}

/** What test restores have shown about each backup. */
export interface TestedBackupsTable {
  cluster: string;
  vmid: number;
  storage: string;
  /** Empty unless the storage is known to be local to a node. */
  node: string;
  /** The volume ID without its storage. */
  name: string;
  /** `doubtful`: the extraction failed for an unknown reason. */
  result: 'intact' | 'damaged' | 'doubtful';
  at_ms: number;
}

/** The last known settings of each guest, without secrets. */
export interface GuestSettingsTable {
  cluster: string;
  vmid: number;
  seq: number;
  read_at_ms: number;
  settings_json: string;
  /** The IDs of the log lines and journal entries that the settings already reflect. */
  sources_json: string;
}

/** The endpoints that the NetBox plugin has registered. */
export interface PluginEndpointsTable {
  kind: 'proxmox' | 'netbox';
  /** The ID by which NetBox refers to the endpoint. It never changes. */
  id: number;
  /** The key of the endpoint's cluster. */
  cluster: string | null;
  /** 1 if the cluster is not in the configuration and exists only through this registration. */
  is_added: Flag;
  /** All submitted fields except the secrets. */
  fields_json: string;
  /** The secrets, encrypted with a key that is stored only in the configuration. */
  sealed: string | null;
  updated_at_ms: number;
  updated_by: string;
}

/** Alarm acknowledgements. */
export interface AcknowledgementsTable {
  cluster: string;
  alarm: string;
  actor: string;
  at_ms: number;
  /** A JSON array of VMIDs. */
  guests_json: string;
  /** The alarm's severity at that time, or `null` if the server did not know the alarm. */
  severity: string | null;
  comment: string | null;
  expires_at_ms: number | null;
}

/** Silences. A criterion that is `null` matches every alarm. */
export interface SilencesTable {
  id: string;
  cluster: string;
  node: string | null;
  vmid: number | null;
  storage: string | null;
  kind: string | null;
  actor: string;
  at_ms: number;
  comment: string | null;
  starts_at_ms: number;
  /**
   * The schedule, with the start of the series. `starts_at_ms` is then in the far future, so that a 0.3.0 aggregator that is still running
   * on this store does not apply the silence around the clock.
   */
  repeat_json: string | null;
  expires_at_ms: number | null;
}

/** The nodes and storages that are marked as intentionally off. */
export interface IntentionallyOffTable {
  cluster: string;
  type: 'node' | 'storage' | 'mount' | 'warning' | 'advisory';
  name: string;
  actor: string;
  at_ms: number;
  comment: string | null;
  expires_at_ms: number | null;
}

/** The lease and the health of each notification channel. */
export interface NotificationChannelsTable {
  channel: string;
  lease_owner: string | null;
  lease_expires_at_ms: number | null;
  /** The process that can claim the lease even while another one holds it. */
  preferred_owner: string | null;
  /** When the holder of the lease last wrote the channel's state. */
  saved_at_ms: number | null;
  failure_json: string | null;
  /** The clusters that the holder of the lease monitors for this channel. */
  clusters_json: string | null;
  /** The recent outages that a holder of the lease has announced or suppressed. */
  handled_outages_json: string | null;
}

/** For each alarm, the latest outage that an aggregator saw before the sender of a channel had handled it. */
export interface NotificationMissedOutagesTable {
  channel: string;
  alarm: string;
  last_read_at_ms: number;
  outage_json: string;
}

/** The clusters that a standby monitors for a channel, but its sender does not. The standby keeps renewing each row. */
export interface NotificationGapsTable {
  channel: string;
  cluster: string;
  lease_expires_at_ms: number;
}

/** The occurrences of alarms. Each alarm has at most one ongoing occurrence. */
export interface AlarmOccurrencesTable {
  id: Generated<number>;
  /** The SHA-256 hash of the alarm's ID. */
  alarm_hash: string;
  /** `null` for an alarm about an aggregator. */
  cluster: string | null;
  severity: string;
  since_ms: number;
  /** When an aggregator last reported the alarm as active. */
  seen_ms: number;
  ended_ms: number | null;
  alarm_json: string;
  evidence_json: Generated<string | null>;
}

/** The rolling updates. Each cluster has at most one unfinished update. */
export interface RollingUpdatesTable {
  run_uuid: string;
  cluster: string;
  /** Distinguishes a repeated request from a different one with the same ID. */
  request_hash: string;
  state_json: string;
  /** Increases with every change of the state or the owner. */
  version: number;
  lease_owner: string | null;
  lease_expires_at_ms: number;
  created_at_ms: number;
  ended_at_ms: number | null;
}

/** An address under which a cluster name was configured. The times are those of a start or a reload. */
export interface ClusterAddressRow {
  cluster: string;
  address: string;
  first_seen_ms: number;
  last_seen_ms: number;
}

export interface StoreSchema {
  /** One row that backups omit. A store without it has just been restored. */
  live_marker: { id: number; restored_at_ms: number | null };
  guest_backups: {
    cluster: string;
    vmid: number;
    record_json: string | null;
    inspection_json: string | null;
  };
  recoveries: { run_uuid: string; source: string; is_drill: 0 | 1; plan_json: string };
  backup_inventories: { subject: string; read_at_ms: number; value_json: string };
  cluster_addresses: ClusterAddressRow;
  node_versions: { cluster: string; node: string; versions_json: string };
  alarm_occurrences: AlarmOccurrencesTable;
  /** The state of the alarm rules for each cluster, which is restored after a restart. */
  alarm_rule_states: { cluster: string; updated_ms: number; state_json: string };
  keys: KeysTable;
  settings: SettingsTable;
  endpoint_settings: EndpointSettingsTable;
  audit: AuditTable;
  audit_open: AuditOpenTable;
  intent_plans: IntentPlansTable;
  intent_runs: IntentRunsTable;
  intent_run_items: IntentRunItemsTable;
  intent_run_events: IntentRunEventsTable;
  node_outages: NodeOutagesTable;
  migration_claims: MigrationClaimsTable;
  rolling_updates: RollingUpdatesTable;
  deletion_requests: ApprovalRequestsTable;
  deletion_history: RequestHistoryTable;
  timeline_lanes: TimelineLanesTable;
  timeline_events: TimelineEventsTable;
  guest_settings: GuestSettingsTable;
  restore_tests: RestoreTestsTable;
  tested_backups: TestedBackupsTable;
  placement_inputs: { cluster: string; subject: string; read_at_ms: number; value_json: string };
  leases: LeasesTable;
  people: PeopleTable;
  person_links: PersonLink & { person_id: string };
  sessions: SessionRow;
  attention_dismissals: {
    cluster: string;
    item: string;
    subjects_json: string;
    dismissed_by: string;
    until_ms: number;
  };
  kernel_observations: {
    cluster: string;
    node: string;
    running_kernel: string;
    booted_at_ms: number;
    observed_at_ms: number;
    is_pinned: 0 | 1;
  };
  plugin_endpoints: PluginEndpointsTable;
  plugin_reported_orphans: { netbox: string; cluster: string; jobs_json: string };
  /** One row that the health check overwrites with random data to test whether the store accepts writes. */
  write_probe: { id: number; filler: string };
  notification_missed_outages: NotificationMissedOutagesTable;
  notification_gaps: NotificationGapsTable;
  notification_channels: NotificationChannelsTable;
  /** The alarms that each channel has announced and not yet resolved. */
  notification_incidents: { channel: string; incident: string; incident_json: string };
  /** The events that each channel's receiver has not confirmed yet. */
  notification_outbox: { channel: string; seq: number; entry_json: string };
  acknowledgements: AcknowledgementsTable;
  silences: SilencesTable;
  off_marks: IntentionallyOffTable;
}

export type KeyRow = Selectable<KeysTable>;
export type EndpointSettingRow = Selectable<EndpointSettingsTable>;
export type IntentPlanRow = Selectable<IntentPlansTable>;
export type AuditRow = Selectable<AuditTable>;
export type ApprovalRequestRow = Selectable<ApprovalRequestsTable>;
export type RequestHistoryRow = Selectable<RequestHistoryTable>;
export type IntentRunRow = Selectable<IntentRunsTable>;
export type TimelineLaneRow = Selectable<TimelineLanesTable>;
export type TimelineEventRow = Selectable<TimelineEventsTable>;
export type IntentRunItemRow = Selectable<IntentRunItemsTable>;
export type RunEventRow = Selectable<IntentRunEventsTable>;

/** A named lease. Releasing it deletes the row. */
interface LeasesTable {
  name: string;
  lease_owner: string;
  lease_expires_at_ms: number;
}
