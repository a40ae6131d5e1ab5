import type { SectionName } from '../../contract/model/cluster.ts';
import type { HiddenDataKind } from '../../contract/model/missingPrivilege.ts';
import { findAffinityViolations } from './affinity.ts';
import { findMisplacedResources } from './bestNode.ts';
import { checkDisarmedTooLong, checkTwoVotes } from './clusterChecks.ts';
import type { CheckResult, Finding, FindingSeverity, FindingsInput } from './finding.ts';
import { reportInfeasibleRules } from './infeasibleRules.ts';
import { explainHiddenData } from './missingPrivileges.ts';
import { explainMissingSection, notCheckedFinding, staleReasonMessages } from './notChecked.ts';
import { findUnknownGroups, findUnknownGuests, findUnknownNodes } from './references.ts';
import { classifyResources } from './resourceActivity.ts';
import { analyzeRules } from './ruleAnalysis.ts';
import { findSingleNodeRestrictions, findStrictRuleViolations } from './strictNodes.ts';
import { findUnmanagedGuests } from './unmanagedGuests.ts';

/** The entry point of the HA configuration checks. */

/** A group of checks and the data it needs. The group is skipped if any of that data is missing. */
interface CheckGroup {
  readonly requiredSections: readonly SectionName[];
  /** Data that must be fully visible to the API token, or the checks would report wrong results. */
  readonly requiredVisibleData?: readonly HiddenDataKind[];
  readonly find: () => CheckResult;
}

const severityOrder: Readonly<Record<FindingSeverity, number>> = {
  error: 0,
  unknown: 1,
  warning: 2,
  information: 3,
};

/**
 * Runs all HA configuration checks and returns the findings, most severe first. Checks that could not run are
 * combined into one finding, so an empty list means that everything was checked.
 */
export function runChecks(input: FindingsInput): readonly Finding[] {
  const { snapshot, staleReason } = input;
  if (staleReason !== null) return [notCheckedFinding('none', [staleReasonMessages[staleReason]()])];
  const { sections } = snapshot.cluster;
  const reasons = new Set<string>();
  const findings: Finding[] = [];
  for (const { requiredSections, requiredVisibleData = [], find } of checkGroups(input)) {
    const missing = [
      ...requiredSections.flatMap((name) => explainMissingSection(name, sections[name]) ?? []),
      ...requiredVisibleData.flatMap((part) => explainHiddenData(snapshot.cluster, part) ?? []),
    ];
    const result = missing.length === 0 ? find() : { findings: [], missingInputs: missing };
    for (const reason of result.missingInputs) reasons.add(reason);
    findings.push(...result.findings);
  }
  if (reasons.size > 0) findings.push(notCheckedFinding('some', [...reasons]));
  return findings.sort((a, b) => severityOrder[a.severity] - severityOrder[b.severity]);
}

function checkGroups(input: FindingsInput): CheckGroup[] {
  const { snapshot } = input;
  const toCheckResult = (findings: readonly Finding[]): CheckResult => ({ findings, missingInputs: [] });
  return [
    { requiredSections: ['haStatus'], find: () => checkDisarmedTooLong(input) },
    {
      requiredSections: ['status', 'haStatus', 'haResources', 'haRules', 'haGroups', 'resources'],
      find: () => {
        const analysis = analyzeRules(snapshot);
        const activity = classifyResources(snapshot);
        const bestNodeResult = findMisplacedResources(input, analysis, activity);
        return {
          findings: [
            ...reportInfeasibleRules(snapshot, analysis),
            ...findStrictRuleViolations(snapshot, analysis, activity),
            ...findAffinityViolations(snapshot, analysis, activity),
            ...bestNodeResult.findings,
            ...findSingleNodeRestrictions(snapshot, analysis),
          ],
          missingInputs: [
            ...analysis.missingInputs,
            ...activity.missingInputs,
            ...bestNodeResult.missingInputs,
          ],
        };
      },
    },
    {
      requiredSections: ['status', 'haRules', 'haGroups'],
      find: () => toCheckResult(findUnknownNodes(snapshot)),
    },
    {
      requiredSections: ['resources', 'haResources', 'haStatus', 'haRules'],
      requiredVisibleData: ['guests'],
      find: () => toCheckResult(findUnknownGuests(snapshot)),
    },
    { requiredSections: ['haResources', 'haGroups'], find: () => toCheckResult(findUnknownGroups(snapshot)) },
    { requiredSections: ['status'], find: () => checkTwoVotes(snapshot) },
    {
      requiredSections: ['resources', 'haResources', 'haStatus'],
      requiredVisibleData: ['guests'],
      find: () => findUnmanagedGuests(snapshot),
    },
  ];
}
