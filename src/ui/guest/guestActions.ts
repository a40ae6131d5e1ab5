import type { Guest } from '../../contract/model/guests/guest.ts';
import type { PageHead } from '../../contract/pages/page.ts';
import type { ActionButton } from '../../contract/pages/pageElements.ts';
import { pageButton } from '../pages/blocks.ts';
import { guestPageMessages as messages } from './guestPageMessages.ts';

/** Arranges a guest's operations in the header and the tabs of its page. */

/** The operations on a guest. Each button is disabled with the reason if its operation is unavailable. */
export interface GuestActions {
  readonly guest: Pick<Guest, 'kind' | 'status' | 'template' | 'lock'>;
  /** Why the console cannot be opened; `null` if it can. */
  readonly consoleUnavailableReason: string | null;
  /** Why the server cannot make any changes; `null` if it can. Links that start a change are omitted then. */
  readonly readOnlyReason: string | null;
  readonly operations: readonly ActionButton[];
  readonly ha: readonly ActionButton[];
  /** Replaces an operation that the token may not run with its command for `root`. */
  readonly orAsRoot?: (button: ActionButton) => ActionButton;
}

/** Returns the buttons for these operations, in this order. A disabled button shows its reason only in its tooltip. */
export function buttonsFor(
  actions: GuestActions | null,
  ...operationNames: readonly string[]
): ActionButton[] {
  const all = actions === null ? [] : [...actions.operations, ...actions.ha];
  return operationNames
    .flatMap((name) =>
      all.filter(({ action }) => (action.kind === 'operate' ? action.operation : action.kind) === name),
    )
    .map((button) => ({ ...button, isReasonShownElsewhere: true }));
}

/** Returns a page button for an action that modifies the guest. It is disabled on a read-only server. */
export function writeActionButton(actions: GuestActions | null, name: string, label: string): ActionButton {
  return { ...pageButton(name, label, actions?.readOnlyReason), isReasonShownElsewhere: true };
}

/** The operations on an HA resource, in display order. */
export const haOperationOrder = [
  'recover',
  'add_to_ha',
  'set_ha_state',
  'relocate_with_ha',
  'remove_from_ha',
];

/** Returns the header's buttons for the daily tasks. Everything else is in the guest's menu, which More opens. */
export function headerActions(actions: GuestActions): Pick<PageHead, 'buttons' | 'recordMenuLabel'> {
  const { guest, consoleUnavailableReason } = actions;
  const [primary] = guest.template
    ? buttonsFor(actions, 'clone')
    : guest.status === 'stopped'
      ? buttonsFor(actions, 'recover', 'start')
      : buttonsFor(actions, 'resume');
  const openConsole = {
    ...pageButton('console', messages.openConsole(), consoleUnavailableReason),
    isPrimary: primary === undefined,
    isReasonShownElsewhere: true,
  };
  return {
    buttons: [
      openConsole,
      ...(primary === undefined
        ? buttonsFor(actions, 'shutdown', 'reboot')
        : [{ ...primary, isPrimary: true }]),
      ...buttonsFor(actions, 'migrate'),
    ],
    recordMenuLabel: messages.more(),
  };
}
