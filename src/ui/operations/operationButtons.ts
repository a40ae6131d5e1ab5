import type { Guest } from '../../contract/model/guests/guest.ts';
import { declarationOf, guestOperationNames } from '../../contract/operate/guest/guestOperations.ts';
import type { OperationName } from '../../contract/operate/operations.ts';
import type { ActionButton } from '../../contract/pages/pageElements.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import type { ClusterEntry } from '../../domain/model/fleetRecordLookup.ts';
import { operationButton, recoverButton } from '../../domain/text/operationButtons.ts';
import { checkAvailability } from './availability.ts';
import { inapplicableReason } from './operationChecks.ts';

/** Builds the operation buttons of the guest, node and cluster pages. */

/** Returns the button for an operation on a record, disabled with the reason if the operation is unavailable. */
export function checkedButton(model: FleetModel, operation: OperationName, id: string): ActionButton {
  return operationButton(operation, [id], checkAvailability(model, operation, [id])?.text ?? null);
}

/** Returns a button for each operation that the guest's type supports. */
export function guestButtons(model: FleetModel, id: string, guest: Guest): ActionButton[] {
  // Show either Start or Resume, never both.
  const isPaused =
    inapplicableReason('start', guest) !== null && inapplicableReason('resume', guest) === null;
  const omitted = isPaused ? 'start' : 'resume';
  const operations = guestOperationNames.filter((operation) => {
    const { containerUnsupportedReason: containerRejection } = declarationOf(operation);
    const isSupported = guest.kind !== 'lxc' || containerRejection === undefined;
    return isSupported && operation !== omitted;
  });
  return operations.map((operation) => checkedButton(model, operation, id));
}

/** Returns the buttons for a guest's HA operations. */
export function guestHaButtons(model: FleetModel, id: string, guest: Guest): ActionButton[] {
  const operations = (['add_to_ha', 'set_ha_state', 'relocate_with_ha', 'remove_from_ha'] as const).filter(
    (operation) => (operation === 'add_to_ha') === (guest.haManaged === 'notManaged'),
  );
  const isInError = model.resource(model.resourceIdOf(id) ?? '')?.state === 'error';
  return [
    ...(isInError ? [recoverButton([id], checkAvailability(model, 'recover', [id])?.text ?? null)] : []),
    ...operations.map((operation) => checkedButton(model, operation, id)),
  ];
}

/** Returns the buttons for a cluster's HA stack. A standalone node has none. */
export function haStackButtons(model: FleetModel, { id, record }: ClusterEntry): ActionButton[] {
  const { mode, fencing, placementModel } = record;
  if (mode !== 'cluster') return [];
  const isArmed = fencing.state === 'armed' || fencing.state === 'standby';
  const canArm = fencing.state !== 'unsupported' && fencing.state !== 'unknown';
  const operations = [
    ...(canArm && !isArmed ? (['arm_ha'] as const) : []),
    placementModel === 'groups' ? ('create_ha_group' as const) : ('create_ha_rule' as const),
    ...(isArmed ? (['disarm_ha'] as const) : []),
  ];
  return operations.map((operation) => checkedButton(model, operation, id));
}
