import { plainText } from '../../../base/text.ts';
import type { PageAction } from '../../../contract/pages/pageElements.ts';
import { nameText } from '../../../domain/text/labels.ts';
import { interactiveSshCommand } from '../../operations/sshCommand.ts';
import { countDialogLines, maxDialogLines } from '../../preview/previewText.ts';
import { askWithPreview, type ChangeQuestion } from '../askWithPreview.ts';
import type { FlowContext } from '../flowContext.ts';
import { nodeTarget } from '../ssh/savedDestination.ts';
import { operationCommandMessages as messages } from './operationCommandMessages.ts';

/** Shows a command for `root`, and offers to copy it or to type it into a terminal. It never runs the command. */
export async function showNodeCommand(
  { model, host }: FlowContext,
  { id, command, advice }: Extract<PageAction, { kind: 'nodeCommand' }>,
  { preview, remarks = [] }: Pick<ChangeQuestion, 'preview' | 'remarks'> = {
    remarks: advice === undefined ? [] : [plainText(advice, 1_000)],
  },
): Promise<void> {
  const record = model.node(id);
  const name = record?.name ?? id.slice(id.lastIndexOf('/') + 1);
  const node = nameText(name);
  // A name that needs quotes can only be copied, because the local shell is not known.
  const line = host.terminal && interactiveSshCommand(nodeTarget({ model, host }, id, name), command);
  const question = {
    title: messages.runAsRoot({ node }),
    preview,
    remarks: remarks.length === 0 ? [command] : [command, '', ...remarks],
  };
  // The user reads a long command in the shell, before running it.
  const isTooLong = preview !== undefined && countDialogLines({ ...question, preview }) > maxDialogLines;
  const shown = isTooLong
    ? { ...question, preview: { ...preview, details: [command, ...preview.details] }, remarks }
    : question;
  const choice = await askWithPreview(host, shown, {
    copy: messages.copyCommand(),
    terminal: line ? messages.openTerminal() : null,
  });
  if (choice === 'copy') await host.copy(command);
  if (choice === 'terminal' && line) host.terminal?.(messages.commandTerminalName({ node }), line, false);
}
