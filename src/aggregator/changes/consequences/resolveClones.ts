import type { OperationStep } from '../../../contract/operate/operationRoutes.ts';
import type { ClusterProbe } from '../probe/clusterProbe.ts';
import { readUnchanged } from './guestTransitions.ts';
import type { Proposal } from './proposal.ts';

/**
 * Replaces each `clone` step with the guest that it creates, and gives later steps that guest's probable VMID. Rejects
 * with `HttpFailure`.
 */
export async function resolveClones(proposal: Proposal, probe: ClusterProbe): Promise<Proposal> {
  const facts = await probe.facts();
  const guests = [...proposal.guests];
  const steps: OperationStep[] = [];
  const createdVmids = new Map<number | undefined, number>();
  for (const [index, step] of proposal.steps.entries()) {
    const vmid = step.vmid ?? createdVmids.get(step.guest_from);
    if (step.operation !== 'clone') {
      steps.push({ ...step, vmid });
      continue;
    }
    const source = await readUnchanged(facts.guests.get(vmid ?? 0), probe, true);
    if (source === null) continue;
    const { node, config } = source.after;
    const newVmid = await probe.nextVmid(new Set(createdVmids.values()));
    createdVmids.set(index, newVmid);
    guests.push({
      vmid: newVmid,
      kind: source.kind,
      name: String(step.options?.name),
      node,
      config,
      sourceConfig: config ?? {},
    });
  }
  return { ...proposal, guests, steps };
}
