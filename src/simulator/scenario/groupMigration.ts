import { parseNodePriorities } from '../../ha/rules/sections.ts';
import type { HaResource } from '../world/model.ts';
import { type Scenario, seconds, until } from './scenario.ts';
import { scenarioMessages } from './scenarioMessages.ts';

const group = 'scenario-group';

/** Scenario: after an upgrade to Proxmox VE 9, the HA manager migrates groups to rules. */
export const groupMigration: Scenario = {
  id: 'group-migration',
  title: scenarioMessages.groupMigrationTitle(),
  description: scenarioMessages.groupMigrationDescription(),
  isApplicable: (cluster) =>
    cluster.release.haRules && cluster.nodes.size >= 3 && unconstrainedResources(cluster.store).length > 0,
  *run({ cluster, report }) {
    const { store } = cluster;
    const members = unconstrainedResources(store).slice(0, 2);
    const nodes = parseNodePriorities(
      [...cluster.nodes.keys()].map((node, index) => (index === 0 ? `${node}:2` : node)).join(','),
    );
    try {
      report(
        scenarioMessages.groupCreated({ resources: members.map(({ sid }) => sid).join(' and '), group }),
      );
      store.groups.set(group, { group, nodes, comment: 'left by an upgrade' });
      for (const resource of members) resource.group = group;
      yield until(() => store.groups.size === 0, 180);
      report(scenarioMessages.groupMigrated({ group }));
      yield seconds(120);
      report(scenarioMessages.migratedRuleRemoved());
    } finally {
      store.groups.delete(group);
      store.rules.delete(`ha-group-${group}`);
      for (const resource of members) delete resource.group;
    }
  },
};

/** Returns the resources that are in no rule. */
function unconstrainedResources({
  resources,
  rules,
}: {
  readonly resources: ReadonlyMap<string, HaResource>;
  readonly rules: ReadonlyMap<string, { readonly resources: readonly string[] }>;
}): HaResource[] {
  const constrained = new Set([...rules.values()].flatMap((rule) => rule.resources));
  return [...resources.values()].filter(({ sid, state }) => state === 'started' && !constrained.has(sid));
}
