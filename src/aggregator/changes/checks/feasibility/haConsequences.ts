import type { RankedMessage } from '../../../../contract/operate/findingCatalog.ts';
import { type PveHaRule, splitList } from '../../../../pve/haConfig.ts';
import type { HaFacts } from '../../facts/cluster/clusterFacts.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import type { HaEffect } from '../findings/checkResult.ts';
import { preflightMessages } from './preflightMessages.ts';

/** Determines how deleting or updating a guest affects the HA configuration. */

/** Returns the HA resource ID of a guest, such as `vm:105` or `ct:201`. */
export function haSid(kind: 'qemu' | 'lxc', vmid: number): string {
  return `${kind === 'lxc' ? 'ct' : 'vm'}:${vmid}`;
}

/** Returns the fields that store a message in an HA consequence. */
export function haMessageFields({
  text,
  code,
  params,
  finding,
}: RankedMessage): Pick<HaEffect, 'message' | 'code' | 'params' | 'finding'> {
  return { message: text, code, params, finding };
}
/**
 * Lists the effects of deleting a guest on HA. With `purge`, Proxmox removes the HA resource and its rule
 * memberships. A rule without resources is deleted, and a resource affinity rule needs two to have an effect. Rejects
 * with `HttpFailure`.
 *
 * @param node the guest's node, whose HA version determines what happens to empty rules
 * @returns `null` when the HA configuration could not be read
 */
export async function haConsequencesOfDeletion(
  { kind, vmid, node }: { readonly kind: 'qemu' | 'lxc'; readonly vmid: number; readonly node: string },
  ha: HaFacts,
  probe: Pick<ClusterProbe, 'deletesEmptyRules'>,
): Promise<HaEffect[] | null> {
  if (ha.resources === null || ha.rules === null) return null;
  const sid = haSid(kind, vmid);
  const entry = ha.resources.find((resource) => resource.sid === sid || resource.sid === String(vmid));
  const consequences: HaEffect[] = [];
  if (entry !== undefined)
    consequences.push({
      subject: 'resource',
      id: sid,
      effect: 'removed',
      ...haMessageFields(preflightMessages.haResourceRemoved.ranked({ sid })),
    });
  if (entry?.group !== null && entry?.group !== undefined)
    consequences.push({
      subject: 'group',
      id: entry.group,
      effect: 'unchanged',
      ...haMessageFields(preflightMessages.removedFromGroup.ranked({ sid, group: entry.group })),
    });
  for (const rule of ha.rules)
    if (splitList(rule.resources).includes(sid))
      consequences.push(await ruleConsequence(rule, 1, () => probe.deletesEmptyRules(node)));
  return consequences;
}

/** Describes a rule after it has lost some of its resources. */
export async function ruleConsequence(
  { rule, type, resources }: PveHaRule,
  lostCount: number,
  deletesEmptyRules: () => Promise<boolean | null>,
): Promise<HaEffect> {
  const total = splitList(resources).length;
  const remaining = total - lostCount;
  if (remaining === 0) return emptyRuleConsequence(rule, await deletesEmptyRules());
  const message =
    type === 'resource-affinity' && remaining < 2
      ? preflightMessages.ruleIneffective.ranked({ rule, remaining })
      : preflightMessages.ruleReduced.ranked({ rule, remaining, total });
  return { subject: 'rule', id: rule, effect: 'changed', ...haMessageFields(message) };
}

function emptyRuleConsequence(id: string, isDeleted: boolean | null): HaEffect {
  if (isDeleted === false)
    return {
      subject: 'rule',
      id,
      effect: 'changed',
      ...haMessageFields(preflightMessages.emptyRuleRemains.ranked({ rule: id })),
    };
  const format =
    isDeleted === null ? preflightMessages.emptyRuleMayRemain : preflightMessages.emptyRuleDeleted;
  return { subject: 'rule', id, effect: 'removed', ...haMessageFields(format.ranked({ rule: id })) };
}

/** Lists the effects of updating a guest on HA. There are none, which is stated explicitly for a managed guest. */
export function haConsequencesOfUpdate(kind: 'qemu' | 'lxc', vmid: number, ha: HaFacts): HaEffect[] | null {
  if (ha.resources === null) return null;
  const sid = haSid(kind, vmid);
  return ha.resources.some((resource) => resource.sid === sid)
    ? [
        {
          subject: 'resource',
          id: sid,
          effect: 'unchanged',
          ...haMessageFields(preflightMessages.haResourceUnchanged.ranked({ sid })),
        },
      ]
    : [];
}
