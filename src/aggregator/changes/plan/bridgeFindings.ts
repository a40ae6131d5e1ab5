import type { ReadDiff } from '../../../contract/intent/diff.ts';
import type { PlanFinding } from '../../../contract/intent/plan.ts';
import { parsePropertyString } from '../../../pve/propertyString.ts';
import type { PveParams } from '../../../pve/pveClient.ts';
import { isNicKey } from '../guest/deviceRules.ts';
import { wantedNics } from '../guest/guestParams.ts';
import { blocked, warning } from '../preflight/findings.ts';
import type { ClusterProbe } from '../probe/clusterProbe.ts';

/**
 * Whether the node has the bridges of the wanted cards. Proxmox takes a card on a bridge that is not there, and then the guest
 * does not start.
 */
export async function bridgeFindings(
  { payload }: Pick<ReadDiff, 'payload'>,
  node: string,
  probe: ClusterProbe,
): Promise<PlanFinding[]> {
  const wanted = wantedNics(payload).flatMap(({ key, value }) => {
    const bridge = parsePropertyString(value).pairs.get('bridge');
    return bridge === undefined ? [] : [{ key, bridge }];
  });
  if (wanted.length === 0) return [];
  const bridges = await probe.bridges(node);
  if (bridges === null)
    return [
      warning(
        'bridges_unknown',
        `The bridges of ${node} were not reported, so they were not checked.`,
        'nics',
      ),
    ];
  return wanted
    .filter(({ bridge }) => !bridges.includes(bridge))
    .map(({ key, bridge }) =>
      blocked(
        'bridge_unknown',
        `${key}: node ${node} has no bridge ${bridge} that the token may use. It has ${bridges.join(', ')}.`,
        'nics',
      ),
    );
}

/**
 * Cards that a clone takes over from its template, on bridges that its node does not have. Proxmox makes the clone all the same.
 *
 * @param config what the clone has once it is made
 * @param own cards that the wish names, which are judged as such
 */
export async function inheritedBridgeFindings(
  config: PveParams,
  own: PveParams,
  node: string,
  probe: ClusterProbe,
): Promise<PlanFinding[]> {
  const inherited = Object.entries(config).flatMap(([key, value]) => {
    const bridge =
      isNicKey(key) && own[key] === undefined
        ? parsePropertyString(String(value)).pairs.get('bridge')
        : undefined;
    return bridge === undefined ? [] : [{ key, bridge }];
  });
  const bridges = inherited.length === 0 ? null : await probe.bridges(node);
  if (bridges === null) return [];
  return inherited
    .filter(({ bridge }) => !bridges.includes(bridge))
    .map(({ key, bridge }) =>
      warning(
        'template_bridge_unknown',
        `${key} comes from the template with bridge ${bridge}, which ${node} does not have, so that the guest will not start there. Give it another under nics.`,
        'nics',
      ),
    );
}
