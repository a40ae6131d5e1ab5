import { reconnectCommandLine } from '../../../contract/config/reconnectCommandLine.ts';
import { reconnectMessages as messages } from '../../../contract/config/reconnectMessages.ts';
import { clusterDisplayName } from '../../../domain/fleet/clusterNames.ts';
import type { FlowContext } from '../flowContext.ts';

/** Reconnects a reinstalled host, or shows the command for a server, which cannot write its own configuration. */
export async function offerReconnect({ model, host, poller }: FlowContext, clusterId: string): Promise<void> {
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
  const me = poller.snapshot(connection.id)?.me;
  // The record lists no missing privileges after a restart, so write access must be on too.
  const hadFullAccess =
    me?.writes_enabled === true &&
    me.writable_clusters.includes(cluster) &&
    record.missingPrivileges.length === 0 &&
    !record.missingOptionalPrivileges?.includes('Sys.Modify');
  const command = reconnectCommandLine(cluster, hadFullAccess);
  const title = messages.title({ cluster: clusterDisplayName(model, entry) });
  if (await host.ask(title, messages.runOnServer({ command }), { copy: messages.copyCommand() }))
    await host.copy(command);
}
