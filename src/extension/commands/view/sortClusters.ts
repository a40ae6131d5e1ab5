import * as vscode from 'vscode';
import { type ClusterOrder, parseClusterOrder } from '../../../ui/tree/clusterOrder.ts';
import type { Services } from '../../services.ts';

/** Commands that change the order of the clusters in the Clusters view. */

const stateKey = 'proxbox.clusterOrder';

/** Restores this window's last order. */
export function restoreClusterOrder(services: Services): void {
  applyOrder(services, parseClusterOrder(services.windowState.get<unknown>(stateKey)));
}

/** Sets the order and saves it for this window. */
export async function sortClusters(services: Services, order: ClusterOrder): Promise<void> {
  applyOrder(services, order);
  await services.windowState.update(stateKey, order);
}

function applyOrder(services: Services, order: ClusterOrder): void {
  services.tree.clusterOrder = order;
  void vscode.commands.executeCommand('setContext', 'proxbox.clusterOrder', order);
}
