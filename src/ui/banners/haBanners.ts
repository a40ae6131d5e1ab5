import type { Banner } from '../../contract/panels.ts';
import { banner } from '../../domain/alarms/bannerParts.ts';
import { clusterDisplayName } from '../../domain/fleet/clusterNames.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import type { ClusterContext } from '../../domain/model/clusterContext.ts';
import { isNodeLost, isUnseenByHa } from '../../domain/states/nodeStates.ts';
import { nameText } from '../../domain/text/labels.ts';

/** The move of groups to rules, and what it waits for. */
export function migrationBanners(model: FleetModel, entry: ClusterEntry, context: ClusterContext): Banner[] {
  if (entry.record.placementModel !== 'both') return [];
  const blockers = [...model.index(entry.id).ids.node].flatMap((id) => {
    const node = model.node(id);
    if (node === undefined) return [];
    const name = nameText(node.name);
    if (isNodeLost(node) === true) return [`${name} is not online`];
    if (isUnseenByHa(node)) return [`the HA manager has not seen ${name} yet`];
    const lrm = node.lrm?.state ?? null;
    if (node.haState === 'maintenance' || lrm === 'maintenance') return [`${name} is in maintenance`];
    return lrm === null || lrm === 'active' || lrm === 'idle' || lrm === 'waitingForLock'
      ? []
      : [`the LRM of ${name} is not in active mode`];
  });
  const waits =
    blockers.length > 0
      ? `It waits because ${blockers.slice(0, 4).join(', ')}.`
      : context.lastKnown === 'noQuorum'
        ? 'It waits for quorum.'
        : 'It waits until every node runs Proxmox VE 9, is online, and its LRM is in active mode.';
  return [
    banner(
      entry,
      'movingToRules',
      'warn',
      'references',
      `${clusterDisplayName(model, entry)}: groups are moving to rules.`,
      {
        why: `${waits} Until then the same limits are listed twice and rules cannot be changed.`,
        next: 'Bring every node online and out of maintenance, on Proxmox VE 9.',
        buttons: [],
      },
    ),
  ];
}
