import type { IntentClient } from '../../../client/intentClient.ts';
import type { Alarm } from '../../../domain/alarms/alarm.ts';
import { backupServerCriteria, silencesCovering } from '../../../domain/alarms/suppression/silences.ts';
import type { ClusterEntry, ModelConnection } from '../../../domain/fleet/fleetModel.ts';
import { silenceUiMessages as messages } from '../../silences/silenceUiMessages.ts';
import { criteriaText, type SilenceCriteria, scopeText } from '../../silences/suppressionRows.ts';
import type { FlowContext } from '../flowContext.ts';
import { alarmLabel } from './acknowledge.ts';
import { callClusterServer, toSuppressionFields } from './callClusterServer.ts';
import { promptForSuppressionOptions } from './promptForSuppressionOptions.ts';

/** Stores silences that start now and whose scope is known. */

/** Prompts for a duration, and stores the narrowest silences that cover an alarm and its later occurrences. */
export async function silenceKind(context: FlowContext, alarm: Alarm): Promise<void> {
  const { model } = context;
  const connection = model.connection(alarm.connectionId);
  const ofServer = backupServerCriteria(alarm.id);
  if (connection !== undefined && ofServer !== null)
    return save(context, connection, criteriaText(ofServer), (client, fields) =>
      client.silenceBackupServer({ ...ofServer, ...fields }),
    );
  const entry = model.clusterEntry(alarm.clusterId ?? '');
  if (entry === undefined) return;
  const silences = silencesCovering(model, alarm);
  const [only, ...others] = silences;
  const scope =
    only === undefined || others.length > 0 ? alarmLabel(model, alarm) : scopeText(model, entry, only);
  await save(context, entry.connection, scope, async (client, fields) => {
    for (const criteria of silences) await client.silence(entry.record.key, { ...criteria, ...fields });
  });
}

/** Prompts for a duration, and silences all alarms about a node, a storage or a guest. */
export function silenceObject(
  context: FlowContext,
  entry: ClusterEntry,
  criteria: SilenceCriteria,
): Promise<void> {
  return save(context, entry.connection, scopeText(context.model, entry, criteria), (client, fields) =>
    client.silence(entry.record.key, { ...criteria, ...fields }),
  );
}

async function save(
  context: FlowContext,
  connection: ModelConnection,
  scope: string,
  send: (client: IntentClient, fields: ReturnType<typeof toSuppressionFields>) => Promise<unknown>,
): Promise<void> {
  const unlimited = { label: messages.untilRemoved(), isDefault: false };
  const options = await promptForSuppressionOptions(context, messages.silenceTitle({ scope }), unlimited);
  if (options === undefined) return;
  const fields = toSuppressionFields(context, connection.id, options);
  await callClusterServer(context, { connection }, (client) => send(client, fields));
  void context.host.notify('info', messages.silenced({ scope }));
}
