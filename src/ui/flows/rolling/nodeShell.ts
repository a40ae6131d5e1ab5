import { nameText } from '../../../domain/text/labels.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import { interactiveSshCommand, isPlainCommand } from '../../operations/sshCommand.ts';
import type { ShellRequest } from '../../rolling/rollingUpdateHost.ts';
import { openConsole } from '../consoles/openConsole.ts';
import type { FlowContext } from '../flowContext.ts';
import { typeInTerminal } from '../operations/sshTerminal.ts';
import { nodeTarget } from '../ssh/savedDestination.ts';
import { rollingCommandMessages as messages } from './rollingCommandMessages.ts';

/**
 * Opens a terminal with a command for a node, typed but not run. The user logs in manually, so no credentials are
 * stored.
 *
 * @param preserveFocus leaves the focus where it is. Set it if the terminal opens automatically, so that a stray Enter
 * does not run the command.
 */
export async function openNodeShell(
  context: FlowContext,
  { clusterId, node, command, via }: ShellRequest,
  preserveFocus = false,
): Promise<void> {
  const { model } = context;
  const nodeId = model.nodeId(clusterId, node);
  if (via === 'console' && isPlainCommand(command))
    return openConsole(context, nodeId, 'terminal', { preparedCommand: command, preserveFocus });
  const line = interactiveSshCommand(nodeTarget(context, nodeId, node), command);
  if (line === null) throw new UserFacingError(messages.unsafeCommand({ node: nameText(node) }));
  typeInTerminal(context, messages.terminalName({ node }), line, preserveFocus);
}
