import type { SilenceSchedule } from '../../../contract/model/alarms/silenceSchedule.ts';
import { alarmKind, alarmKinds } from '../../../domain/alarms/alarmKinds.ts';
import { staticHeadline } from '../../../domain/alarms/alarmText.ts';
import { namesOf } from '../../../domain/alarms/guestNames.ts';
import { backupServerKinds } from '../../../domain/alarms/kinds/serverKinds.ts';
import type { ClusterEntry } from '../../../domain/fleet/fleetModel.ts';
import { parseSchedule } from '../../silences/scheduleText.ts';
import { silenceUiMessages as messages } from '../../silences/silenceUiMessages.ts';
import { parseStartTime } from '../../silences/startTime.ts';
import { criteriaText, type SilenceCriteria, scopeText } from '../../silences/suppressionRows.ts';
import { escapeIcons } from '../../text/markdown.ts';
import { knownRecordId } from '../commandArguments.ts';
import type { FlowContext } from '../flowContext.ts';
import { pickClusterId } from '../pickCluster.ts';
import { callClusterServer, toServerTime, toSuppressionFields } from './callClusterServer.ts';
import { promptForSuppressionOptions } from './promptForSuppressionOptions.ts';
import { criteriaOfRecord, nodeAndStorageItems } from './silenceScopes.ts';

/**
 * Prompts for the criteria, the period and the comment of a silence, and stores it on the cluster's server.
 *
 * @param argument the row of a cluster, node, storage or guest.
 */
export async function silenceAlarms(context: FlowContext, argument: unknown): Promise<void> {
  const { model } = context;
  const entry = model.clusterEntry(
    (await pickClusterId(context, argument, messages.selectClusterToSilence())) ?? '',
  );
  if (entry === undefined) return;
  const rowId = knownRecordId(model, argument);
  const subject =
    (rowId === null ? null : criteriaOfRecord(model, rowId)) ?? (await pickSubject(context, entry));
  if (subject === undefined) return;
  const kind = await pickKind(context, entry, subject);
  if (kind === undefined) return;
  const criteria = { ...subject, kind };
  const scope = scopeText(model, entry, criteria);
  const title = messages.silenceTitle({ scope });
  const start = await promptForStart(context, title);
  if (start === undefined) return;
  const { startMs, repeat } = start;
  const options = await promptForSuppressionOptions(context, title, {
    label: messages.untilRemoved(),
    isDefault: repeat !== undefined,
  });
  if (options === undefined) return;
  const connectionId = entry.connection.id;
  const request = {
    ...criteria,
    ...(repeat && { repeat }),
    startsAtMs: startMs === null ? null : toServerTime(context, connectionId, startMs),
    ...toSuppressionFields(context, connectionId, options, startMs ?? undefined),
  };
  const { backupServer } = criteria;
  await callClusterServer(context, entry, (client) =>
    backupServer === undefined
      ? client.silence(entry.record.key, request)
      : client.silenceBackupServer({ ...request, backupServer }),
  );
  void context.host.notify('info', messages.silenced({ scope }));
}

async function pickSubject(context: FlowContext, entry: ClusterEntry): Promise<SilenceCriteria | undefined> {
  const { model } = context;
  const guests = [...model.index(entry.id).ids.guest]
    .flatMap((id) => model.guest(id) ?? [])
    .filter(({ template }) => !template)
    .sort((a, b) => a.vmid - b.vmid)
    .map((guest) => ({
      label: `$(vm) ${escapeIcons(namesOf(guest).label)}`,
      criteria: { vmid: guest.vmid },
    }));
  const items: { label: string; criteria: SilenceCriteria }[] = [
    { label: `$(layers) ${messages.wholeCluster()}`, criteria: {} },
    ...nodeAndStorageItems(model, entry),
    ...(entry.record.backups?.servers ?? []).map((backupServer) => ({
      label: `$(archive) ${escapeIcons(criteriaText({ backupServer }))}`,
      criteria: { backupServer },
    })),
    ...guests,
  ];
  return (await context.host.pick(items, { placeHolder: messages.selectScope() }))?.criteria;
}

/** Resolves to `null` for all kinds. The kinds of the cluster's current alarms come first. */
async function pickKind(
  context: FlowContext,
  entry: ClusterEntry,
  { backupServer }: SilenceCriteria,
): Promise<string | null | undefined> {
  const { model } = context;
  const alarms = model.alarms.forCluster(entry.id);
  const items =
    backupServer === undefined
      ? [...new Set([...alarms.map(({ kind }) => kind), ...alarmKinds])].map((value) => {
          const example = alarms.find(({ kind }) => kind === value);
          return {
            label: alarmKind(value).name,
            description: example === undefined ? '' : escapeIcons(staticHeadline(example)),
            value,
          };
        })
      : Object.entries(backupServerKinds).map(([value, { name }]) => ({ label: name, value }));
  const chosen = await context.host.pick<{ label: string; value: string | null }>(
    [{ label: messages.allKinds(), value: null }, ...items],
    { placeHolder: messages.selectKind(), matchOnDescription: true },
  );
  return chosen?.value;
}

/** Resolves to the start on the local clock, which is `null` for now, and to the schedule if the silence repeats. */
async function promptForStart(
  context: FlowContext,
  title: string,
): Promise<{ startMs: number | null; repeat?: SilenceSchedule } | undefined> {
  const chosen = await context.host.pick(
    (['startNow', 'startLater', 'startOnSchedule'] as const).map((value) => ({
      label: messages[value](),
      value,
    })),
    { title: escapeIcons(title), placeHolder: messages.selectStart() },
  );
  if (chosen === undefined) return undefined;
  if (chosen.value === 'startNow') return { startMs: null };
  const ask = async <T>(
    prompt: string,
    invalid: string,
    parse: (text: string) => T | null,
  ): Promise<T | null> => {
    const text = await context.host.input({
      title,
      prompt,
      validateInput: (input) => (parse(input) === null ? invalid : null),
    });
    return text === undefined ? null : parse(text);
  };
  if (chosen.value === 'startOnSchedule') {
    const repeat = await ask(messages.schedulePrompt(), messages.invalidSchedule(), parseSchedule);
    return repeat === null ? undefined : { startMs: null, repeat };
  }
  const startMs = await ask(messages.startPrompt(), messages.invalidStart(), (text) =>
    parseStartTime(text, context.clock.now()),
  );
  return startMs === null ? undefined : { startMs };
}
