import type { GuestOperation } from '../../contract/operate/guest/guestOperations.ts';
import { operations } from '../../contract/operate/operations.ts';
import { findMissingPrivilege } from '../../contract/operate/privileges.ts';
import type { ActionButton } from '../../contract/pageElements.ts';
import { alarmMessages } from '../alarms/alarmMessages.ts';
import { vmidOf } from '../alarms/guestNames.ts';
import { replicationCommandButtons } from '../alarms/rules/replicationButtons.ts';
import type { FleetModel } from '../fleet/fleetModel.ts';

/** Returns the button with the command for `root`, if the token lacks the privilege for a replication operation. */
export function replicationFallback(
  model: FleetModel,
  guestId: string,
  operation: GuestOperation,
  target?: string,
): ActionButton[] {
  const entry = model.entryOf(guestId);
  if (entry === undefined || findMissingPrivilege(operation, entry.record) === undefined) return [];
  const label = alarmMessages.operationAsRoot({ operation: operations[operation].title });
  return replicationCommandButtons({ source: model, entry }, operation, [vmidOf(guestId)], target).map(
    ({ action }) => ({ label, action }),
  );
}
