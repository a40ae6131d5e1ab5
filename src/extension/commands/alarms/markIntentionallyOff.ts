import { silenceUiMessages as messages } from '../../../ui/silences/silenceUiMessages.ts';
import { scopeText } from '../../../ui/silences/suppressionRows.ts';
import { showInfo } from '../../dialogs.ts';
import { showQuickPick } from '../../quickPick.ts';
import type { Services } from '../../services.ts';
import { knownRecordId } from '../knownRecord.ts';
import { pickClusterId } from '../pickCluster.ts';
import { callClusterServer, toSuppressionFields } from './callClusterServer.ts';
import { promptForSuppressionOptions } from './promptForSuppressionOptions.ts';
import { criteriaOfRecord, nodeAndStorageItems } from './silenceScopes.ts';

/**
 * Marks a node or a storage as intentionally off.
 *
 * @param argument its row. Without one, the user selects it.
 */
export async function markIntentionallyOff(services: Services, argument: unknown): Promise<void> {
  const { model } = services;
  const entry = model.clusterEntry(
    (await pickClusterId(model, argument, messages.selectClusterToMark())) ?? '',
  );
  if (entry === undefined) return;
  const rowCriteria = criteriaOfRecord(model, knownRecordId(model, argument) ?? '');
  const criteria =
    rowCriteria !== null && rowCriteria.vmid === undefined
      ? rowCriteria
      : (
          await showQuickPick(nodeAndStorageItems(model, entry), {
            placeHolder: messages.selectObjectToMark(),
          })
        )?.criteria;
  const type = criteria?.storage == null ? 'node' : 'storage';
  const name = criteria?.[type];
  if (name == null) return;
  const scope = scopeText(model, entry, { [type]: name });
  const options = await promptForSuppressionOptions(messages.markTitle({ scope }), {
    label: messages.untilRemoved(),
    isDefault: true,
  });
  if (options === undefined) return;
  await callClusterServer(services, entry, (client) =>
    client.markIntentionallyOff(entry.record.key, {
      type,
      name,
      ...toSuppressionFields(services, entry.connection.id, options),
    }),
  );
  void showInfo(messages.marked({ scope }));
}
