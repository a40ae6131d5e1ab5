import type { RunItemRecord } from '../../../../store/repositories/runRepository.ts';
import { cloneSourceOf } from '../../../checks/settings/cloneSource.ts';
import { usedVmidsOf, withDependencies } from '../../../execution/runs/dependencies.ts';
import { queuedItem } from '../../../execution/runs/queuedItem.ts';
import { queuedOperation } from '../../operations/queueOperations.ts';
import type { DocumentPlan } from '../planDocument.ts';

/** Turns the plan of a document into the items of a run. The run engine ties each operation to the entries of its guests. */

/** Returns the pools and downloads, then the guests, and then the other operations. */
export function queueDocument(runUuid: string, plan: DocumentPlan): RunItemRecord[] {
  // For each guest, the last item so far that its operations and clones need.
  const prerequisites = new Map<number | null, number>();
  const after = (item: RunItemRecord, vmids: readonly number[]): RunItemRecord =>
    withDependencies(item, { steps: vmids.flatMap((vmid) => prerequisites.get(vmid) ?? []) });
  const items = plan.preparations.map((step, index) => queuedOperation(runUuid, index, step));
  for (const change of plan.changes) {
    const index = items.length;
    const { netboxId, op, kind } = change.diff;
    const { vmid, name, node } = change.verdict;
    const item = queuedItem({
      run_uuid: runUuid,
      item_index: index,
      netbox_id: netboxId,
      op,
      kind,
      vmid,
      name,
      node,
    });
    const template = cloneSourceOf(change.prepared);
    items.push(template === undefined ? item : after(item, [template.vmid]));
    if (op !== 'delete') prerequisites.set(vmid, index);
  }
  const operations = plan.steps.map((step, index) => queuedOperation(runUuid, items.length + index, step));
  const rules = operations.filter(({ op }) => op === 'change_ha_rule' || op === 'create_ha_rule');
  for (const item of operations) {
    // A rule that is written twice makes room for the others first. That must not begin if it cannot be completed.
    const isInterim = rules.includes(item) && rules.findLast(({ name }) => name === item.name) !== item;
    items.push(after(item, (isInterim ? rules : [item]).flatMap(usedVmidsOf)));
    if (item.op === 'migrate') prerequisites.set(item.vmid, item.item_index);
  }
  return items;
}
