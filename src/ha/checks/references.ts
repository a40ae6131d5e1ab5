import type { HaRule } from '../../contract/model/placement.ts';
import type { ClusterSnapshot } from '../prediction/clusterSnapshot.ts';
import { splitList } from '../rules/sections.ts';
import { checkMessages } from './checkMessages.ts';
import { type Finding, subjectsOf, titleFields } from './finding.ts';
import { formatNames, sanitizeName } from './formatNames.ts';

/** Finds HA rules, groups and resources that refer to nodes, guests or groups that do not exist. */

/** Finds rules and groups that list nodes that are not in the cluster. */
export function findUnknownNodes({ rules, groups, nodes }: ClusterSnapshot): Finding[] {
  const members = new Set(nodes.map(({ name }) => name));
  const missing = (referenced: HaRule['nodes']): string[] => [
    ...new Set(referenced.map(({ name }) => name).filter((name) => !members.has(name))),
  ];
  const finding = (kind: 'rules' | 'groups', name: string, missingNodes: readonly string[]): Finding[] =>
    missingNodes.length === 0
      ? []
      : [
          {
            id: `unknown-node/${kind}/${name}`,
            code: 'unknown-node',
            severity: 'warning',
            ...titleFields(
              checkMessages.unknownNodeTitle.message({
                rule: (kind === 'rules' ? checkMessages.ruleLabel : checkMessages.groupLabel)({
                  name: sanitizeName(name),
                }),
                nodes: formatNames(missingNodes),
                count: missingNodes.length,
              }),
            ),
            explanation: checkMessages.unknownNode(),
            nextStep: checkMessages.unknownNodeStep(),
            subjects: subjectsOf({ nodes: missingNodes, [kind]: [name] }),
          },
        ];
  const groupNames = new Set(groups.map(({ name }) => name));
  return [
    ...rules
      .filter(({ disabled, fromGroup }) => !disabled && (fromGroup === null || !groupNames.has(fromGroup)))
      .flatMap((rule) => finding('rules', rule.name, missing(rule.nodes))),
    ...groups.flatMap((group) => finding('groups', group.name, missing(group.nodes))),
  ];
}

/** Finds HA resources without a guest, and rules that list guests that do not exist or are not managed by HA. */
export function findUnknownGuests({ rules, resources, guests }: ClusterSnapshot): Finding[] {
  const existing = new Set(
    guests.flatMap(({ kind, vmid }) => [
      ...(kind === 'lxc' ? [] : [`vm:${vmid}`]),
      ...(kind === 'qemu' ? [] : [`ct:${vmid}`]),
    ]),
  );
  const managed = new Set(resources.filter(({ configured }) => configured !== false).map(({ sid }) => sid));
  const orphaned = resources.filter(({ state, configured }) => state === 'not found' && configured !== false);
  return [
    ...orphaned.map(
      ({ sid }): Finding => ({
        id: `unknown-guest/${sid}`,
        code: 'unknown-guest',
        severity: 'warning',
        ...titleFields(checkMessages.resourceWithoutGuestTitle.message({ sid: sanitizeName(sid) })),
        explanation: checkMessages.resourceWithoutGuest(),
        nextStep: checkMessages.resourceWithoutGuestStep(),
        subjects: subjectsOf({ sids: [sid] }),
      }),
    ),
    ...rules
      .filter(({ disabled }) => !disabled)
      .flatMap((rule): Finding[] => {
        const referenced = [...new Set(splitList(rule.resources.join(',')))].filter(
          (sid) => !managed.has(sid),
        );
        const missingSids = referenced.filter((sid) => !existing.has(sid));
        const unmanaged = referenced.filter((sid) => existing.has(sid));
        return [
          ...(missingSids.length === 0
            ? []
            : [
                {
                  id: `unknown-guest/rules/${rule.name}`,
                  code: 'unknown-guest',
                  severity: 'warning',
                  ...titleFields(
                    checkMessages.unknownGuestTitle.message({
                      rule: sanitizeName(rule.name),
                      sids: formatNames(missingSids),
                      count: missingSids.length,
                    }),
                  ),
                  explanation: checkMessages.unknownGuest(),
                  nextStep: checkMessages.unknownGuestStep(),
                  subjects: subjectsOf({ sids: missingSids, rules: [rule.name] }),
                } as const,
              ]),
          ...(unmanaged.length === 0
            ? []
            : [
                {
                  id: `not-an-ha-resource/${rule.name}`,
                  code: 'not-an-ha-resource',
                  severity: 'information',
                  ...titleFields(
                    checkMessages.notHaResourceTitle.message({
                      rule: sanitizeName(rule.name),
                      sids: formatNames(unmanaged),
                      count: unmanaged.length,
                    }),
                  ),
                  explanation: checkMessages.notHaResource(),
                  nextStep: checkMessages.notHaResourceStep(),
                  subjects: subjectsOf({ sids: unmanaged, rules: [rule.name] }),
                } as const,
              ]),
        ];
      }),
  ];
}

/** Finds resources whose group does not exist. */
export function findUnknownGroups({ resources, groups, cluster }: ClusterSnapshot): Finding[] {
  if (cluster.sections.haGroups.state !== 'read') return [];
  const knownGroups = new Set(groups.map(({ name }) => name));
  return resources.flatMap(({ sid, group, configured }): Finding[] =>
    group === null || knownGroups.has(group) || configured === false
      ? []
      : [
          {
            id: `unknown-group/${sid}`,
            code: 'unknown-group',
            severity: 'warning',
            ...titleFields(
              checkMessages.unknownGroupTitle.message({ sid: sanitizeName(sid), group: sanitizeName(group) }),
            ),
            explanation: checkMessages.unknownGroup(),
            nextStep: checkMessages.unknownGroupStep(),
            subjects: subjectsOf({ sids: [sid], groups: [group] }),
          },
        ],
  );
}
