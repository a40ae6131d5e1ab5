import type { ColumnType, Generated, Selectable } from 'kysely';
import type { DeletionState, RequestAction } from '../../contract/intent/deletionRequest.ts';
import type { IntentOp } from '../../contract/intent/diff.ts';
import type { GuestKind } from '../../contract/intent/guestPayload.ts';
import type { Outcome } from '../../contract/intent/outcome.ts';
import type { ItemStatus, overallResults, runStates } from '../../contract/intent/run.ts';
import type { FleetEventKind } from '../../contract/model/fleetEvent.ts';
import type { VerbName } from '../../contract/operate/verbs.ts';

/*
 * Tables of the aggregator's store, the same on SQLite and PostgreSQL. Times are whole milliseconds since the epoch in
 * columns ending in `_ms`; flags are 0 or 1; columns ending in `_json` hold JSON text that went through the scrubber.
 */

/** 0 or 1: SQLite has no truth values, and both engines shall look alike. */
export type Flag = 0 | 1;

/** A column that is written once, with its row. */
type Fixed<T> = ColumnType<T, T, never>;

export interface KeysTable {
  /** The public part of the key, twelve characters. */
  id: string;
  actor: string;
  label: string | null;
  /** JSON list of permissions. */
  permissions_json: string;
  /** SHA-256 of the whole key, hex. The key itself is stored nowhere. */
  digest: string;
  created_at_ms: number;
  created_by: string;
  /** When the secret was last replaced. */
  rotated_at_ms: number | null;
  rotated_by: string | null;
  earlier_rotations_json: string | null;
  /** Coarse: written at most every few minutes. */
  last_used_at_ms: number | null;
  expires_at_ms: number | null;
  revoked_at_ms: number | null;
  revoked_by: string | null;
}

export interface SettingsTable {
  name: string;
  value_json: string;
  updated_at_ms: number;
  updated_by: string;
}

export interface EndpointSettingsTable {
  /** Key of the cluster; its number in the configuration may change, its key may not. */
  cluster: string;
  allow_writes: Flag;
  updated_at_ms: number;
  updated_by: string;
}

/** What an audit row is: an announcement, its completion, or an event that needed no announcement. */
export type AuditPhase = 'begin' | 'end' | 'event';

/** Append-only: triggers of the database refuse to change or remove a row. */
export interface AuditTable {
  /** 1, 2, 3 … without a gap. */
  seq: number;
  /** Shared by an announcement and its completion. */
  entry_id: string;
  phase: AuditPhase;
  at_ms: number;
  actor: string;
  key_id: string | null;
  action: string;
  target: string | null;
  cluster: string | null;
  /** `null` on an announcement. */
  result: string | null;
  message: string | null;
  details_json: string;
  /** Hash of the row before; 64 zeros on the first. */
  prev_hash: string;
  hash: string;
}

/** Announcements without a completion; follows from {@link AuditTable}. */
export interface AuditOpenTable {
  entry_id: string;
  at_ms: number;
}

export interface IntentPlansTable {
  plan_hash: string;
  /** Hash of the changes alone, to tell "other changes" from "the live state moved". */
  diffs_hash: string;
  cluster: string;
  actor: string;
  /** What was seen for each change: JSON list of hashes. */
  seen_json: string;
  created_at_ms: number;
  expires_at_ms: number;
}

/** A lease: who works on a row and until when others must leave it alone. Both `null` while nobody does. */
interface LeaseColumns {
  /** {@link Store.processId} of the aggregator that works on it. */
  lease_owner: string | null;
  lease_expires_at_ms: number | null;
}

