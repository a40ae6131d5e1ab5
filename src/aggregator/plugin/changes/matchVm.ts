import type { IntentDiff } from '../../../contract/intent/diff.ts';
import { splitNotes } from '../../../netbox/desired/notes.ts';
import { ChangeRejectedError } from '../../changes/facts/changeRejectedError.ts';
import { branchChangeMessages } from './branchChangeMessages.ts';
import { type NetBoxVm, vmidOf } from './netboxVms.ts';
import { withUniformNames } from './pluginPayload.ts';

/** Finds the NetBox VM from which the plugin built a change. */

/** Returns the name that a change carries. */
export function getDiffName({ name, payload }: IntentDiff): string | null {
  const provided = payload?.name ?? payload?.hostname ?? name;
  return typeof provided === 'string' ? provided : null;
}

/** Returns the VMID that a change carries. */
export function getDiffVmid({ desired_vmid: desired, payload }: IntentDiff): number | null {
  const provided = payload?.vmid ?? desired;
  return typeof provided === 'number' ? provided : null;
}

/**
 * Returns the VM that a change of the apply job was built from, or `null` when there is none. The job sends no NetBox ID, only the
 * VM's name, VMID and values.
 *
 * @throws ChangeRejectedError when several VMs fit equally
 */
export function matchVm(diff: IntentDiff, vms: readonly NetBoxVm[]): NetBoxVm | null {
  const vmid = getDiffVmid(diff);
  const vmsWithName = vms.filter(
    (vm) => vm.name === getDiffName(diff) && (vmid === null || vmidOf(vm) === vmid),
  );
  if (vmsWithName.length <= 1) return vmsWithName[0] ?? null;
  const [only, other] = vmsWithName.filter((vm) => hasSameValues(diff, vm));
  if (only !== undefined && other === undefined) return only;
  const clusters = vmsWithName
    .map(({ cluster }) => cluster?.name ?? branchChangeMessages.noCluster())
    .join(', ');
  throw new ChangeRejectedError(
    409,
    'guest_ambiguous',
    branchChangeMessages.multipleVmsMatch({ vm: String(getDiffName(diff)), clusters }),
  );
}

function hasSameValues({ payload = {} }: IntentDiff, vm: NetBoxVm): boolean {
  const tags = Array.isArray(payload.tags) ? payload.tags.map(String) : [];
  const description = typeof payload.description === 'string' ? splitNotes(payload.description).text : '';
  return (
    (payload.cores ?? null) === (vm.vcpus === null ? null : Math.round(vm.vcpus)) &&
    (withUniformNames(payload).memory ?? null) === vm.memory &&
    description === (vm.description ?? '') &&
    tags.length === vm.tags.length &&
    vm.tags.every(({ name }) => tags.includes(name))
  );
}
