import { plainText } from '../../../base/text.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import { sshCommand } from '../../operations/sshCommand.ts';
import type { FlowContext } from '../flowContext.ts';
import { nodeTarget } from '../ssh/savedDestination.ts';
import { operationCommandMessages } from './operationCommandMessages.ts';

/** Opens a terminal with a prepared `ssh` command, for actions that the Proxmox API does not offer. */

/** A command for a node's shell. */
export interface NodeCommand {
  readonly clusterId: string | undefined;
  readonly node: string;
  readonly terminalName: string;
  readonly args: readonly string[];
}

/** Opens a terminal with an `ssh` command typed but not sent, so that the user reviews it and presses Enter. */
export function openSshTerminal(
  context: FlowContext,
  { clusterId, node, terminalName, args }: NodeCommand,
): void {
  const { model } = context;
  const nodeId = clusterId === undefined ? '' : model.nodeId(clusterId, node);
  const command = sshCommand(nodeTarget(context, nodeId, node), args);
  if (command === null)
    throw new UserFacingError(operationCommandMessages.invalidTerminalTarget({ node: plainText(node, 80) }));
  typeInTerminal(context, terminalName, command);
}

/** Types a line into a new local terminal without sending it. A host without terminals shows the line instead. */
export function typeInTerminal(
  context: FlowContext,
  name: string,
  line: string,
  preserveFocus = false,
): void {
  const { host } = context;
  if (host.terminal === undefined) void host.showText({ kind: 'text', name, content: line });
  else host.terminal(name, line, preserveFocus);
}
