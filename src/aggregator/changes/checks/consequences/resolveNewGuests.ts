import { volumesOf } from '../../../../base/guestDisk.ts';
import type { OperationStep } from '../../../../contract/operate/operationRoutes.ts';
import { restoreOptionsSchema } from '../../../../contract/operate/restore.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import type { MacOwner } from '../../facts/clusterAccess.ts';
import { chooseMacs } from '../restore/chooseMacs.ts';
import { macsIn } from '../restore/fleetMacs.ts';
import { inspectBackup } from '../restore/inspectBackup.ts';
import { readUnchanged, withDisksOn } from './guestTransitions.ts';
import type { Proposal, ProposedGuest } from './proposal.ts';
import { restoredGuest } from './restoredGuest.ts';

/**
 * Replaces each `clone` and `restore` step with the guest that it creates, and gives later steps that guest's probable
 * VMID. A step that the run would refuse creates nothing. Rejects with `HttpFailure`.
 */
export async function resolveNewGuests(proposal: Proposal, probe: ClusterProbe): Promise<Proposal> {
  const guests = [...proposal.guests];
  const restored: MacOwner[] = [];
  const steps: OperationStep[] = [];
  const createdVmids = new Map<number | undefined, number>();
  for (const [index, requested] of proposal.steps.entries()) {
    const step = { ...requested, vmid: requested.vmid ?? createdVmids.get(requested.guest_from) };
    if (step.operation !== 'clone' && step.operation !== 'restore') {
      steps.push(step);
      continue;
    }
    const guest =
      step.operation === 'clone'
        ? await predictClone(step, probe, new Set(createdVmids.values()))
        : await predictRestore(step, probe, restored);
    if (guest === null) continue;
    createdVmids.set(index, guest.vmid);
    guests.push(guest);
    if (step.operation === 'restore') restored.push({ vmid: guest.vmid, macs: macsIn(guest.config ?? {}) });
  }
  return { ...proposal, guests, steps };
}

async function predictClone(
  step: OperationStep,
  probe: ClusterProbe,
  takenVmids: ReadonlySet<number>,
): Promise<ProposedGuest | null> {
  const { guests } = await probe.facts();
  const source = await readUnchanged(guests.get(step.vmid ?? 0), probe, true);
  if (source === null) return null;
  const { node, config } = source.after;
  const { newid, storage } = step.options ?? {};
  const vmid = newid === undefined ? await probe.nextVmid(takenVmids) : Number(newid);
  if (guests.has(vmid)) return null;
  const keys = volumesOf(config ?? {}).flatMap(({ key, role }) => (role === 'cdrom' ? [] : key));
  const copy = config && typeof storage === 'string' ? withDisksOn(config, keys, storage) : config;
  const name = String(step.options?.name);
  return { vmid, kind: source.kind, name, node, config: copy, sourceConfig: config ?? {} };
}

async function predictRestore(
  step: OperationStep,
  probe: ClusterProbe,
  restored: readonly MacOwner[],
): Promise<ProposedGuest | null> {
  const { vmid, node } = step;
  const { guests } = await probe.facts();
  if (vmid === undefined || node === undefined || guests.has(vmid)) return null;
  const options = restoreOptionsSchema.parse(step.options);
  const backup = await inspectBackup(probe.api, probe, node, options.backup);
  if ('code' in backup) return null;
  const { shouldKeep } = await chooseMacs(
    { backup, vmid, requested: options.keep_mac_addresses },
    probe,
    restored,
  );
  return restoredGuest(
    backup,
    { vmid, node, storage: options.storage ?? null },
    { ...options, keep_mac_addresses: shouldKeep },
  );
}
