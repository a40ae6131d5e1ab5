import { type StateView, toneRank } from '../../contract/stateView.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';

/*
 * A guest and its HA resource are two records and one row, which has the id of the resource wherever it stands.
 */

/** Id of the row that shows a record. */
export function rowOf(model: FleetModel, id: string): string {
  return (id.startsWith('guest:') ? model.resourceIdOf(id) : undefined) ?? id;
}

/** The guest that a row shows; `undefined` for other rows, and for a resource whose guest is not listed. */
export function guestInRow(model: FleetModel, rowId: string): string | undefined {
  if (rowId.startsWith('guest:')) return rowId;
  const [guestId] = partnersOf(rowId);
  return guestId !== undefined && model.resourceIdOf(guestId) === rowId ? guestId : undefined;
}

/** The records that a row shows, its own first. */
export function recordsInRow(model: FleetModel, rowId: string): string[] {
  const guestId = guestInRow(model, rowId);
  return guestId === undefined || guestId === rowId ? [rowId] : [rowId, guestId];
}

/** Ids that the other half of a guest or resource can have. By the id alone, because the record may be gone. */
export function partnersOf(id: string): string[] {
  const slash = id.lastIndexOf('/');
  const scope = id.slice(id.indexOf(':'), slash + 1);
  if (id.startsWith('guest:')) return ['vm', 'ct'].map((kind) => `ha${scope}${kind}:${id.slice(slash + 1)}`);
  return id.startsWith('ha:') ? [`guest${scope}${id.slice(id.lastIndexOf(':') + 1)}`] : [];
}

/** Run states that go without saying beside a state of HA. A started resource whose guest is off says that itself. */
const implied: Readonly<Record<string, readonly string[]>> = {
  started: ['running', 'stopped'],
  stopped: ['stopped'],
  disabled: ['stopped'],
  error: ['stopped'],
};

/** What a guest's own state adds to that of its resource: a lock, or whether it runs while HA ignores it. */
export function guestAddition(model: FleetModel, resourceId: string): StateView | undefined {
  const guestId = guestInRow(model, resourceId) ?? '';
  const [ha, own] = [model.state(resourceId), model.state(guestId)];
  if (ha === undefined || own === undefined || own.label === ha.label) return undefined;
  const isOnLostNode = model.isLost(model.clusterIdOf(guestId) ?? '', model.guest(guestId)?.node ?? null);
  // The list of guests is behind HA while that moves or starts one.
  if (ha.tone === 'busy' || isOnLostNode || model.isMemory(guestId)) return undefined;
  const state = model.isMemory(resourceId) ? null : model.resource(resourceId)?.state;
  return state != null && implied[state]?.includes(own.label) === true ? undefined : own;
}

/** The record whose state a row wears: its own, unless the guest of a resource is worse off. */
export function leadingRecord(model: FleetModel, rowId: string): string {
  const added = rowId.startsWith('ha:') ? guestAddition(model, rowId) : undefined;
  const isWorse = added !== undefined && toneRank[added.tone] > toneRank[model.state(rowId)?.tone ?? 'calm'];
  return (isWorse ? guestInRow(model, rowId) : undefined) ?? rowId;
}
