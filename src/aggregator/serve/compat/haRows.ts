import type { HaStatusItem, HaWireGroup, HaWireResource, HaWireRule } from '../../../contract/wire/ha.ts';
import type { RawRow } from '../../../pve/values.ts';
import { coerceBool, coerceInt, coerceText, getAliasedField } from '../coercion.ts';

/*
 * Maps Proxmox HA rows to the response format of proxbox-api. All documented fields are always present. `armed_state`
 * and `resource_mode` are additions.
 */

/** Maps a row of `/cluster/ha/status/current`. */
export function toHaStatusItem(clusterName: string, row: RawRow): HaStatusItem {
  return {
    cluster_name: clusterName,
    id: coerceText(row.id),
    type: coerceText(row.type),
    sid: coerceText(row.sid),
    node: coerceText(row.node),
    state: coerceText(row.state),
    status: coerceText(row.status),
    crm_state: coerceText(getAliasedField(row, 'crm_state', 'crm-state')),
    request_state: coerceText(getAliasedField(row, 'request_state', 'request-state')),
    quorate: coerceBool(row.quorate),
    failback: coerceBool(row.failback),
    max_relocate: coerceInt(getAliasedField(row, 'max_relocate', 'max-relocate')),
    max_restart: coerceInt(getAliasedField(row, 'max_restart', 'max-restart')),
    timestamp: coerceInt(row.timestamp),
    armed_state: coerceText(getAliasedField(row, 'armed_state', 'armed-state')),
    resource_mode: coerceText(getAliasedField(row, 'resource_mode', 'resource-mode')),
  };
}

/** Builds the error row for a cluster whose status could not be read. */
export function toHaStatusErrorItem(clusterName: string, message: string): HaStatusItem {
  return { ...toHaStatusItem(clusterName, {}), status: `error: ${message}` };
}

/** Maps a row of `/cluster/ha/resources` and adds the runtime fields from its status row, or `null` if there is none. */
export function toHaWireResource(
  clusterName: string,
  row: RawRow,
  runtime: RawRow | undefined,
): HaWireResource {
  return {
    cluster_name: clusterName,
    sid: coerceText(row.sid),
    type: coerceText(row.type),
    state: coerceText(row.state),
    group: coerceText(row.group),
    max_relocate: coerceInt(getAliasedField(row, 'max_relocate', 'max-relocate')),
    max_restart: coerceInt(getAliasedField(row, 'max_restart', 'max-restart')),
    failback: coerceBool(row.failback),
    comment: coerceText(row.comment),
    digest: coerceText(row.digest),
    node: coerceText(runtime?.node),
    crm_state: runtime === undefined ? null : coerceText(getAliasedField(runtime, 'crm_state', 'crm-state')),
    request_state:
      runtime === undefined ? null : coerceText(getAliasedField(runtime, 'request_state', 'request-state')),
    status: coerceText(runtime?.status),
  };
}

/** Indexes the status rows of one cluster by resource ID. */
export function runtimeBySid(statusRows: readonly RawRow[]): ReadonlyMap<string, RawRow> {
  return new Map(statusRows.flatMap((row) => (typeof row.sid === 'string' ? [[row.sid, row]] : [])));
}

/** Maps a row of `/cluster/ha/groups`. */
export function toHaWireGroup(clusterName: string, row: RawRow): HaWireGroup {
  return {
    cluster_name: clusterName,
    group: coerceText(row.group),
    type: coerceText(row.type),
    nodes: coerceText(row.nodes),
    restricted: coerceBool(row.restricted),
    nofailback: coerceBool(row.nofailback),
    comment: coerceText(row.comment),
    digest: coerceText(row.digest),
  };
}

/** Maps a row of `/cluster/ha/rules`. */
export function toHaWireRule(clusterName: string, row: RawRow): HaWireRule {
  return {
    cluster_name: clusterName,
    rule: coerceText(row.rule),
    type: coerceText(row.type),
    affinity: coerceText(row.affinity),
    nodes: coerceText(row.nodes),
    resources: coerceText(row.resources),
    strict: coerceBool(row.strict),
    disable: coerceBool(row.disable),
    comment: coerceText(row.comment),
  };
}
