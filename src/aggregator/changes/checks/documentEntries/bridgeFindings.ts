import { parsePropertyString } from '../../../../base/propertyString.ts';
import type { ParsedDiff } from '../../../../contract/intent/diff.ts';
import type { PlacementNode } from '../../../../ha/localResources/placementQuery.ts';
import { parseNics } from '../../../../pve/guestConfig.ts';
import type { PveParams } from '../../../../pve/pveClient.ts';
import type { NodeBridges } from '../../../collect/placement/nodeReads.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import { blocked, type CheckResult, warning } from '../findings/checkResult.ts';
import { desiredNics } from '../settings/guestParams.ts';
import { planFindingMessages } from './planFindingMessages.ts';
import { firstPlacementProblem, plannedPlacementQuery } from './planPlacement.ts';

/** Checks that the bridges a guest uses exist on its node. */

/**
 * Checks that the node has the bridges of the desired interfaces. Proxmox accepts a missing bridge, but the guest
 * then fails to start.
 */
export async function bridgeFindings(
  { payload }: Pick<ParsedDiff, 'payload'>,
  node: string,
  probe: ClusterProbe,
  current: Readonly<Record<string, string>> = {},
): Promise<CheckResult[]> {
  const desired = desiredNics(payload).flatMap(({ key, value }) => {
    const bridge = parsePropertyString(value).pairs.get('bridge');
    const isUnchanged = bridge === parsePropertyString(current[key] ?? '').pairs.get('bridge');
    return bridge === undefined || isUnchanged ? [] : [{ key, bridge }];
  });
  if (desired.length === 0) return [];
  const target = await readNetworks(node, probe);
  if (target === null)
    return [warning('bridges_unknown', planFindingMessages.bridgesUnknown.finding({ node }), 'nics')];
  return desired
    .filter(({ bridge }) => isBridgeMissing(target, bridge))
    .map(({ key, bridge }) =>
      blocked(
        'bridge_unknown',
        planFindingMessages.bridgeMissing({ key, node, bridge, available: target.bridges.join(', ') }),
        'nics',
      ),
    );
}

/**
 * Warns about interfaces that a clone inherits on bridges that its node lacks. Proxmox creates the clone anyway.
 *
 * @param config the configuration that the clone inherits
 * @param overrides the settings from the payload, which are checked separately
 */
export async function inheritedBridgeFindings(
  config: PveParams,
  overrides: PveParams,
  node: string,
  probe: ClusterProbe,
): Promise<CheckResult[]> {
  const inherited = parseNics(config).flatMap(({ key, bridge }) =>
    bridge === null || key in overrides ? [] : [{ key, bridge }],
  );
  const target = inherited.length === 0 ? null : await readNetworks(node, probe);
  if (target === null) return [];
  return inherited
    .filter(({ bridge }) => isBridgeMissing(target, bridge))
    .map(({ key, bridge }) =>
      warning(
        'template_bridge_unknown',
        planFindingMessages.templateBridgeMissing.finding({ key, bridge, node }),
        'nics',
      ),
    );
}

/** Returns `null` if the bridges cannot be read, or if the token sees none. */
async function readNetworks(
  node: string,
  probe: ClusterProbe,
): Promise<(PlacementNode & NodeBridges) | null> {
  const found = await probe.bridges(node);
  return found === null || found.bridges.length === 0 ? null : { name: node, ...found };
}

function isBridgeMissing(target: PlacementNode, bridge: string): boolean {
  return (
    firstPlacementProblem(
      plannedPlacementQuery(target, { kind: 'unknown', requirements: { bridges: [bridge] } }),
    )?.level === 'blocker'
  );
}
