import type { Cluster } from '../../contract/model/cluster.ts';
import type { ClusterNode } from '../../contract/model/node.ts';
import { isGuestVerb } from '../../contract/operate/guest/guestVerbs.ts';
import type { VerbName } from '../../contract/operate/verbs.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import type { Rights } from '../../domain/model/rights.ts';
import { isNodeLost } from '../../domain/states/nodeStates.ts';
import { missingGuest } from './missingGuest.ts';
import {
  guestHindrance,
  haRefusal,
  isHaVerb,
  noQuorum,
  type OperateRefusal,
  operateRefusal,
  privilegeRefusal,
  refusal,
} from './operateGate.ts';

/** Everything that is ordered from rows, pages, the palette and alarms. */
export type Order = VerbName | 'drain' | 'recover';

/** Why something cannot be done now; `null` when it may, or when only the server can tell. */
export type Gate = (order: Order) => OperateRefusal | null;

/**
 * What can be done to a record now, by the live picture and the rights of whoever looks: a node, guest, HA resource, rule, group or
 * cluster. Menus, pages, the palette and alarms all ask here.
 */
export function gateOf(model: FleetModel, id: string): Gate {
  const entry = model.entryOf(id);
  if (entry === undefined) return () => null;
  const { connection, record } = entry;
  const rights = model.rights(connection.id);
  const node = model.node(id);
  if (node !== undefined) return (order) => nodeOff(order, node, record, rights);
  // Asked for once: a row has twenty orders, and a tree thousands of rows.
  const ha = operateRefusal(rights, record.key, 'manage_ha') ?? haRefusal(record);
  const resource = model.resource(id) ?? model.resource(model.resourceIdOf(id) ?? '');
  const guest =
    model.guest(id) ?? model.guestOf(id) ?? (resource === undefined ? null : missingGuest(resource));
  if (guest === null) return () => ha;
  const closed = operateRefusal(rights, record.key);
  const { quorum, fencing, missingPrivileges } = record;
  const place = { quorum, fencing, missingPrivileges, isNodeLost: model.isLost(entry.id, guest.node) };
  return (order) => {
    if (isGuestVerb(order)) return closed ?? guestHindrance(order, guest, place);
    if (isHaVerb(order)) return ha ?? guestHindrance(order, guest, place);
    return order === 'recover' && resource?.state !== 'error'
      ? refusal('unfit', 'HA reports no error of it.')
      : ha;
  };
}

/** Why something can be done to none of several records; `null` when it may be done to one. */
export function whyOff(model: FleetModel, order: Order, ids: readonly string[]): OperateRefusal | null {
  const refusals = ids.map((id) => gateOf(model, id)(order));
  return refusals.includes(null) ? null : (refusals[0] ?? null);
}

/** Guests of a node are moved with the rights and the quorum that guests need. */
function nodeOff(
  order: Order,
  node: ClusterNode,
  cluster: Cluster,
  rights: Rights | undefined,
): OperateRefusal | null {
  const { key, quorum } = cluster;
  const isForGuests = order === 'drain' || isGuestVerb(order);
  const closed = operateRefusal(rights, key, isForGuests ? 'operate_guests' : 'operate_nodes');
  if (closed !== null) return closed;
  const isLost = isNodeLost(node);
  if (order === 'wake_node' && isLost === false) return refusal('unfit', 'It is online.');
  if (order !== 'wake_node' && isLost === true) return refusal('unfit', 'It is not online.');
  if (isForGuests && quorum.state === 'notQuorate') return noQuorum;
  return order === 'recover' ? null : privilegeRefusal(order === 'drain' ? 'migrate' : order, cluster);
}
