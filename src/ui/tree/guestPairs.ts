import { deepEqual } from '../../base/deepEqual.ts';
import { type StateView, toneRank } from '../../contract/stateView.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { guestStateMessages } from '../../domain/states/guestStateMessages.ts';

/** Maps between a guest and its HA resource, which share one tree row. The row has the resource's ID. */

/** Returns the row id for a record: the id of the HA resource if the record is an HA guest, and otherwise `id`. */
export function rowOf(model: FleetModel, id: string): string {
  return (id.startsWith('guest:') ? model.resourceIdOf(id) : undefined) ?? id;
}

/** Returns the guest that a row shows, or `undefined` for other rows and for a resource whose guest is not listed. */
export function guestInRow(model: FleetModel, rowId: string): string | undefined {
  if (rowId.startsWith('guest:')) return rowId;
  const [guestId] = pairedIds(rowId);
  return guestId !== undefined && model.resourceIdOf(guestId) === rowId ? guestId : undefined;
}

/** Returns the records that a row shows, starting with the one that has the row's id. */
export function recordsInRow(model: FleetModel, rowId: string): string[] {
  const guestId = guestInRow(model, rowId);
  return guestId === undefined || guestId === rowId ? [rowId] : [rowId, guestId];
}

/**
 * Returns the possible ids of a guest's resource, or of a resource's guest. Uses only the id, because the record may
 * have been removed.
 */
export function pairedIds(id: string): string[] {
  const slash = id.lastIndexOf('/');
  const scope = id.slice(id.indexOf(':'), slash + 1);
  if (id.startsWith('guest:')) return ['vm', 'ct'].map((kind) => `ha${scope}${kind}:${id.slice(slash + 1)}`);
  return id.startsWith('ha:') ? [`guest${scope}${id.slice(id.lastIndexOf(':') + 1)}`] : [];
}

/**
 * The guest states that each HA state already implies. `started` includes a stopped guest, because the resource's own
 * state reports that mismatch.
 */
const impliedStatuses: Readonly<Record<string, readonly string[]>> = {
  started: [guestStateMessages.running.code, guestStateMessages.stopped.code],
  stopped: [guestStateMessages.stopped.code],
  disabled: [guestStateMessages.stopped.code],
  error: [guestStateMessages.stopped.code],
};

/**
 * Returns the guest's state if it adds information to that of its resource, such as a lock, or whether an ignored
 * guest is running.
 */
export function additionalGuestState(
  model: FleetModel,
  resourceId: string,
  guestId: string,
): StateView | undefined {
  if (model.isStale(guestId)) return undefined;
  const ha = model.state(resourceId);
  const guestState = model.state(guestId);
  // The guest list lags behind while HA is moving or starting a guest.
  if (ha === undefined || guestState === undefined || ha.tone === 'busy') return undefined;
  if (guestState.code === ha.code && deepEqual(guestState.params, ha.params)) return undefined;
  const state = model.isStale(resourceId) ? null : model.resource(resourceId)?.state;
  if (state != null && impliedStatuses[state]?.includes(guestState.code) === true) return undefined;
  return model.isOffline(model.clusterIdOf(guestId) ?? '', model.guest(guestId)?.node ?? null)
    ? undefined
    : guestState;
}

/**
 * Returns the record whose state a row displays: its own, unless the resource's guest has a worse state.
 *
 * @param guestId the result of {@link guestInRow}, if the caller has it.
 */
export function primaryRecord(model: FleetModel, rowId: string, guestId = guestInRow(model, rowId)): string {
  if (guestId === undefined || guestId === rowId) return rowId;
  const guestRank = toneRank[model.health(guestId)?.state.tone ?? 'neutral'];
  const isWorse = guestRank > 0 && guestRank > toneRank[model.state(rowId)?.tone ?? 'neutral'];
  return isWorse && additionalGuestState(model, rowId, guestId) !== undefined ? guestId : rowId;
}