export interface IntentRunsTable extends LeaseColumns {
  /** The piece of work under way, new with every take-over; a run begins with one. */
  lease_owner: string;
  /** Chosen by the client; unique, so that the same run cannot be made twice. */
  run_uuid: string;
  /** Order of creation, for paging. */
  id: Generated<number>;
  cluster: string;
  actor: string;
  plan_hash: string | null;
  /** Tells a repeated request from another one under the same run_uuid. */
  request_hash: string;
  state: (typeof runStates)[number];
  overall: (typeof overallResults)[number] | null;
  cancel_requested: Generated<Flag>;
  /** Whether it begins nothing for now. */
  is_paused: Generated<Flag>;
  created_at_ms: number;
  ended_at_ms: number | null;
  /** Grows by one with every write of its items, which is what makes writers wait for each other. */
  version: Generated<number>;
  /** Announcement of the run in the journal. */
  audit_entry_id: string | null;
  /** The key under which the run continues after an interruption; `null` for a run that ends there. */
  key_id: string | null;
  /** How many items run concurrently. */
  at_once: number | null;
  /** When a process last worked on the run, or a user resumed it. */
  active_at_ms: number | null;
  /** Why the aggregator paused the run; `null` when a user did. */
  pause_reason: string | null;
  /** The node that the run drains. */
  drain_node: string | null;
  /** JSON of the guests that still ran on that node at the end; `null` when they could not be read. */
  remaining_json: string | null;
}

/** The step that is migrating a guest. A claim is void once that step has ended. */
export interface MigrationClaimsTable {
  cluster: string;
  vmid: number;
  run_uuid: string;
  item_index: number;
}

export interface IntentRunItemsTable {
  run_uuid: string;
  item_index: number;
  netbox_id: number | null;
  vmid: number | null;
  op: IntentOp | VerbName;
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
  /** Announcement of the change in the journal. */
  audit_entry_id: string | null;
  /** JSON of what a verb was given besides its guest, or of what a change was about to do. Without secrets. */
  options_json: string | null;
  /** JSON of what is needed to verify an operation after a restart; see `operate/sentRecord.ts`. */
  sent_json: string | null;
}

export interface IntentRunEventsTable {
  run_uuid: string;
  /** 1, 2, 3 … per run: the `id` of the server-sent event. */
  seq: number;
  name: 'plan_summary' | 'apply_progress' | 'done';
  data_json: string;
}

export interface DeletionRequestsTable extends LeaseColumns {
  id: Generated<number>;
  action: Fixed<RequestAction>;
  /** What the action needs to know beside the guest, such as the snapshot to go back to. */
  target_json: Fixed<string | null>;
  cluster: Fixed<string>;
  endpoint_id: number | null;
  vmid: Fixed<number>;
  node: string;
  kind: Fixed<GuestKind>;
  name: string | null;
  /** Changed only by `UPDATE … WHERE id = ? AND state = ? AND version = ?`. */
  state: Exclude<DeletionState, 'unknown'>;
  version: Generated<number>;
  created_at_ms: Fixed<number>;
  updated_at_ms: number;
  expires_at_ms: number;
  requested_by: Fixed<string>;
  reason: Fixed<string | null>;
  authorizer: string | null;
  approved_at_ms: number | null;
  reject_reason: string | null;
  executed_by: string | null;
  executed_at_ms: number | null;
  /** The run whose delete change filed this request. */
  run_uuid: string | null;
  /** The execution; unique, so that an execution belongs to one request. */
  executor_run_uuid: string | null;
  /** Written before Proxmox is asked to destroy; from then on it may have been. */
  destroy_sent_at_ms: number | null;
  /** Whether the guest ran right before that; `null` until then. */
  was_running: Flag | null;
  upid: string | null;
  error: string | null;
  outcome: Outcome | null;
  warning: string | null;
  tagged: Flag | null;
  /** The guest as it was when its deletion was asked for. */
  snapshot_json: Fixed<string>;
  /** What the authorizer saw of the guest; it must still be that when it is destroyed. */
  approved_material: string | null;
  /** Announcement of the execution in the journal. */
  audit_entry_id: string | null;
}

