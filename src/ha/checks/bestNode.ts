import { nodeChoice } from '../placement.ts';
import { reportedFailback } from '../prediction/reportedFailback.ts';
import { affinityBlockers, nodesBySid } from './affinityBlockers.ts';
import { checkMessages } from './checkMessages.ts';
import { dataGapMessages } from './dataGapMessages.ts';
import { type CheckResult, type Finding, type FindingsInput, subjectsOf, titleFields } from './finding.ts';
import { formatNames, sanitizeName } from './formatNames.ts';
import { missingDataMessages } from './missingDataMessages.ts';
import type { ResourceActivity } from './resourceActivity.ts';
import { type RuleAnalysis, ruleLabel, ruleSubject } from './ruleAnalysis.ts';

/** Checks that HA resources run on their preferred nodes. */

/**
 * How long the cluster must be stable before a resource on a less preferred node is reported, in milliseconds. The HA
 * manager works in ten-second rounds and may make several moves in sequence.
 */
export const minStableMs = 60_000;

/**
 * Finds resources that are not on their preferred node although failback is enabled. Runs only once the cluster has
 * been stable for a while, because HA may still be about to move them.
 */
export function findMisplacedResources(
  { snapshot, nowMs, stableSinceMs }: FindingsInput,
  analysis: RuleAnalysis,
  { settled, moving }: ResourceActivity,
): CheckResult {
  const { nodes, groups, cluster } = snapshot;
  const { compiled, activeRules, unpredictableSids } = analysis;
  const isStable =
    stableSinceMs !== null && nowMs - stableSinceMs >= minStableMs && moving.size === 0 && settled.length > 0;
  const isDisarmed = cluster.fencing.state === 'disarmed' || cluster.fencing.state === 'disarming';
  if (!isStable || isDisarmed || compiled.nodes.size === 0) return { findings: [], missingInputs: [] };
  if (nodes.some(({ online, haState }) => online === true && haState === null))
    return {
      findings: [],
      missingInputs: [missingDataMessages.bestNodeNotChecked()],
    };

  const usableNodes = nodes
    .filter(({ online, haState }) => online === true && haState === 'online')
    .map(({ name }) => name);
  const ruleIdBySid = new Map<string, string>();
  for (const rule of activeRules)
    if (rule.kind === 'node') for (const sid of rule.resources) ruleIdBySid.set(sid, rule.id);
  const nodeBySid = nodesBySid(settled);
  let unreportedCount = 0;
  const findings = settled.flatMap(({ resource, node }): Finding[] => {
    const { sid, state } = resource;
    if (state !== 'started' || unpredictableSids.has(sid)) return [];
    const { allowed, preferred } = nodeChoice(sid, compiled, usableNodes);
    if (preferred.length === 0 || preferred.includes(node) || !allowed.includes(node)) return [];
    const failback = reportedFailback(resource, groups);
    if (failback === null) unreportedCount += 1;
    if (failback !== true) return [];
    const isBlocked = affinityBlockers(sid, preferred, analysis, nodeBySid) !== null;
    const id = ruleIdBySid.get(sid);
    const rule = id === undefined ? checkMessages.inheritedRuleLabel() : ruleLabel(id, snapshot);
    const preferredNames = formatNames(preferred, 'or');
    return [
      {
        id: `not-on-best-node/${sid}`,
        code: 'not-on-best-node',
        severity: isBlocked ? 'information' : 'warning',
        ...titleFields(
          checkMessages.notOnBestNodeTitle.message({
            sid: sanitizeName(sid),
            node: sanitizeName(node),
            preferred: preferredNames,
          }),
        ),
        explanation: isBlocked
          ? checkMessages.bestNodeBlocked({ rule, preferred: preferredNames })
          : checkMessages.bestNodeNotReached({ rule, preferred: preferredNames }),
        nextStep: isBlocked ? checkMessages.bestNodeBlockedStep() : checkMessages.checkMigrationStep(),
        subjects: subjectsOf({
          sids: [sid],
          nodes: [node, ...preferred],
          ...(id === undefined ? {} : ruleSubject(id, snapshot)),
        }),
      },
    ];
  });
  const missingInputs =
    unreportedCount === 0 ? [] : [dataGapMessages.failbackMissing({ count: unreportedCount })];
  return { findings, missingInputs };
}
