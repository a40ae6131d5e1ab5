import { parseJson } from '../../../../base/parseJson.ts';
import { operations } from '../../../../contract/operate/operations.ts';
import { readObject } from '../../../../pve/values.ts';
import type { RunItemRecord } from '../../../store/repositories/runRepository.ts';
import { dependenciesOf } from '../../execution/runs/dependencies.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import type { IntentActor } from '../../facts/intentActor.ts';
import { requirePermission } from '../approvals/requestGuards.ts';
import type { ParsedStep } from './checkStep.ts';

/**
 * Rejects with a 403 if the actor may not run a step that depends on an earlier one, because the run would leave its guest
 * half finished. Independent steps fail individually. Rejects with `HttpFailure` if the type of a guest cannot be read.
 */
export async function requireDependentPermissions(
  actor: IntentActor,
  items: readonly RunItemRecord[],
  steps: readonly ParsedStep[],
  probe: ClusterProbe,
): Promise<void> {
  const needsKinds = steps.some(
    ({ operation }, index) => operation.extraPermission && items[index]?.dependencies_json,
  );
  const guests = needsKinds ? (await probe.facts()).guests : undefined;
  const kinds: ('qemu' | 'lxc' | undefined)[] = [];
  for (const [index, { name, operation, subject }] of steps.entries()) {
    const item = items[index];
    const source = item && findGuestSource(item, items);
    const kind =
      subject.kind ?? (source === undefined ? guests?.get(subject.vmid ?? 0)?.kind : kinds[source]);
    kinds.push(kind);
    const needed = item && dependenciesOf(item);
    if (needed === undefined || needed.steps.length + needed.clonedVmids.length === 0) continue;
    requirePermission(actor, operations[name].permission);
    const extra = kind && operation.extraPermission?.({ kind });
    if (extra !== undefined) requirePermission(actor, extra);
  }
}

/** Returns the index of an earlier step that has the same guest or its original, if that is certain. */
function findGuestSource(item: RunItemRecord, items: readonly RunItemRecord[]): number | undefined {
  const { vmid } = item;
  const { guestFrom, steps, clonedVmids } = dependenciesOf(item);
  if (clonedVmids.length === 0) return guestFrom ?? steps.findLast((index) => items[index]?.vmid === vmid);
  const clones = items
    .slice(0, item.item_index)
    .filter(
      ({ op, options_json: json }) =>
        op === 'clone' && Number(readObject(parseJson(json ?? 'null'))?.newid ?? vmid) === vmid,
    );
  return clones.length === 1 ? clones[0]?.item_index : undefined;
}
