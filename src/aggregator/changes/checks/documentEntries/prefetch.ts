import { storageOfVolume } from '../../../../base/volumeId.ts';
import type { ParsedDiff } from '../../../../contract/intent/diff.ts';
import type { ClusterFacts } from '../../facts/cluster/clusterFacts.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import { isClone } from '../settings/guestParams.ts';
import { findTemplate } from './readTemplate.ts';
/** Starts the reads that the checks of these changes will need, because the checks themselves run one after another. */
export function prefetch(diffs: readonly ParsedDiff[], probe: ClusterProbe, facts: ClusterFacts): void {
  const reads = diffs.flatMap((diff) =>
    diff.op === 'create' ? creationReads(diff, probe, facts) : guestReads(diff, probe, facts),
  );
  // The checks get the same failures from the probe, and report them.
  void Promise.allSettled(reads);
}

function guestReads(
  { op, kind, payload: { vmid, node } }: ParsedDiff,
  probe: ClusterProbe,
  { guests }: ClusterFacts,
): Promise<unknown>[] {
  const guest = guests.get(vmid);
  if (guest?.node !== node || guest.kind !== kind) return [];
  return [op === 'delete' ? probe.guestConfig(node, kind, vmid) : probe.guestState(node, kind, vmid)];
}

function creationReads(diff: ParsedDiff, probe: ClusterProbe, facts: ClusterFacts): Promise<unknown>[] {
  const { vmid, node, iso, ostemplate, storage, nics, memory_mib: memory } = diff.payload;
  const reads: Promise<unknown>[] = [probe.isVmidFree(vmid), probe.backedUpVmids(), probe.privileges()];
  if (!facts.nodes.some(({ name, online }) => name === node && online === true)) return reads;
  reads.push(probe.pendingOutage(node));
  if (nics !== undefined) reads.push(probe.bridges(node));
  if (memory !== undefined || isClone(diff.payload)) reads.push(probe.zfsCacheBytes(node));
  if (storage !== undefined) reads.push(probe.factsWithFreeSpace(node, (row) => row.storage === storage));
  if (iso !== undefined) reads.push(probe.storageFiles(node, storageOfVolume(iso), 'iso'));
  if (ostemplate !== undefined) reads.push(probe.storageFiles(node, storageOfVolume(ostemplate), 'vztmpl'));
  const templateVmid = isClone(diff.payload) ? findTemplate(diff, facts) : null;
  const template = typeof templateVmid === 'number' ? facts.guests.get(templateVmid) : undefined;
  if (template?.node != null) reads.push(probe.guestConfig(template.node, diff.kind, template.vmid));
  return reads;
}
