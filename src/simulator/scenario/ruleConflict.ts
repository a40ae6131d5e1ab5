import type { HaRule } from '../world/model.ts';
import { type Scenario, seconds } from './scenario.ts';
import { scenarioMessages } from './scenarioMessages.ts';

const name = 'scenario-keep-together';

/** Scenario: two rules conflict, so Proxmox ignores both and no longer keeps the resources apart. */
export const ruleConflict: Scenario = {
  id: 'rule-conflict',
  title: scenarioMessages.ruleConflictTitle(),
  description: scenarioMessages.ruleConflictDescription(),
  isApplicable: (cluster) => cluster.release.haRules && findSeparationRule(cluster.store.rules) !== null,
  *run({ cluster, report }) {
    const separationRule = findSeparationRule(cluster.store.rules);
    if (separationRule === null) return;
    const resources = separationRule.resources.slice(0, 2);
    try {
      report(
        scenarioMessages.conflictAdded({ resources: resources.join(' and '), rule: separationRule.rule }),
      );
      cluster.store.rules.set(name, {
        type: 'resource-affinity',
        rule: name,
        resources,
        affinity: 'positive',
        comment: 'contradicts another rule on purpose',
      });
      yield seconds(240);
      report(scenarioMessages.conflictRemoved({ rule: separationRule.rule }));
    } finally {
      cluster.store.rules.delete(name);
    }
  },
};

function findSeparationRule(rules: ReadonlyMap<string, HaRule>): HaRule | null {
  for (const rule of rules.values())
    if (rule.type === 'resource-affinity' && rule.affinity === 'negative' && rule.disable !== 1) return rule;
  return null;
}
