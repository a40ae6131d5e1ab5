import type { Message } from '../../base/messageCatalog.ts';
import { joinSentences, plainText } from '../../base/text.ts';
import { type ClusterSnapshot, isRejected } from '../prediction/clusterSnapshot.ts';
import type { RuleCheck } from '../rules/checkRules.ts';
import { checkMessages } from './checkMessages.ts';
import { type Finding, findingId, subjectsOf, titleFields } from './finding.ts';
import { formatNames, sanitizeName } from './formatNames.ts';
import { type RuleAnalysis, ruleSubject } from './ruleAnalysis.ts';

/** Reports HA rules that cannot be satisfied. */

interface ConflictTexts {
  readonly title: { message(params: { rules: string; sids: string; count: number }): Message };
  readonly reason: () => string;
  readonly nextStep: () => string;
}

const conflictTexts = (check: RuleCheck): ConflictTexts => ({
  title: checkMessages[`${check}Title`],
  reason: checkMessages[check],
  nextStep: checkMessages[`${check}Step`],
});

/**
 * Finds rules that conflict with each other or with the cluster, using the checks of Proxmox VE 9 and the errors that
 * Proxmox reports.
 */
export function reportInfeasibleRules(snapshot: ClusterSnapshot, { conflicts }: RuleAnalysis): Finding[] {
  const proxmoxErrors = new Map(
    snapshot.rules
      .filter(isRejected)
      .map(({ name, errors }) => [name, Object.values(errors).flat().join(' ')]),
  );
  const reportedRuleIds = new Set<string>();
  const conflictFindings = conflicts.map((conflict): Finding => {
    const { check, rules, resources } = conflict;
    const ids = rules.map(({ id }) => id);
    const subjects = ids.map((id) => ruleSubject(id, snapshot));
    for (const id of ids) reportedRuleIds.add(id);
    const { title, reason, nextStep } = conflictTexts(check);
    const reported = ids.map((id) => proxmoxErrors.get(id) ?? '').find((text) => text !== '');
    return {
      id: `rule-infeasible/${check}/${[...ids].sort().join('/')}`,
      code: 'rule-infeasible',
      severity: 'warning',
      ...titleFields(
        title.message({
          rules: formatNames(subjects.flatMap(({ rules, groups }) => [...rules, ...groups])),
          sids: formatNames(resources),
          count: resources.length,
        }),
      ),
      explanation: joinSentences(
        reason(),
        checkMessages.rulesIgnored({ count: ids.length }),
        quoteProxmoxError(reported),
      ),
      nextStep: nextStep(),
      subjects: subjectsOf({
        sids: resources,
        rules: subjects.flatMap(({ rules }) => rules),
        groups: subjects.flatMap(({ groups }) => groups),
      }),
    };
  });
  const others = [...proxmoxErrors].filter(([name]) => !reportedRuleIds.has(name));
  return [
    ...conflictFindings,
    ...others.map(
      ([name, text]): Finding => ({
        id: findingId('rule-rejected', name),
        code: 'rule-rejected',
        severity: 'warning',
        ...titleFields(checkMessages.ruleRejectedTitle.message({ rule: sanitizeName(name) })),
        explanation: joinSentences(checkMessages.rulesIgnored({ count: 1 }), quoteProxmoxError(text)),
        nextStep: checkMessages.ruleRejectedStep(),
        subjects: subjectsOf({ rules: [name] }),
      }),
    ),
  ];
}

function quoteProxmoxError(text: string | undefined): string {
  return text === undefined || text === ''
    ? ''
    : checkMessages.proxmoxReports({ text: plainText(text, 300) });
}