export interface DeletionHistoryTable {
  request_id: number;
  /** 1, 2, 3 … per request. */
  seq: number;
  at_ms: number;
  /** `null` when nobody did it, such as the end of the request's time. */
  actor: string | null;
  from_state: Exclude<DeletionState, 'unknown'> | null;
  to_state: Exclude<DeletionState, 'unknown'>;
  note: string | null;
  /** Announcement of the step in the journal. */
  audit_entry_id: string | null;
  /** Who made the key of who took the step. */
  key_made_by: string | null;
}

/** What each subject of a cluster was seen as last; see `Lane`. */
export interface TimelineLanesTable {
  cluster: string;
  lane: string;
  /** Grows by one with every change; a change is made by compare-and-set on it. */
  seq: number;
  state: string;
  node: string | null;
  at_ms: number;
  /** On the lane `reading`: when any aggregator last read the cluster well. */
  seen_at_ms: number | null;
}

/** What happened; see `FleetEvent`. Cluster, lane and seq name an event, once for all aggregators. */
export interface TimelineEventsTable {
  /** Order of writing, for paging. */
  id: Generated<number>;
  cluster: string;
  lane: string;
  seq: number;
  kind: FleetEventKind;
  vmid: number | null;
  name: string | null;
  at_ms: number;
  after_ms: number | null;
  end_ms: number | null;
  from_state: string | null;
  from_node: string | null;
  to_state: string | null;
  to_node: string | null;
  detail: string | null;
  /** Who started a task. */
  actor: string | null;
}

/** What NetBox's plugin registered. */
export interface PluginEndpointsTable {
  kind: 'proxmox' | 'netbox';
  /** What NetBox knows it by from then on; never changes. */
  id: number;
  /** Key of the cluster that it leads to. */
  cluster: string | null;
  /** 1: the cluster is not in the configuration and is read for this registration alone. */
  is_added: Flag;
  /** Everything that was sent but the secrets. */
  fields_json: string;
  /** The secrets, encrypted with a key that is in the configuration alone. */
  sealed: string | null;
  updated_at_ms: number;
  updated_by: string;
}

/** Who has taken notice of which alarm; see `SharedAcknowledgement`. */
export interface AcknowledgementsTable {
  cluster: string;
  alarm: string;
  actor: string;
  at_ms: number;
  /** JSON list of VMIDs. */
  guests_json: string;
}

export interface StoreSchema {
  keys: KeysTable;
  settings: SettingsTable;
  endpoint_settings: EndpointSettingsTable;
  audit: AuditTable;
  audit_open: AuditOpenTable;
  intent_plans: IntentPlansTable;
  intent_runs: IntentRunsTable;
  intent_run_items: IntentRunItemsTable;
  intent_run_events: IntentRunEventsTable;
  migration_claims: MigrationClaimsTable;
  deletion_requests: DeletionRequestsTable;
  deletion_history: DeletionHistoryTable;
  timeline_lanes: TimelineLanesTable;
  timeline_events: TimelineEventsTable;
  plugin_endpoints: PluginEndpointsTable;
  write_probe: { id: number; filler: string };
  acknowledgements: AcknowledgementsTable;
}

export type KeyRow = Selectable<KeysTable>;
export type EndpointSettingRow = Selectable<EndpointSettingsTable>;
export type IntentPlanRow = Selectable<IntentPlansTable>;
export type AuditRow = Selectable<AuditTable>;
export type DeletionRequestRow = Selectable<DeletionRequestsTable>;
export type DeletionStepRow = Selectable<DeletionHistoryTable>;
export type IntentRunRow = Selectable<IntentRunsTable>;
export type TimelineLaneRow = Selectable<TimelineLanesTable>;
export type TimelineEventRow = Selectable<TimelineEventsTable>;
export type IntentRunItemRow = Selectable<IntentRunItemsTable>;
export type RunEventRow = Selectable<IntentRunEventsTable>;
