import { operations } from '../../contract/operate/operations.ts';
import type { ActionButton, ActionMenu } from '../../contract/pages/pageElements.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { offersHa } from '../../domain/summary/fleetShape.ts';
import { operationButton } from '../../domain/text/operationButtons.ts';
import { editButton } from '../drafts/editActions.ts';
import { availabilityOf, readOnlyServerReason } from '../operations/availability.ts';
import {
  type GuestRowOperation,
  inapplicableReason,
  isHaOperation,
  type OperationRejection,
  rejection,
} from '../operations/operationChecks.ts';
import type { GuestRow } from './guestRow.ts';
import { guestTableMessages as messages } from './guestTableMessages.ts';

/** Builds the operation buttons for the guests that are selected in the guest table. */

/** The maximum number of guests that the `operate` action accepts. */
export const maxSelectedGuests = 1_000;

const buttonOperations = ['start', 'shutdown', 'migrate'] as const;
const menuOperations = [
  ['reboot', 'stop', 'suspend', 'resume'],
  ['snapshot', 'delete_snapshot', 'backup'],
  ['add_to_ha', 'set_ha_state', 'remove_from_ha'],
] as const;

/**
 * Creates the availability check for a guest. It tests the guest's state before write access, so that the user is not
 * prompted to enable writes for an operation that does not apply.
 */
function createOperationCheck(
  model: FleetModel,
  id: string,
): (operation: GuestRowOperation) => OperationRejection | null {
  const guest = model.guest(id);
  const check = availabilityOf(model, id);
  return (operation) => {
    const reason = guest === undefined ? null : inapplicableReason(operation, guest);
    return reason === null ? check(operation) : rejection('notApplicable', reason);
  };
}

/**
 * Returns the operations for the selected guests. If an operation is available for only some of them, its label shows
 * the count.
 *
 * @param shouldShowBackup whether the table lists guests that lack a backup.
 * @param snapshot the snapshot that the table is filtered by, in lowercase.
 */
export function selectionActions(
  model: FleetModel,
  selected: ReadonlySet<Pick<GuestRow, 'id' | 'backupSummary'>>,
  shouldShowBackup: boolean,
  snapshot?: string,
): { readonly buttons: readonly ActionButton[]; readonly menu: ActionMenu } {
  const isSelectionTooLarge = selected.size > maxSelectedGuests;
  const guests = isSelectionTooLarge
    ? []
    : [...selected].map(({ id }) => ({ id, check: createOperationCheck(model, id) }));
  const invalidSelectionReason = isSelectionTooLarge
    ? messages.tooManySelected({ max: maxSelectedGuests.toLocaleString('en') })
    : messages.selectGuests();
  // Proxmox distinguishes names by case, but the filter does not.
  const snapshotNames = new Set(
    snapshot === undefined || isSelectionTooLarge
      ? []
      : [...selected]
          .flatMap(({ backupSummary }) => backupSummary?.snapshotNames ?? [])
          .filter((name) => name.toLowerCase() === snapshot),
  );
  const allIds = guests.map(({ id }) => id);
  const hasCluster = model.clusters().some((entry) => offersHa(model, entry));
  const isOffered = (operation: GuestRowOperation): boolean =>
    hasCluster || !(operation === 'migrate' || isHaOperation(operation));
  const toButton = (operation: GuestRowOperation): ActionButton => {
    // A rejection with a remedy does not disable the button, because the command offers the remedy.
    const ids = guests.filter(({ check }) => check(operation)?.remedy !== null).map(({ id }) => id);
    const disabledReason =
      ids.length > 0 ? null : (guests[0]?.check(operation)?.text ?? invalidSelectionReason);
    // The command receives the whole selection, so that it can name the guests that it skips.
    const button = { ...operationButton(operation, allIds, disabledReason), isReasonShownElsewhere: true };
    if (operation === 'delete_snapshot' && snapshotNames.size === 1)
      button.action = {
        kind: 'operate',
        operation,
        ids: allIds,
        options: { name: [...snapshotNames][0] ?? '' },
      };
    if (ids.length === 0 || ids.length === guests.length) return button;
    const { title } = operations[operation];
    const partial = messages.partialOperation({ operation: title, count: ids.length, total: guests.length });
    return { ...button, label: button.label.replace(title, partial) };
  };
  const readOnlyReasons = guests.map(({ id }) => readOnlyServerReason(model, id));
  const readOnlyReason = readOnlyReasons.includes(null) ? null : (readOnlyReasons[0] ?? null);
  const deleteButton: ActionButton = {
    label: messages.deleteGuests({ count: Math.max(1, guests.length) }),
    action: { kind: 'deleteGuests', ids: guests.map(({ id }) => id) },
    disabledReason: guests.length === 0 ? invalidSelectionReason : readOnlyReason,
    isReasonShownElsewhere: true,
  };
  const testButton: ActionButton = {
    ...operationButton(
      'test_restore',
      guests.map(({ id }) => id),
      deleteButton.disabledReason,
    ),
    isReasonShownElsewhere: true,
  };
  return {
    buttons: [
      ...(shouldShowBackup ? [toButton('backup')] : []),
      ...(snapshot === undefined ? [] : [toButton('delete_snapshot')]),
      ...buttonOperations.filter(isOffered).map(toButton),
      editButton(
        'tags',
        guests.map(({ id }) => id),
        guests.length === 0 ? invalidSelectionReason : readOnlyReason,
      ),
    ],
    menu: {
      label: messages.more(),
      groups: [
        ...menuOperations.map((group) => group.filter(isOffered).map(toButton)),
        [testButton],
        [deleteButton],
      ],
    },
  };
}
