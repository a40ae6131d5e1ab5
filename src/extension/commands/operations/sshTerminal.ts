import * as vscode from 'vscode';
import { plainText } from '../../../base/text.ts';
import type { FleetModel } from '../../../domain/fleet/fleetModel.ts';
import { sshCommand } from '../../../ui/operations/sshCommand.ts';
import { UserFacingError } from '../commandRegistry.ts';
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
  model: FleetModel,
  { clusterId, node, terminalName, args }: NodeCommand,
): void {
  const nodeRecord = clusterId === undefined ? undefined : model.node(model.nodeId(clusterId, node));
  const command = sshCommand({ name: node, ip: nodeRecord?.ip ?? null }, args);
  if (command === null)
    throw new UserFacingError(operationCommandMessages.invalidTerminalTarget({ node: plainText(node, 80) }));
  typeInTerminal(terminalName, command);
}

/** Opens a local terminal and types a line without sending it. */
export function typeInTerminal(name: string, line: string, preserveFocus = false): void {
  const terminal = vscode.window.createTerminal({ name });
  terminal.show(preserveFocus);
  terminal.sendText(line, false);
}
