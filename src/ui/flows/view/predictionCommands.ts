import { compareNatural } from '../../../base/text.ts';
import { clusterDisplayName } from '../../../domain/fleet/clusterNames.ts';
import { isClustered, monitorsNodes } from '../../../domain/summary/fleetShape.ts';
import { nameText, storageLabel } from '../../../domain/text/labels.ts';
import { whatIfPageKey } from '../../prediction/predictionPage.ts';
import { isLossKey, predictionPageKey } from '../../prediction/scenarioKeys.ts';
import { scenarioMessages } from '../../prediction/scenarioMessages.ts';
import { escapeIcons } from '../../text/markdown.ts';
import { argumentText, knownRecordId, rowIdsOf } from '../commandArguments.ts';
import { argumentOrCurrent } from '../commandContext.ts';
import { commandMessages } from '../commandMessages.ts';
import type { FlowContext } from '../flowContext.ts';
import { pickBySearch } from '../pickers.ts';
import { whatIfLost } from './backupCommands.ts';

/** Opens the maintenance readiness check for the selected node. Prompts for a node if none is selected. */
export async function checkMaintenance(context: FlowContext, argument: unknown): Promise<void> {
  const { model } = context;
  const commandTarget = knownRecordId(model, argumentOrCurrent(context, argument)) ?? '';
  const id =
    model.node(commandTarget) === undefined
      ? (await pickBySearch(context, 'is:node', commandMessages.selectMaintenanceNode()))?.id
      : commandTarget;
  const node = id === undefined ? undefined : model.node(id);
  const clusterId = id === undefined ? undefined : model.clusterIdOf(id);
  if (node === undefined || clusterId === undefined) return;
  const request = { clusterId, nodes: [node.name], mode: 'maintenance' } as const;
  await context.host.openPage('proxbox.whatIf', predictionPageKey(request));
}

/**
 * Opens What If for the selected nodes, storage or cluster, or for the `scenario` of the argument. Otherwise it prompts
 * for one. A standalone node has no failover, so its loss is shown.
 */
export async function openWhatIf(context: FlowContext, argument: unknown, selection: unknown): Promise<void> {
  const { model, host } = context;
  const scenario = argumentText(argument, 'scenario');
  if (scenario !== undefined)
    return void (await host.openPage(isLossKey(scenario) ? 'proxbox.dataLoss' : 'proxbox.whatIf', scenario));
  const target = knownRecordId(model, argument) ?? (await pickSubject(context));
  if (target === undefined) return;
  if (model.storage(target) !== undefined || model.entryOf(target)?.record.mode === 'standalone')
    return whatIfLost(context, target);
  const pageKey = whatIfPageKey(model, [target, ...rowIdsOf(argument, selection)]);
  if (pageKey !== null) await host.openPage('proxbox.whatIf', pageKey);
}

async function pickSubject({ model, host }: FlowContext): Promise<string | undefined> {
  const items = model
    .clusters()
    .filter(monitorsNodes)
    .flatMap((entry) => {
      const { node, storage } = model.index(entry.id).ids;
      const cluster = escapeIcons(clusterDisplayName(model, entry));
      const members = [...(isClustered(entry) ? node : []), ...storage].sort(compareNatural).map((id) => {
        const record = model.storage(id);
        const label =
          record === undefined
            ? `$(server) ${escapeIcons(nameText(model.node(id)?.name ?? ''))}`
            : `$(database) ${escapeIcons(storageLabel(record))}`;
        return { id, label, description: cluster };
      });
      return [{ id: entry.id, label: `$(server-environment) ${cluster}` }, ...members];
    });
  if (items.length === 0) return void (await host.runCommand('proxbox.showOverview'));
  return (await host.pick(items, { placeHolder: scenarioMessages.select() }))?.id;
}
