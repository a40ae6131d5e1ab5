import { attentionRoutes } from '../../../contract/alarms/attentionRoutes.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import { silenceUiMessages as messages } from '../../silences/silenceUiMessages.ts';
import {
  coversAlarm,
  type SuppressionRow,
  type SuppressionTarget,
  suppressionRows,
} from '../../silences/suppressionRows.ts';
import { escapeIcons } from '../../text/markdown.ts';
import { argumentText, knownRecordId } from '../commandArguments.ts';
import type { FlowContext } from '../flowContext.ts';
import { callClusterServer } from './callClusterServer.ts';

/**
 * Lists the acknowledgments, silences and marks, and removes the selected one after a confirmation.
 *
 * @param argument a row, which limits the list to its cluster, `{ suppression }` with the id of the entry, or `{ alarm }`
 * with the id of an alarm that it covers.
 */
export async function manageSuppressions(context: FlowContext, argument: unknown): Promise<void> {
  const rows = rowsFor(context, argument);
  if (rows.length === 0) return void context.host.notify('info', messages.noEntries());
  const rowId = argumentText(argument, 'suppression');
  const alarmId = argumentText(argument, 'alarm');
  const alarm = context.model.alarms.all().find(({ id }) => id === alarmId);
  const row =
    (rowId ?? alarmId) === undefined
      ? await pickRow(context, rows, messages.selectEntryToRemove())
      : rows.find((each) => (alarm === undefined ? each.id === rowId : coversAlarm(each, alarm)));
  if (row === undefined) return;
  const detail = [row.label, row.description, row.detail].join('\n');
  if ((await context.host.ask(messages.confirmRemove(), detail, { remove: messages.remove() })) !== undefined)
    await remove(context, row.target);
}

/**
 * Removes the "intentionally off" mark from a node or a storage.
 *
 * @param argument its row. Without one, the user selects the mark.
 */
export async function unmarkIntentionallyOff(context: FlowContext, argument: unknown): Promise<void> {
  const { model } = context;
  const id = knownRecordId(model, argument) ?? '';
  const names: Record<string, string | undefined> = {
    node: model.node(id)?.name,
    storage: model.storage(id)?.name,
  };
  const marks = rowsFor(context, argument).filter(
    ({ target }) => target.type === 'mark' && target.item.type in names,
  );
  if (marks.length === 0) return void context.host.notify('info', messages.noMarks());
  const row =
    marks.find(({ target }) => target.type === 'mark' && names[target.item.type] === target.item.name) ??
    (await pickRow(context, marks, messages.selectMarkToRemove()));
  if (row !== undefined) await remove(context, row.target);
}

function rowsFor(context: FlowContext, argument: unknown): SuppressionRow[] {
  const { model } = context;
  const clusterId = model.clusterIdOf(knownRecordId(model, argument) ?? '') ?? null;
  return suppressionRows(model, clusterId, context.clock.now());
}

async function pickRow(
  context: FlowContext,
  rows: readonly SuppressionRow[],
  placeHolder: string,
): Promise<SuppressionRow | undefined> {
  const items = rows.map((row) => ({
    label: escapeIcons(row.label),
    description: row.description,
    detail: escapeIcons(row.detail),
    row,
  }));
  return (await context.host.pick(items, { placeHolder, matchOnDescription: true, matchOnDetail: true }))
    ?.row;
}

async function remove(context: FlowContext, target: SuppressionTarget): Promise<void> {
  if (target.type === 'local') return context.model.alarms.acknowledgements.remove(target.alarm.id);
  if (target.type === 'aggregator')
    return callClusterServer(context, target, (client) => client.removeAcknowledgement(null, target.item));
  if (target.type === 'backupServer')
    return callClusterServer(context, target, (client) => client.removeSilence(null, target.item.id));
  if (target.type === 'mark' && target.item.by === null) throw new UserFacingError(messages.configuredMark());
  const cluster = target.entry.record.key;
  await callClusterServer(context, target.entry, (client) => {
    switch (target.type) {
      case 'acknowledgement':
        return client.removeAcknowledgement(cluster, { alarm: target.item.alarm, atMs: target.item.atMs });
      case 'dismissal':
        return client.call(attentionRoutes.restoreAttention, {
          params: { cluster },
          body: { id: target.id },
        });
      case 'silence':
        return client.removeSilence(cluster, target.item.id);
      case 'mark':
        return client.unmarkIntentionallyOff(cluster, target.item);
    }
  });
}
