import { joinSentences } from '../../base/text.ts';
import { firstVersionWith } from '../../contract/proxmoxVersions.ts';
import { checkCpu } from './checkCpu.ts';
import { checkDevices } from './checkDevices.ts';
import { checkDiskCopy, checkVolumeOwners } from './checkDiskCopy.ts';
import { checkHaRules } from './checkHaRules.ts';
import { checkMemory } from './checkMemory.ts';
import { checkObstacles } from './checkObstacles.ts';
import { checkPendingOutage } from './checkPendingOutage.ts';
import { checkQemu } from './checkQemu.ts';
import { checkReplicaSpace, checkReplicas } from './checkReplicas.ts';
import { checkReplicationJob } from './checkReplicationJob.ts';
import { checkStorages } from './checkStorages.ts';
import { localResourceMessages as messages } from './localResourceMessages.ts';
import {
  finding,
  isVisibleToToken,
  type PlacementFinding,
  type PlacementNode,
  type PlacementQuery,
} from './placementQuery.ts';

/** Checks whether a guest can run on a given node, by combining the individual checks in this folder. */

const checks: readonly ((query: PlacementQuery) => PlacementFinding[])[] = [
  checkObstacles,
  checkReplicas,
  checkReplicationJob,
  checkReplicaSpace,
  checkStorages,
  checkDevices,
  checkDiskCopy,
  checkVolumeOwners,
  checkNetworks,
  checkCpu,
  checkQemu,
  checkUid,
  checkHaRules,
  checkMemory,
];

/**
 * Checks whether a guest can run on, or move to, a node. What If, maintenance readiness, migrations, drains and plans
 * all call this function with data from different sources. An empty result means that the placement is possible.
 */
export function checkPlacement(query: PlacementQuery): PlacementFinding[] {
  const { guest, target } = query;
  if (target.isOnline === false)
    return [finding('blocker', 'nodeState', messages.nodeOffline({ node: target.name }))];
  const findings = checkPendingOutage(query);
  if (target.isInMaintenance === true)
    findings.push(finding('blocker', 'nodeState', messages.nodeInMaintenance({ node: target.name })));
  if (guest.requirements === null) findings.push(finding('unknown', 'config', messages.configNotLoaded()));
  if (guest.isHung === true && query.mode === 'migrate')
    findings.push(finding('unknown', 'guestState', messages.guestHung()));
  for (const check of checks) findings.push(...check(query));
  return findings;
}

/** Whether a guest can start on or migrate to a node. `isPossible` is `null` if that is unknown. */
export interface PlacementVerdict {
  readonly isPossible: boolean | null;
  /** The blockers or the missing information, as sentences. Empty if `isPossible` is true. */
  readonly reason: string;
  /** Risks that do not stop Proxmox from trying. */
  readonly warnings: readonly PlacementFinding[];
  readonly notes: readonly string[];
}

/** Reduces findings to a verdict. Blockers take precedence over missing information. */
export function toVerdict(findings: readonly PlacementFinding[]): PlacementVerdict {
  const withLevel = (level: PlacementFinding['level']): PlacementFinding[] =>
    findings.filter((candidate) => candidate.level === level);
  const blockers = withLevel('blocker');
  if (blockers.length > 0) return { isPossible: false, reason: summarize(blockers), warnings: [], notes: [] };
  const unknown = withLevel('unknown');
  return {
    isPossible: unknown.length === 0 ? true : null,
    reason: summarize(unknown),
    warnings: withLevel('warning'),
    notes: withLevel('note').map(({ text }) => text),
  };
}

/** The maximum number of findings to list. The rest are summarized as a count. */
const maxListedFindings = 2;

/** Joins the first findings into one text. */
export function summarize(findings: readonly PlacementFinding[]): string {
  const omittedCount = findings.length - maxListedFindings;
  return joinSentences(
    ...findings.slice(0, maxListedFindings).map(({ text }) => text),
    omittedCount > 0 ? messages.moreReasons({ count: omittedCount }) : null,
  );
}

/** A newer node refuses to migrate a guest to one that would drop its `uid`. HA ignores that, and keeps trying. */
function checkUid({ mode, guest, source, target }: PlacementQuery): PlacementFinding[] {
  const isRefused =
    guest.requirements?.hasUid === true && source?.keepsGuestUids === true && target.keepsGuestUids === false;
  const params = { node: target.name, required: firstVersionWith.guestIdentity };
  return isRefused && mode !== 'recover'
    ? [finding('blocker', 'nodeVersion', messages.targetOutdated(params))]
    : [];
}

/**
 * Checks that the target has the guest's bridges and SDN vnets. Proxmox does not check this: it stops a container,
 * moves it and then fails to start it.
 */
function checkNetworks(query: PlacementQuery): PlacementFinding[] {
  const { mode, guest, target } = query;
  if (target.bridges === undefined) return [];
  return (guest.requirements?.bridges ?? []).flatMap((bridge) => {
    const params = { bridge, node: target.name };
    const isActive = (node: PlacementNode): boolean => node.bridges?.includes(bridge) === true;
    if (isActive(target)) return [];
    if (target.bridges === null) return finding('unknown', 'bridge', messages.bridgesMissing(params));
    if (target.inactiveBridges?.includes(bridge) === true)
      return mode === 'create' ? [] : finding('unknown', 'bridge', messages.bridgeInactive(params));
    return isVisibleToToken(
      query,
      bridge,
      (node) => isActive(node) || node.inactiveBridges?.includes(bridge) === true,
    )
      ? finding('blocker', 'bridge', messages.bridgeAbsent(params))
      : finding('unknown', 'bridge', messages.bridgeHidden(params));
  });
}
