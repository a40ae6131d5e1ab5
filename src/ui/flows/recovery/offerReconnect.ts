import { reconnectMessages as messages } from '../../../contract/config/reconnectMessages.ts';
import { reconnectCommandLine } from '../../../contract/config/recoveryCommandLines.ts';
import { clusterDisplayName } from '../../../domain/fleet/clusterNames.ts';
import type { FlowContext } from '../flowContext.ts';

/** Reconnects a reinstalled host, or shows the command for a server, which cannot write its own configuration. */
export async function offerReconnect({ model, host }: FlowContext, clusterId: string): Promise<void> {
  const entry = model.clusterEntry(clusterId);
  if (entry === undefined) return;
  const { connection, record } = entry;
  const { key: cluster } = record;
  if (connection.kind === 'proxmox')
    return host.changeConnection?.({
      kind: 'connection',
      connectionId: connection.id,
      command: 'reconnect',
      cluster,
    });
  const command = reconnectCommandLine(cluster);
  const title = messages.title({ cluster: clusterDisplayName(model, entry) });
  if (await host.ask(title, messages.runOnServer({ command }), { copy: messages.copyCommand() }))
    await host.copy(command);
}
