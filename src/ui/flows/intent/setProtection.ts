import { hasPermission } from '../../../contract/access/grants.ts';
import type { ProtectionLevel } from '../../../contract/intent/protection.ts';
import { protectionLevels } from '../../../contract/intent/protection.ts';
import { clusterDisplayName } from '../../../domain/fleet/clusterNames.ts';
import type { ClusterEntry } from '../../../domain/model/fleetRecordLookup.ts';
import { hostMessages } from '../../host/hostMessages.ts';
import { callClusterServer } from '../alarms/callClusterServer.ts';
import type { FlowContext } from '../flowContext.ts';
import { pickClusterId } from '../pickCluster.ts';
import { readProtection } from '../protection.ts';
import { intentCommandMessages } from './intentCommandMessages.ts';

/** The command that sets how much confirmation a cluster requires before a plan is applied. */

const levelDescriptions: Readonly<Record<ProtectionLevel, string>> = {
  open: intentCommandMessages.protectionOpen(),
  guarded: intentCommandMessages.protectionGuarded(),
  protected: intentCommandMessages.protectionProtected(),
};

/** Prompts for a cluster's protection level, and saves it for the user or on the server. */
export async function chooseProtection(context: FlowContext, argument: unknown): Promise<void> {
  const { model, host } = context;
  const entry = model.clusterEntry(
    (await pickClusterId(context, argument, intentCommandMessages.selectClusterToProtect())) ?? '',
  );
  if (entry === undefined) return;
  const cluster = clusterDisplayName(model, entry);
  const title = intentCommandMessages.protectionTitle({ cluster });
  const current = await readProtection(context, entry.id);
  const chosen = await host.pick(
    [null, ...protectionLevels].map((level) => ({
      level,
      label: level ?? intentCommandMessages.protectionDefaultLabel(),
      description: level === current ? hostMessages.current() : '',
      detail: level === null ? intentCommandMessages.protectionDefault() : levelDescriptions[level],
    })),
    { title, placeHolder: intentCommandMessages.selectProtection() },
  );
  const isShared = chosen && (await shouldSaveOnServer(context, entry, title));
  if (chosen === undefined || isShared === undefined) return;
  if (isShared)
    await callClusterServer(context, entry, (client) =>
      client.changeSettings({ endpoints: [{ cluster: entry.record.key, protection: chosen.level }] }),
    );
  await host.settings.setProtection(entry.id, chosen.level);
  const level = await readProtection(context, entry.id);
  if (level !== null && level !== chosen.level)
    void host.notify('info', intentCommandMessages.serverProtectionApplies({ cluster, level }));
}

/** Prompts only an administrator of a shared aggregator. Resolves to `undefined` if the user cancels. */
async function shouldSaveOnServer(
  { host, poller }: FlowContext,
  { connection, record }: ClusterEntry,
  title: string,
): Promise<boolean | undefined> {
  const me = poller.snapshot(connection.id)?.me;
  if (me?.intent_available !== true || !hasPermission(me, 'admin', record.key)) return false;
  if (connection.kind !== 'aggregator') return true;
  const items = [
    { label: intentCommandMessages.protectionForAll(), isShared: true },
    { label: intentCommandMessages.protectionForMe(), isShared: false },
  ];
  return (await host.pick(items, { title }))?.isShared;
}
