import * as vscode from 'vscode';
import { ServerRejectionError } from '../../client/apiCaller.ts';
import { type ConsoleDisplay, consoleDisplays } from '../../contract/consoles.ts';
import { formatIntentError } from '../../ui/changes/intentErrors.ts';
import { type ConsoleTarget, consoleRejection, consoleTarget } from '../../ui/consoles/consoleTarget.ts';
import type { ChangeContext } from '../changes/changeContext.ts';
import { UserFacingError } from '../commands/commandRegistry.ts';
import { pickBySearch } from '../commands/searchPick.ts';
import { showWarning, withProgressNotification } from '../dialogs.ts';
import { extensionMessages } from '../extensionMessages.ts';
import type { Services } from '../services.ts';
import type { ConsoleOpener } from './consoleOpener.ts';
import { consoleTabMessages } from './consoleTabMessages.ts';
import { openScreen } from './screenPanel.ts';
import { openTerminal, type TerminalOptions } from './terminalConsole.ts';

/** The command that opens the terminal of a guest or node, or the screen of a VM. */

/** The fix to offer for each reason that the aggregator gives for rejecting a console. */
const remedies: Readonly<Record<string, Remedy>> = {
  writes_disabled: 'turnOnWrites',
  endpoint_writes_disabled: 'turnOnWrites',
  guest_stopped: 'start',
};
type Remedy = 'turnOnWrites' | 'start';

/**
 * Opens the console of a guest or node, as a terminal or as a page with the VM's screen.
 *
 * @param display the kind of console. If omitted, the aggregator chooses.
 */
export async function openConsole(
  context: ChangeContext,
  recordId: string,
  display?: ConsoleDisplay,
  terminalOptions: TerminalOptions = {},
): Promise<void> {
  const { services, poller } = context;
  const target = consoleTarget(services.model, recordId);
  if (target === null) throw new UserFacingError(consoleTabMessages.targetNotFound());
  const rejection = consoleRejection(services.model, target, poller.snapshot(target.connectionId));
  // A fixable problem may have been fixed since the last poll, so let the aggregator decide in that case.
  if (rejection !== null && rejection.remedy === null)
    throw new UserFacingError(consoleTabMessages.unavailable({ name: target.title, reason: rejection.text }));
  const opener = createOpener(services, target, display);
  try {
    const session = await withProgressNotification(
      consoleTabMessages.openingNamed({ name: target.title }),
      () => opener.open(),
    );
    if (session.display === 'screen') openScreen(services, opener, session);
    else openTerminal(opener, session, terminalOptions);
  } catch (error) {
    const remedy = error instanceof ServerRejectionError ? remedies[error.reason ?? ''] : undefined;
    const message = formatIntentError(error, target.connectionName);
    if (remedy === undefined) throw new UserFacingError(message);
    await showErrorWithRemedy(target, message, remedy);
  }
}

/** Prompts the user to search for a guest or node. */
export async function pickConsole({ model }: Services): Promise<string | undefined> {
  return (await pickBySearch(model, 'is:console', consoleTabMessages.selectTarget()))?.id;
}

/** Returns the kind of console that the command's argument requests, if any. */
export function requestedDisplay(argument: unknown): ConsoleDisplay | undefined {
  const display =
    typeof argument === 'object' && argument !== null && 'display' in argument ? argument.display : null;
  return consoleDisplays.find((candidate) => candidate === display);
}

function createOpener(
  services: Services,
  target: ConsoleTarget,
  requested: ConsoleDisplay | undefined,
): ConsoleOpener {
  let display = requested;
  return {
    target,
    async open() {
      const active = services.registry.active.get(target.connectionId);
      if (active === undefined)
        throw new UserFacingError(extensionMessages.connectionDisabled({ name: target.connectionName }));
      const opened = await active.consoles.open({
        ...target.request,
        ...(display === undefined ? {} : { display }),
      });
      // A reopened console must be of the same kind, because it reuses the tab.
      if (opened.display !== 'unknown') display = opened.display;
      return opened;
    },
    formatError: (error) =>
      error instanceof UserFacingError ? error.message : formatIntentError(error, target.connectionName),
  };
}

async function showErrorWithRemedy(target: ConsoleTarget, message: string, remedy: Remedy): Promise<void> {
  const buttons = { turnOnWrites: extensionMessages.turnOnWrites(), start: consoleTabMessages.startButton() };
  const choice = await showWarning(message, buttons[remedy]);
  if (choice === buttons.turnOnWrites)
    await vscode.commands.executeCommand(
      'proxbox.intent.turnOnWrites',
      `cluster:${target.connectionId}.${target.cluster}`,
    );
  else if (choice === buttons.start) await vscode.commands.executeCommand('proxbox.guest.start', target.id);
}
