import type { Banner } from '../../contract/pages/pageElements.ts';
import { banner } from '../../domain/alarms/bannerBuilders.ts';
import { clusterDisplayName } from '../../domain/fleet/clusterNames.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import type { ClusterContext } from '../../domain/model/clusterContext.ts';
import { isNodeOffline, isRejoiningHa } from '../../domain/states/nodeStates.ts';
import { nameText } from '../../domain/text/labels.ts';
import { bannerMessages } from './bannerMessages.ts';

/** Returns a banner while a cluster is migrating HA groups to rules, with the conditions that block the migration. */
export function groupMigrationBanners(
  model: FleetModel,
  entry: ClusterEntry,
  context: ClusterContext,
): Banner[] {
  if (entry.record.placementModel !== 'both') return [];
  const blockers = [...model.index(entry.id).ids.node].flatMap((id) => {
    const node = model.node(id);
    if (node === undefined) return [];
    const name = nameText(node.name);
    if (isNodeOffline(node) === true) return [bannerMessages.blockerOffline({ node: name })];
    if (isRejoiningHa(node)) return [bannerMessages.blockerNotDetected({ node: name })];
    const lrm = node.lrm?.state ?? null;
    if (node.haState === 'maintenance' || lrm === 'maintenance')
      return [bannerMessages.blockerMaintenance({ node: name })];
    return lrm === null || lrm === 'active' || lrm === 'idle' || lrm === 'waitingForLock'
      ? []
      : [bannerMessages.blockerLrm({ node: name })];
  });
  const reason =
    blockers.length > 0
      ? bannerMessages.migrationBlocked({ blockers: blockers.slice(0, 4).join(', ') })
      : context.staleReason === 'noQuorum'
        ? bannerMessages.migrationNeedsQuorum()
        : bannerMessages.migrationNeedsNodes();
  return [
    banner(
      entry,
      'movingToRules',
      'warn',
      'references',
      bannerMessages.groupMigration({ cluster: clusterDisplayName(model, entry) }),
      {
        reason: `${reason} ${bannerMessages.migrationEffect()}`,
        nextStep: bannerMessages.migrationNextStep(),
        buttons: [],
      },
    ),
  ];
}
