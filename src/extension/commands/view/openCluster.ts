import * as vscode from 'vscode';
import { allClusters } from '../../../domain/fleet/clusterNames.ts';
import type { FleetModel } from '../../../domain/fleet/fleetModel.ts';
import { clusterPageKey, parseClusterPageKey, parseClusterTab } from '../../../ui/cluster/clusterPageKey.ts';
import type { PageManager } from '../../webviews/pageManager.ts';
import { knownRecordId } from '../knownRecord.ts';
import { pickClusterId } from '../pickCluster.ts';
import { pickerMessages } from '../pickerMessages.ts';

/** The commands that open the cluster page. */

/** Opens the page of a record's cluster, or prompts for a cluster. */
export async function openCluster(
  model: FleetModel,
  pages: PageManager,
  argument: unknown,
  tab: unknown,
): Promise<void> {
  if (model.clusters().length === 0) return showOverview();
  const clusterId = await pickClusterId(model, argument, pickerMessages.selectClusterToOpen());
  if (clusterId !== undefined)
    await pages.open('proxbox.haStatus', clusterPageKey({ clusterId, tab: parseClusterTab(tab) ?? 'nodes' }));
}

/**
 * Opens the HA tab of a record's cluster. It never prompts, because it runs from key bindings and links: without a
 * record, it takes the cluster of the active page, or else the one with the most severe alarm.
 */
export async function openHaStatus(model: FleetModel, pages: PageManager, argument: unknown): Promise<void> {
  const clusterId =
    model.clusterIdOf(knownRecordId(model, argument) ?? '') ??
    parseClusterPageKey(pages.activePageKey('proxbox.haStatus') ?? '')?.clusterId ??
    model.clusters()[0]?.id;
  if (clusterId === undefined || argument === allClusters) return showOverview();
  await pages.open('proxbox.haStatus', clusterPageKey({ clusterId, tab: 'ha' }));
}

async function showOverview(): Promise<void> {
  await vscode.commands.executeCommand('proxbox.showOverview');
}
