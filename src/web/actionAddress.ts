import type { PageAction } from '../contract/pages/pageElements.ts';
import { allClusters } from '../domain/fleet/clusterNames.ts';
import type { FleetModel } from '../domain/fleet/fleetModel.ts';
import { clusterPageKey, parseClusterTab } from '../ui/cluster/clusterPageKey.ts';
import { guestsViewOf } from '../ui/guestTable/guestsPage.ts';
import { historyPageKey } from '../ui/history/historyFilter.ts';
import { whatIfPageKey } from '../ui/prediction/predictionPage.ts';
import { dataLossPageKey } from '../ui/prediction/scenarioKeys.ts';
import type { PageAddress } from './pageAddress.ts';

/** Returns the page that an action opens, so that its link has a real URL. Returns `null` if it opens none. */
export function addressOfAction(model: FleetModel, action: PageAction): PageAddress | null {
  switch (action.kind) {
    case 'open':
      return recordAddress(model, action.id, action.tab);
    case 'guests':
      return { type: 'proxbox.guests', pageKey: JSON.stringify(guestsViewOf(action)) };
    case 'alarms':
    case 'capacity':
    case 'updates':
      return { type: `proxbox.${action.kind}`, pageKey: action.id === allClusters ? '' : action.id };
    case 'whatIf': {
      const pageKey = whatIfPageKey(model, [action.id]);
      return pageKey === null ? null : { type: 'proxbox.whatIf', pageKey };
    }
    case 'dataLoss':
      return { type: 'proxbox.dataLoss', pageKey: dataLossPageKey({ clusterId: action.id }) };
    case 'timeline': {
      const clusterId = model.clusterIdOf(action.id) ?? null;
      if (action.vmids !== undefined || action.id.startsWith('node:')) return null;
      return {
        type: 'proxbox.timeline',
        pageKey: historyPageKey(clusterId, model.guest(action.id)?.vmid ?? null),
      };
    }
    default:
      return null;
  }
}

function recordAddress(model: FleetModel, id: string, tab: string | undefined): PageAddress | null {
  if (id.startsWith('guest:')) return { type: 'proxbox.guest', pageKey: id, tab };
  if (id.startsWith('node:')) return { type: 'proxbox.node', pageKey: id, tab };
  if (id.startsWith('storage:')) return { type: 'proxbox.capacity', pageKey: id };
  const clusterId = model.clusterIdOf(id);
  return clusterId === undefined
    ? null
    : {
        type: 'proxbox.haStatus',
        pageKey: clusterPageKey({ clusterId, tab: parseClusterTab(tab) ?? 'nodes' }),
      };
}
