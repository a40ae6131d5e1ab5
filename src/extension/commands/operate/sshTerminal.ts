import * as vscode from 'vscode';
import { plainText } from '../../../base/text.ts';
import type { FleetModel } from '../../../domain/fleet/fleetModel.ts';
import { sshCommand } from '../../../ui/operations/sshCommand.ts';
import { OperatorError } from '../commandRegistry.ts';

/** A command for a node's shell. */
export interface NodeCommand {
  readonly clusterId: string | undefined;
  readonly node: string;
  /** Follows the node's name in the terminal's title. */
  readonly purpose: string;
  readonly words: readonly string[];
}

/** Opens a terminal with an `ssh` command typed but not sent, so that the user reviews it and presses Enter. */
export function openSshTerminal(model: FleetModel, { clusterId, node, purpose, words }: NodeCommand): void {
  const known = clusterId === undefined ? undefined : model.node(model.nodeId(clusterId, node));
  const command = sshCommand({ name: node, ip: known?.ip ?? null }, words);
  if (command === null)
    throw new OperatorError(
      `No terminal was opened, because the cluster reports a node name or guest ID that is not valid (node "${plainText(node, 80)}"). Check the cluster in Proxmox.`,
    );
  const terminal = vscode.window.createTerminal({ name: `${node}: ${purpose}` });
  terminal.show();
  terminal.sendText(command, false);
}
