import { isRecord, parseJson } from '../../../base/parseJson.ts';
import type { GuestKind } from '../../../contract/intent/guestPayload.ts';
import type { NetBoxVm } from './netboxVms.ts';
import type { VmIntent } from './vmParts.ts';

/** Reconstructs the payload that the NetBox plugin's apply job will send for a VM. */

/** The payload of a change before it is validated. */
export type Payload = Record<string, unknown>;

/** Returns a payload of the plugin with one name for each field, whichever version of the plugin sent it. */
export function withUniformNames({
  memory_mib: memoryMib,
  hostname,
  ...payload
}: Readonly<Payload>): Payload {
  return { ...payload, name: hostname ?? payload.name, memory: memoryMib ?? payload.memory };
}

/** Returns the payload that the plugin's apply job will send for a VM. Its merge validator sends none. */
export function payloadFor(vm: NetBoxVm, intent: VmIntent | null, kind: GuestKind): Payload {
  return {
    vmid: vm.state?.proxmox_vm_id,
    name: vm.name,
    node: intent?.target_node,
    cores: vm.vcpus === null ? null : Math.round(vm.vcpus),
    memory: vm.memory,
    storage: intent?.target_storage,
    ...(kind === 'lxc'
      ? { swap: intent?.swap, rootfs: intent?.rootfs, ostemplate: intent?.ostemplate ?? intent?.iso }
      : { iso: intent?.iso, template_vmid: intent?.template_vmid }),
    tags: vm.tags.map(({ name }) => name),
    description: vm.description,
    cloud_init: intent === null ? null : cloudInitOf(intent),
  };
}

/** Returns a payload without the fields that are not set. */
export function withoutUnset(payload: Readonly<Payload>): Payload {
  return Object.fromEntries(Object.entries(payload).filter(([, value]) => value != null));
}

function cloudInitOf(intent: VmIntent): Payload | null {
  const keys = (intent.cloud_init_ssh_keys ?? '').split('\n').flatMap((line) => line.trim() || []);
  const cloudInit = withoutUnset({
    user: intent.cloud_init_user,
    ssh_keys: keys.length === 0 ? null : keys,
    user_data: intent.cloud_init_user_data?.trim() ? intent.cloud_init_user_data : null,
    network: networkOf(intent.cloud_init_network),
  });
  return Object.keys(cloudInit).length === 0 ? null : cloudInit;
}

/** Like the plugin, ignores anything but a JSON object with at least one key. */
function networkOf(value: unknown): unknown {
  const network: unknown = typeof value === 'string' ? parseJson(value) : value;
  return isRecord(network) && Object.keys(network).length > 0 ? network : null;
}
