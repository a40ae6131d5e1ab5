import { systemClock } from '../../../base/clock.ts';
import { silenceUiMessages as messages } from '../../../ui/silences/silenceUiMessages.ts';
import {
  type SuppressionRow,
  type SuppressionTarget,
  suppressionRows,
} from '../../../ui/silences/suppressionRows.ts';
import { escapeIcons } from '../../../ui/text/markdown.ts';
import { showInfo, showModal } from '../../dialogs.ts';
import { showQuickPick } from '../../quickPick.ts';
import type { Services } from '../../services.ts';
import { UserFacingError } from '../commandRegistry.ts';
import { knownRecordId } from '../knownRecord.ts';
import { callClusterServer } from './callClusterServer.ts';

/**
 * Lists the acknowledgments, silences and marks, and removes the selected one after a confirmation.
 *
 * @param argument a row, which limits the list to its cluster, or `{ suppression }` with the id of the entry.
 */
export async function manageSuppressions(services: Services, argument: unknown): Promise<void> {
  const rows = rowsFor(services, argument);
  if (rows.length === 0) return void showInfo(messages.noEntries());
  const row =
    typeof argument === 'object' && argument !== null && 'suppression' in argument
      ? rows.find(({ id }) => id === argument.suppression)
      : await pickRow(rows, messages.selectEntryToRemove());
  if (row === undefined) return;
  const detail = [row.label, row.description, row.detail].join('\n');
  if ((await showModal(messages.confirmRemove(), detail, messages.remove())) !== undefined)
    await remove(services, row.target);
}

/**
 * Removes the "intentionally off" mark from a node or a storage.
 *
 * @param argument its row. Without one, the user selects the mark.
 */
export async function unmarkIntentionallyOff(services: Services, argument: unknown): Promise<void> {
  const { model } = services;
  const id = knownRecordId(model, argument) ?? '';
  const names = { node: model.node(id)?.name, storage: model.storage(id)?.name };
  const marks = rowsFor(services, argument).filter(({ target }) => target.type === 'mark');
  if (marks.length === 0) return void showInfo(messages.noMarks());
  const row =
    marks.find(({ target }) => target.type === 'mark' && names[target.item.type] === target.item.name) ??
    (await pickRow(marks, messages.selectMarkToRemove()));
  if (row !== undefined) await remove(services, row.target);
}

function rowsFor({ model }: Services, argument: unknown): SuppressionRow[] {
  const clusterId = model.clusterIdOf(knownRecordId(model, argument) ?? '') ?? null;
  return suppressionRows(model, clusterId, systemClock.now());
}

async function pickRow(
  rows: readonly SuppressionRow[],
  placeHolder: string,
): Promise<SuppressionRow | undefined> {
  const items = rows.map((row) => ({
    label: escapeIcons(row.label),
    description: row.description,
    detail: escapeIcons(row.detail),
    row,
  }));
  return (await showQuickPick(items, { placeHolder, matchOnDescription: true, matchOnDetail: true }))?.row;
}

async function remove(services: Services, target: SuppressionTarget): Promise<void> {
  if (target.type === 'local') return services.model.alarms.acknowledgements.remove(target.alarm.id);
  if (target.type === 'aggregator')
    return callClusterServer(services, target, (client) => client.removeAcknowledgement(null, target.item));
  if (target.type === 'mark' && target.item.by === null) throw new UserFacingError(messages.configuredMark());
  const cluster = target.entry.record.key;
  await callClusterServer(services, target.entry, (client) => {
    switch (target.type) {
      case 'acknowledgement':
        return client.removeAcknowledgement(cluster, { alarm: target.item.alarm, atMs: target.item.atMs });
      case 'silence':
        return client.removeSilence(cluster, target.item.id);
      case 'mark':
        return client.unmarkIntentionallyOff(cluster, target.item);
    }
  });
}
