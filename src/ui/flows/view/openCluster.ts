import { allClusters } from '../../../domain/fleet/clusterNames.ts';
import { clusterPageKey, parseClusterPageKey, parseClusterTab } from '../../cluster/clusterPageKey.ts';
import { knownRecordId } from '../commandArguments.ts';
import { pickerMessages } from '../commandMessages.ts';
import type { FlowContext } from '../flowContext.ts';
import { pickClusterId } from '../pickCluster.ts';

/** The commands that open the cluster page. */

/** Opens the page of a record's cluster, or prompts for a cluster. */
export async function openCluster(context: FlowContext, argument: unknown, tab: unknown): Promise<void> {
  const { model } = context;
  if (model.clusters().length === 0) return showOverview(context);
  const clusterId = await pickClusterId(context, argument, pickerMessages.selectClusterToOpen());
  if (clusterId !== undefined)
    await context.host.openPage(
      'proxbox.haStatus',
      clusterPageKey({ clusterId, tab: parseClusterTab(tab) ?? 'nodes' }),
    );
}

/**
 * Opens the HA tab of a record's cluster. It never prompts, because it runs from key bindings and links: without a
 * record, it takes the cluster of the active page, or else the one with the most severe alarm.
 */
export async function openHaStatus(context: FlowContext, argument: unknown): Promise<void> {
  const { model } = context;
  const clusterId =
    model.clusterIdOf(knownRecordId(model, argument) ?? '') ??
    parseClusterPageKey(context.host.activePageKey('proxbox.haStatus') ?? '')?.clusterId ??
    model.clusters()[0]?.id;
  if (clusterId === undefined || argument === allClusters) return showOverview(context);
  await context.host.openPage('proxbox.haStatus', clusterPageKey({ clusterId, tab: 'ha' }));
}

async function showOverview(context: FlowContext): Promise<void> {
  await context.host.runCommand('proxbox.showOverview');
}
