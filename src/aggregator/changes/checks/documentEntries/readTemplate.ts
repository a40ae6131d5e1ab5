import { formatNameList } from '../../../../base/format.ts';
import { guestLabel } from '../../../../contract/guestName.ts';
import type { ParsedDiff } from '../../../../contract/intent/diff.ts';
import type { GuestKind } from '../../../../contract/intent/guestPayload.ts';
import type { GuestConfigValues } from '../../../../contract/intent/options/guestOptions.ts';
import { reasonCodes } from '../../../../contract/intent/reasonCodes.ts';
import { HttpFailure } from '../../../../http/httpFailure.ts';
import type { ParsedGuestConfig } from '../../../../pve/guestConfig.ts';
import { changeServiceMessages } from '../../facts/changeServiceMessages.ts';
import type { ClusterFacts } from '../../facts/cluster/clusterFacts.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import { blocked, type CheckResult } from '../findings/checkResult.ts';
import { planFindingMessages } from './planFindingMessages.ts';
/** Finds and reads the template of a clone. */

/** A template with its configuration. */
export interface Template {
  readonly kind: GuestKind;
  readonly name: string | null;
  readonly vmid: number;
  readonly node: string;
  readonly lock: string | null;
  readonly config: GuestConfigValues;
  readonly digest: string;
}

/** Returns the VMID of an entry's template, or why its name selects none. Sites with local storage often keep one on each node. */
export function findTemplate({ kind, payload }: ParsedDiff, { guests }: ClusterFacts): number | CheckResult {
  const { template: name = '', template_vmid: vmid, node } = payload;
  if (vmid !== undefined)
    return guests.has(vmid)
      ? vmid
      : blocked('template_missing', planFindingMessages.templateMissing({ vmid }), 'template_vmid');
  const templates = [...guests.values()].filter((guest) => guest.template && guest.kind === kind);
  const named = templates.filter((guest) => guest.name === name);
  const nearby = named.filter((guest) => guest.node === node);
  const [first, second] = nearby.length > 0 ? nearby : named;
  if (first === undefined) {
    const available = formatNameList(
      templates.flatMap((guest) => guest.name ?? []),
      10,
    );
    return blocked(
      'template_missing',
      (templates.length === 0 ? planFindingMessages.noTemplates : planFindingMessages.templateNameMissing)({
        name,
        available,
      }),
      'template',
    );
  }
  if (second === undefined) return first.vmid;
  const vmids = formatNameList(
    named.map((guest) => String(guest.vmid)),
    10,
  );
  return blocked(
    'template_ambiguous',
    planFindingMessages.templateNameAmbiguous({ name, vmids }),
    'template',
  );
}

/** Returns the template, or the finding that rules it out. */
export async function readTemplate(
  diff: ParsedDiff,
  probe: ClusterProbe,
  facts: ClusterFacts,
): Promise<Template | CheckResult> {
  const unusable = (code: string, message: string): CheckResult => blocked(code, message, 'template_vmid');
  const { kind } = diff;
  const vmid = findTemplate(diff, facts);
  if (typeof vmid !== 'number') return vmid;
  const template = facts.guests.get(vmid);
  if (template === undefined)
    return unusable('template_missing', planFindingMessages.templateMissing({ vmid }));
  if (template.kind !== kind)
    return unusable(
      reasonCodes.templateTypeMismatch,
      (template.kind === 'lxc' ? changeServiceMessages.guestIsContainer : changeServiceMessages.guestIsVm)({
        vmid,
      }),
    );
  if (template.node === null)
    return unusable(
      'template_node_unknown',
      planFindingMessages.templateNodeUnknown({ guest: guestLabel(template) }),
    );
  let config: ParsedGuestConfig;
  try {
    config = await probe.guestConfig(template.node, kind, vmid);
  } catch (error) {
    const reason = error instanceof HttpFailure ? error.message : changeServiceMessages.unexpectedError();
    return unusable(
      'template_unreadable',
      planFindingMessages.templateUnreadable({ guest: guestLabel(template), error: reason }),
    );
  }
  // The resource list lacks the template flag for a node that reports no metrics.
  if (!template.template && config.values.template !== '1')
    return unusable(
      'template_not_a_template',
      planFindingMessages.notATemplate({ guest: guestLabel(template) }),
    );
  return {
    ...template,
    node: template.node,
    lock: config.values.lock ?? template.lock,
    config: config.values,
    digest: config.digest ?? JSON.stringify(config.values),
  };
}
