import type { IntentClient } from '../../../client/intentClient.ts';
import type { Alarm } from '../../../domain/alarms/alarm.ts';
import {
  backupServerCriteria,
  canBeSilenced,
  silencesCovering,
} from '../../../domain/alarms/suppression/silences.ts';
import type { FleetModel } from '../../../domain/fleet/fleetModel.ts';
import { silenceUiMessages as messages } from '../../silences/silenceUiMessages.ts';
import { criteriaText, scopeText } from '../../silences/suppressionRows.ts';
import { argumentText } from '../commandArguments.ts';
import type { FlowContext } from '../flowContext.ts';
import { alarmItem, alarmLabel } from './acknowledge.ts';
import { callClusterServer, toSuppressionFields } from './callClusterServer.ts';
import { promptForSuppressionOptions } from './promptForSuppressionOptions.ts';
import { silenceAlarms } from './silenceAlarms.ts';

/**
 * Silences one current alarm, or continues with the prompts for a custom silence.
 *
 * @param argument `{ alarm }` with the ID of an alarm, or a row for a custom silence. Without one, the user selects.
 */
export async function silence(context: FlowContext, argument: unknown): Promise<void> {
  const { model, host } = context;
  const alarms = model.alarms.all().filter(canBeSilenced);
  const alarmId = argumentText(argument, 'alarm');
  if (alarmId !== undefined) {
    const alarm = alarms.find(({ id }) => id === alarmId);
    return alarm === undefined
      ? void host.notify('info', messages.alarmCleared())
      : silenceAlarm(context, alarm, { asksForComment: true });
  }
  const items = alarms
    .filter(({ acknowledged }) => acknowledged?.silenceId === undefined)
    .map((alarm) => alarmItem(model, alarm));
  if (argument !== undefined || items.length === 0) return silenceAlarms(context, argument);
  const custom = { label: messages.customSilence(), detail: messages.customSilenceDetail(), alarm: null };
  const chosen = await host.pick([...items, custom], { placeHolder: messages.selectAlarmToSilence() });
  if (chosen === undefined) return;
  await (chosen.alarm === null
    ? silenceAlarms(context, undefined)
    : silenceAlarm(context, chosen.alarm, { asksForComment: false }));
}

async function silenceAlarm(
  context: FlowContext,
  alarm: Alarm,
  prompts: { readonly asksForComment: boolean },
): Promise<void> {
  const { model, host } = context;
  const connection = model.connection(alarm.connectionId);
  const planned = planSilences(model, alarm);
  if (connection === undefined || planned === null) return;
  const { scope, save } = planned;
  const unlimited = { label: messages.untilRemoved(), isDefault: false };
  const options = await promptForSuppressionOptions(
    context,
    messages.silenceTitle({ scope }),
    unlimited,
    prompts,
  );
  if (options === undefined) return;
  const fields = toSuppressionFields(context, connection.id, options);
  await callClusterServer(context, { connection }, (client) => save(client, fields));
  void host.notify('info', messages.silenced({ scope }));
}

interface PlannedSilences {
  readonly scope: string;
  save(client: IntentClient, fields: ReturnType<typeof toSuppressionFields>): Promise<unknown>;
}

/** Returns the narrowest silences that cover an alarm. */
function planSilences(model: FleetModel, alarm: Alarm): PlannedSilences | null {
  const ofServer = backupServerCriteria(alarm.id);
  if (ofServer !== null)
    return {
      scope: criteriaText(ofServer),
      save: (client, fields) => client.silenceBackupServer({ ...ofServer, ...fields }),
    };
  const entry = model.clusterEntry(alarm.clusterId ?? '');
  if (entry === undefined) return null;
  const silences = silencesCovering(model, alarm);
  const [only, ...others] = silences;
  return {
    scope: only === undefined || others.length > 0 ? alarmLabel(model, alarm) : scopeText(model, entry, only),
    async save(client, fields) {
      for (const criteria of silences) await client.silence(entry.record.key, { ...criteria, ...fields });
    },
  };
}
