import * as vscode from 'vscode';
import { RefusedByServer } from '../../client/contractCalls.ts';
import { type ConsoleDisplay, consoleDisplays } from '../../contract/consoles.ts';
import { intentSentence } from '../../ui/changes/intentErrors.ts';
import { type ConsoleSubject, consoleRefusal, consoleSubject } from '../../ui/consoles/consoleSubject.ts';
import { OperatorError } from '../commands/commandRegistry.ts';
import { pickBySearch } from '../commands/searchPick.ts';
import type { WriteViews } from '../deletion/writeViews.ts';
import { showWarning, withNotice } from '../messages.ts';
import type { Services } from '../services.ts';
import type { OpenConsole } from './consoleHost.ts';
import { openScreen } from './screenPanel.ts';
import { openTerminal } from './terminalConsole.ts';

/** What helps where there is no console, by the reason that the server gives. */
const remedies: Readonly<Record<string, Remedy>> = {
  writes_disabled: 'turnOnWrites',
  endpoint_writes_disabled: 'turnOnWrites',
  guest_stopped: 'start',
};
type Remedy = 'turnOnWrites' | 'start';

/**
 * Opens the console of a guest or node: a terminal of the editor, or a page with the screen of a virtual machine.
 *
 * @param display what is to be shown; left out, the server chooses.
 */
export async function openConsole(
  views: WriteViews,
  recordId: string,
  display?: ConsoleDisplay,
): Promise<void> {
  const { services, desk } = views;
  const subject = consoleSubject(services.model, recordId);
  if (subject === null)
    throw new OperatorError('This guest or node is not known any more. Refresh the view.');
  const refusal = consoleRefusal(services.model, subject, desk.picture(subject.connectionId));
  // What can be mended may have been mended since it was read, so there the server has the last word.
  if (refusal !== null && refusal.remedy === null)
    throw new OperatorError(`${subject.title}: no console. ${refusal.sentence}`);
  const host = hostOf(services, subject, display);
  try {
    const console = await withNotice(`Opening the console of ${subject.title}`, () => host.open());
    if (console.display === 'screen') openScreen(services, host, console);
    else openTerminal(host, console);
  } catch (error) {
    const remedy = error instanceof RefusedByServer ? remedies[error.reason ?? ''] : undefined;
    const sentence = intentSentence(error, subject.connectionName);
    if (remedy === undefined) throw new OperatorError(sentence);
    await offerRemedy(subject, sentence, remedy);
  }
}

/** A guest or node that is searched for. */
export async function pickConsole({ model }: Services): Promise<string | undefined> {
  return (await pickBySearch(model, 'is:console', 'Open the console of which guest or node?'))?.id;
}

/** What the caller of the command wants to see, beside the row. */
export function displayIn(argument: unknown): ConsoleDisplay | undefined {
  const display =
    typeof argument === 'object' && argument !== null && 'display' in argument ? argument.display : null;
  return consoleDisplays.find((one) => one === display);
}

function hostOf(
  services: Services,
  subject: ConsoleSubject,
  wanted: ConsoleDisplay | undefined,
): OpenConsole {
  let display = wanted;
  return {
    subject,
    async open() {
      const active = services.registry.active.get(subject.connectionId);
      if (active === undefined)
        throw new OperatorError(`${subject.connectionName} is switched off. Switch it on first.`);
      const opened = await active.consoles.open({
        ...subject.request,
        ...(display === undefined ? {} : { display }),
      });
      // Opened again, it has to fit into the same tab.
      if (opened.display !== 'unknown') display = opened.display;
      return opened;
    },
    explain: (error) =>
      error instanceof OperatorError ? error.message : intentSentence(error, subject.connectionName),
  };
}

async function offerRemedy(subject: ConsoleSubject, sentence: string, remedy: Remedy): Promise<void> {
  const buttons = { turnOnWrites: 'Turn On Writes…', start: 'Start' } as const;
  const choice = await showWarning(sentence, buttons[remedy]);
  if (choice === buttons.turnOnWrites)
    await vscode.commands.executeCommand(
      'proxbox.intent.turnOnWrites',
      `cluster:${subject.connectionId}.${subject.cluster}`,
    );
  else if (choice === buttons.start) await vscode.commands.executeCommand('proxbox.guest.start', subject.id);
}
