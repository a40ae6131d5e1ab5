import { plainText } from '../../../base/text.ts';
import type { PageAction } from '../../../contract/pageElements.ts';
import { nameText } from '../../../domain/text/labels.ts';
import { interactiveSshCommand } from '../../operations/sshCommand.ts';
import type { FlowContext } from '../flowContext.ts';
import { nodeTarget } from '../ssh/savedDestination.ts';
import { operationCommandMessages as messages } from './operationCommandMessages.ts';

/** Shows a command for `root`, and offers to copy it or to type it into a terminal. It never runs the command. */
export async function showNodeCommand(
  { model, host }: FlowContext,
  { id, command, advice }: Extract<PageAction, { kind: 'nodeCommand' }>,
  notes: readonly string[] = advice === undefined ? [] : [plainText(advice, 1_000)],
): Promise<void> {
  const record = model.node(id);
  const name = record?.name ?? id.slice(id.lastIndexOf('/') + 1);
  const node = nameText(name);
  // A name that needs quotes can only be copied, because the local shell is not known.
  const line = host.terminal && interactiveSshCommand(nodeTarget({ model, host }, id, name), command);
  const choice = await host.ask(messages.runAsRoot({ node }), `${command}\n\n${notes.join('\n')}`.trimEnd(), {
    copy: messages.copyCommand(),
    terminal: line ? messages.openTerminal() : null,
  });
  if (choice === 'copy') await host.copy(command);
  if (choice === 'terminal' && line) host.terminal?.(messages.commandTerminalName({ node }), line, false);
}
