import { plainText } from '../../../../base/text.ts';
import type { OperationStep } from '../../../../contract/operate/operationRoutes.ts';
import { actsOn } from '../../../../contract/operate/operations.ts';
import type { RunItemRecord } from '../../../store/repositories/runRepository.ts';
import {
  type Dependencies,
  providesGuest,
  usedVmidsOf,
  withDependencies,
} from '../../execution/runs/dependencies.ts';
import { queuedItem } from '../../execution/runs/queuedItem.ts';
import { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import type { ClusterApi } from '../../facts/clusterAccess.ts';
import { operationByName } from './operationRegistry.ts';
import { guestSourceOf } from './stepReferences.ts';
import { readStorageOrder } from './storageOrder.ts';

/** Turns operations into the items of a run. */

/** A step that the aggregator has planned, which may follow others without needing their success. */
export type OrderedStep = OperationStep & Pick<Dependencies, 'after' | 'lockTest'>;

/** Returns the name of a step's subject. A backup job is named in the options. */
export function subjectNameOf({ operation, name = null, options }: OperationStep): string | null {
  return actsOn(operation, 'job') && typeof options?.job === 'string' ? options.job : name;
}

/** Returns the item of a run that stands for an operation. */
export function queuedOperation(runUuid: string, index: number, step: OperationStep): RunItemRecord {
  const { operation, vmid = null, node = null, options } = step;
  const name = subjectNameOf(step);
  return queuedItem({
    run_uuid: runUuid,
    item_index: index,
    op: operation,
    vmid,
    node,
    name: name == null ? null : plainText(name, 255),
    options_json:
      options === undefined
        ? null
        : JSON.stringify(operationByName(operation).redactOptions?.(options) ?? options),
  });
}

/** Returns the items for the steps of a request, with their dependencies. Rejects with `HttpFailure`. */
export async function queueOperations(
  runUuid: string,
  steps: readonly OrderedStep[],
  api: ClusterApi,
): Promise<RunItemRecord[]> {
  const order = await readStorageOrder(steps, api);
  const items = steps.map((step, index) =>
    withDependencies(queuedOperation(runUuid, index, withNewGuest(step, steps)), {
      steps: step.depends_on ?? [],
      guestFrom: step.guest_from,
      lockTest: step.lockTest,
      after: order[index]?.length ? [...(step.after ?? []), ...order[index]] : step.after,
    }),
  );
  return withClonedVmids(items, new ClusterProbe(api));
}

/** Adds what is known about a guest before it exists. A clone gets its VMID only when it is sent. */
function withNewGuest(step: OperationStep, steps: readonly OperationStep[]): OperationStep {
  const source = guestSourceOf(step, steps);
  if (source === undefined) return step;
  return source.operation === 'clone'
    ? { ...step, name: step.name ?? String(source.options?.name) }
    : { ...step, vmid: source.vmid };
}

/** After a clone, a free VMID is a guess at the clone's. Another guest may get it instead. */
async function withClonedVmids(
  items: readonly RunItemRecord[],
  probe: ClusterProbe,
): Promise<RunItemRecord[]> {
  const result: RunItemRecord[] = [];
  const restored = new Set<number | null>();
  let isAfterClone = false;
  for (const item of items) {
    const clonedVmids: number[] = [];
    for (const vmid of isAfterClone ? usedVmidsOf(item) : [])
      if (!restored.has(vmid) && !(await probe.facts()).guests.has(vmid)) clonedVmids.push(vmid);
    result.push(withDependencies(item, { clonedVmids }));
    if (providesGuest(item)) restored.add(item.vmid);
    isAfterClone ||= item.op === 'clone';
  }
  return result;
}
