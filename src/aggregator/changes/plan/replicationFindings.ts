import type { PlanFinding } from '../../../contract/intent/plan.ts';
import { parsePropertyString } from '../../../pve/propertyString.ts';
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
  const alone = added.flatMap(({ key, source, options }) => {
    if (source?.kind !== 'new' || isLeftOut(options)) return [];
    const { storage } = source;
    const found = facts.storages.find((one) => one.storage === storage && one.node === node);
    return found === undefined || found.shared || found.type === 'zfspool' ? [] : [{ key, storage }];
  });
  if (alone.length === 0 || !(await probe.replicated()).has(vmid)) return [];
  return alone.map(({ key, storage }) =>
    blocked(
      'disk_not_replicable',
      planFindingMessages.notReplicable({ disk: key, vmid, storage: String(storage) }),
      'disks',
    ),
  );
}

function isLeftOut(options: string): boolean {
  return /^(?:0|no|off|false)$/i.test(parsePropertyString(options).pairs.get('replicate') ?? '');
}
