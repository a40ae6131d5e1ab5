import type { Guest } from '../../contract/model/guests/guest.ts';
import type { HaResource } from '../../contract/model/placement.ts';
import { declarationOf, guestOperationNames } from '../../contract/operate/guest/guestOperations.ts';
import type { ActionButton } from '../../contract/pageElements.ts';
import type { ClusterEntry } from '../../domain/model/fleetRecordLookup.ts';
import { operationButton, recoverButton } from '../../domain/text/operationButtons.ts';
import type { ChangesSnapshot } from '../changes/changesPoller.ts';
import {
  assumeWriteAccess,
  checkGuestOperation,
  checkHaAvailable,
  checkWriteAccess,
  type GuestLocation,
  type GuestRowOperation,
  inapplicableReason,
  type OperationRejection,
} from './operationChecks.ts';

/** Builds the operation buttons of the guest and cluster pages. */

/** Returns a button for each operation that the guest's type supports. Unavailable ones are disabled with the reason. */
export function guestButtons(
  id: string,
  guest: Guest,
  location: GuestLocation,
  snapshot: ChangesSnapshot | undefined,
): ActionButton[] {
  // Show either Start or Resume, never both.
  const isPaused =
    inapplicableReason('start', guest) !== null && inapplicableReason('resume', guest) === null;
  const omitted = isPaused ? 'start' : 'resume';
  const operations = guestOperationNames.filter((operation) => {
    const { containerUnsupportedReason: containerRejection } = declarationOf(operation);
    const isSupported = guest.kind !== 'lxc' || containerRejection === undefined;
    return isSupported && operation !== omitted;
  });
  return operations.map((operation) => guestButton(operation, id, guest, location, snapshot));
}

/** Returns the button for one operation on a guest, disabled with the reason if the operation is unavailable. */
function guestButton(
  operation: GuestRowOperation,
  id: string,
  guest: Guest,
  location: GuestLocation,
  snapshot: ChangesSnapshot | undefined,
): ActionButton {
  return operationButton(
    operation,
    [id],
    checkGuestOperation(operation, guest, location, snapshot)?.text ?? null,
  );
}

/** Returns the buttons for a guest's HA operations. */
export function guestHaButtons(
  id: string,
  guest: Guest,
  resource: HaResource | undefined,
  location: GuestLocation,
  snapshot: ChangesSnapshot | undefined,
): ActionButton[] {
  const rejection = checkHaAccess(guest.cluster, location, snapshot);
  const operations = (['add_to_ha', 'set_ha_state', 'relocate_with_ha', 'remove_from_ha'] as const).filter(
    (operation) => (operation === 'add_to_ha') === (guest.haManaged === 'notManaged'),
  );
  const disabledReason = rejection?.text ?? null;
  return [
    ...(resource?.state === 'error' ? [recoverButton([id], disabledReason)] : []),
    ...operations.map((operation) => guestButton(operation, id, guest, location, snapshot)),
  ];
}

/** Returns the buttons for a cluster's HA stack. A standalone node has none. */
export function haStackButtons(
  { id, record }: Pick<ClusterEntry, 'id' | 'record'>,
  snapshot: ChangesSnapshot | undefined,
): ActionButton[] {
  const { key, mode, fencing, placementModel } = record;
  if (mode !== 'cluster') return [];
  const rejection = checkHaAccess(key, record, assumeWriteAccess(snapshot, key));
  const isArmed = fencing.state === 'armed' || fencing.state === 'standby';
  const canArm = fencing.state !== 'unsupported' && fencing.state !== 'unknown';
  const operations = [
    ...(canArm ? ([isArmed ? 'disarm_ha' : 'arm_ha'] as const) : []),
    placementModel === 'groups' ? ('create_ha_group' as const) : ('create_ha_rule' as const),
  ];
  return operations.map((operation) => operationButton(operation, [id], rejection?.text ?? null));
}

function checkHaAccess(
  key: string,
  cluster: Parameters<typeof checkHaAvailable>[0],
  snapshot: ChangesSnapshot | undefined,
): OperationRejection | null {
  return checkWriteAccess(snapshot, key, 'manage_ha') ?? checkHaAvailable(cluster);
}
