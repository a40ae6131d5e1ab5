import { guestLabel } from '../../../../contract/guestName.ts';
import { explain } from '../../../../contract/operate/findingCatalog.ts';
import type { OperationStep } from '../../../../contract/operate/operationRoutes.ts';
import { orNull } from '../../../../http/orNull.ts';
import { splitList } from '../../../../pve/haConfig.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import { ruleConsequence } from '../feasibility/haConsequences.ts';
import { warning } from '../findings/checkResult.ts';
import { consequenceMessages as messages } from './consequenceMessages.ts';
import { type ClusterEffect, toConsequence } from './proposal.ts';

/** Names the rules that lose a guest or are deleted, because Proxmox purges a removed HA resource from its rules. */
export async function compareHaRules(
  steps: readonly OperationStep[],
  probe: ClusterProbe,
): Promise<ClusterEffect[]> {
  const removed = new Set(
    steps.flatMap(({ operation, vmid }) => (operation === 'remove_from_ha' ? vmid : [])),
  );
  if (removed.size === 0) return [];
  const { ha, guests, nodes } = await probe.facts();
  if (ha.rules === null)
    return [toConsequence('ha', null, warning('ha_effect_unknown', messages.rulesUnknown.finding()))];
  const rewritten = new Set(
    steps.flatMap(({ operation, name }) => (operation === 'change_ha_rule' ? name : [])),
  );
  const node = nodes.find(({ online }) => online)?.name ?? '';
  const consequences: ClusterEffect[] = [];
  for (const rule of ha.rules) {
    const members = splitList(rule.resources).map((sid) => Number(sid.split(':')[1]));
    const leaving = members.filter((vmid) => removed.has(vmid));
    if (leaving.length === 0 || (rewritten.has(rule.rule) && leaving.length < members.length)) continue;
    const { effect, message, finding } = await ruleConsequence(rule, leaving.length, () =>
      orNull(probe.deletesEmptyRules(node)),
    );
    const code = effect === 'removed' ? 'ha_rule_deleted' : 'ha_rule_changed';
    for (const vmid of leaving) {
      const text = messages.leavesRule({ guest: guestLabel(guests.get(vmid) ?? { vmid }), effect: message });
      consequences.push(toConsequence('ha', vmid, warning(code, explain(finding, text), 'ha')));
    }
  }
  return consequences;
}
