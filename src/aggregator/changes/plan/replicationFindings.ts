import { parsePropertyString } from '../../../base/propertyString.ts';
import type { PlanFinding } from '../../../contract/intent/plan.ts';
import type { DesiredDevice } from '../guest/devices.ts';
import { blocked } from '../preflight/findings.ts';
import type { DiskContext } from './diskFindings.ts';
import { planFindingMessages } from './planFindingMessages.ts';

/**
 * Checks new disks of a replicated guest. Each must be on ZFS or shared storage, or be excluded from replication.
 * Rejects with `HttpFailure` when the replication jobs cannot be read.
 */
export async function replicationFindings(
  { vmid, node }: { readonly vmid: number; readonly node: string },
  added: readonly DesiredDevice[],
  { probe, facts }: Pick<DiskContext, 'probe' | 'facts'>,
): Promise<PlanFinding[]> {
  const unreplicable = added.flatMap(({ key, source, options }) => {
    if (source?.kind !== 'new' || isExcluded(options)) return [];
    const { storage } = source;
    const found = facts.storages.find(
      (candidate) => candidate.storage === storage && candidate.node === node,
    );
    return found === undefined || found.shared || found.type === 'zfspool' ? [] : [{ key, storage }];
  });
  if (unreplicable.length === 0 || !(await probe.replicatedVmids()).has(vmid)) return [];
  return unreplicable.map(({ key, storage }) =>
    blocked(
      'disk_not_replicable',
      planFindingMessages.notReplicable({ disk: key, vmid, storage: String(storage) }),
      'disks',
    ),
  );
}

function isExcluded(options: string): boolean {
  return /^(?:0|no|off|false)$/i.test(parsePropertyString(options).pairs.get('replicate') ?? '');
}
