import * as vscode from 'vscode';
import { pickerMessages } from '../../../ui/flows/commandMessages.ts';
import { hostMessages } from '../../../ui/host/hostMessages.ts';
import {
  type GuestGrouping,
  guestGroupingLabels,
  guestGroupings,
  parseGuestGrouping,
} from '../../../ui/tree/guestGrouping.ts';
import { showQuickPick } from '../../quickPick.ts';
import type { Services } from '../../services.ts';

/** Commands that change how the Clusters view groups guests. */

const stateKey = 'proxbox.guestGrouping';

/** Restores this window's last guest grouping. */
export function restoreGuestGrouping(services: Services): void {
  applyGrouping(services, parseGuestGrouping(services.windowState.get<unknown>(stateKey)));
}

/** Sets the guest grouping and saves it for this window. */
export async function groupGuests(services: Services, grouping: GuestGrouping): Promise<void> {
  applyGrouping(services, grouping);
  await services.windowState.update(stateKey, grouping);
}

/** Prompts for a guest grouping. */
export async function pickGuestGrouping(services: Services): Promise<void> {
  const current = services.tree.guestGrouping;
  const picked = await showQuickPick(
    guestGroupings.map((grouping) => ({
      grouping,
      label: guestGroupingLabels[grouping],
      ...(grouping === current ? { description: hostMessages.current() } : {}),
    })),
    { title: pickerMessages.groupByTitle(), placeHolder: pickerMessages.groupByPlaceholder() },
  );
  if (picked !== undefined) await groupGuests(services, picked.grouping);
}

function applyGrouping(services: Services, grouping: GuestGrouping): void {
  services.tree.guestGrouping = grouping;
  // Extensions cannot check menu items, so this context key swaps in a menu item with a check mark in its title.
  void vscode.commands.executeCommand('setContext', 'proxbox.guestGrouping', grouping);
}
