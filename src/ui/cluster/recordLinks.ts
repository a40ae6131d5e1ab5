import type { Span } from '../../contract/pages/page.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { nameText } from '../../domain/text/labels.ts';
import { linkTo } from '../pages/blocks.ts';
import { guestNameLine } from '../table/guestNameCells.ts';

/** Links to the nodes and guests of a cluster. A node or guest that is not loaded is shown as plain text. */

/** Links to a node by its name. */
export function nodeLink(model: FleetModel, clusterId: string, name: string): Span {
  const id = model.nodeId(clusterId, name);
  return model.node(id) === undefined ? nameText(name) : linkTo(id, nameText(name));
}

/** Links to a guest by its VMID. */
export function guestLink(model: FleetModel, clusterId: string, vmid: number): Span[] {
  const id = model.guestId(clusterId, vmid);
  const guest = model.guest(id);
  return guest === undefined ? [String(vmid)] : guestNameLine(guest, id);
}
