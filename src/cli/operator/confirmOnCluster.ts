import { readServerProtection } from '../../ui/flows/protection.ts';
import { clusterConfirmation } from '../../ui/operations/operationConfirmation.ts';
import { confirm } from '../confirm.ts';
import type { ServerConnection } from '../serverConnection.ts';
import type { CommonOptions } from './operatorCommand.ts';

/** Returns only if the user has confirmed an action. A protected cluster needs its name. @throws CommandError */
export async function confirmOnCluster(
  server: ServerConnection,
  cluster: string,
  action: string,
  lines: readonly string[],
  options: CommonOptions,
): Promise<void> {
  const level = await readServerProtection(server, cluster);
  await confirm(clusterConfirmation({ action, lines, button: action }, cluster, level), options);
}
