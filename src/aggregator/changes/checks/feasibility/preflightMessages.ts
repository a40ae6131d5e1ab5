import {
  defineFindings,
  informs,
  outage,
  uncheckedDetail,
  weakens,
} from '../../../../contract/operate/findingCatalog.ts';

/** Effects of a change on HA, and missing Proxmox privileges. */
export const preflightMessages = defineFindings('preflight', {
  haResourceRemoved: informs('HA', 'Resource will be removed', 'The HA resource {sid} will also be removed.'),
  haResourceUnchanged: informs('HA', 'Not affected', 'The HA resource {sid} is not affected.'),
  removedFromGroup: informs(
    'HA group',
    'Will leave {group}',
    '{sid} will be removed from HA group {group}. The group remains.',
  ),
  ruleIneffective: weakens(
    'HA rule',
    '{rule} will have no effect',
    'HA rule {rule} will have no effect because only {remaining} resource will remain in it.',
  ),
  ruleReduced: informs(
    'HA rule',
    '{rule} keeps {remaining} of {total} resources',
    'HA rule {rule} will keep {remaining} of its {total} resources.',
  ),
  emptyRuleRemains: weakens(
    'HA rule',
    '{rule} stays, and applies to a reused VMID',
    'HA rule {rule} will lose its last resource. The rule will remain and apply to the next guest with this VMID. Delete the rule afterward.',
  ),
  emptyRuleDeleted: informs(
    'HA rule',
    '{rule} will be deleted',
    'HA rule {rule} will lose its last resource and be deleted.',
  ),
  emptyRuleMayRemain: informs(
    'HA rule',
    '{rule} will be deleted or left empty',
    'HA rule {rule} will lose its last resource and be deleted. Before pve-ha-manager 5.0.7, the rule remains and applies to the next guest with this VMID.',
  ),
  privilegeMissing:
    "The cluster's API token lacks {privileges} on {path}, which is required for {purposes}. The Access page shows how to grant it.",
  alsoLacks: 'The token also lacks {privileges}.',
  poolRequired:
    "The cluster's API token can create this guest only in a pool. Choose one of these pools: {pools}.",
  forPrivilegedContainer: 'a privileged container',
  forCloning: 'cloning',
  vmCannotStart: 'The VM will not start on {node}. {reason}',
  vmidTaken: 'VMID {vmid} is in use. Choose another VMID.',
  vmidUsedBefore:
    'VMID {vmid} was used before, and the datacenter enforces unique VMIDs. Choose another VMID, or change the option next-id in Proxmox (Datacenter > Options).',
  vmidOutOfRange:
    'VMID {vmid} is outside the range that the datacenter enforces. Choose another VMID, or change the option next-id in Proxmox (Datacenter > Options).',
  vmidRefused:
    'Proxmox refuses VMID {vmid} for a new guest. Choose another VMID, or run "pvesh get /cluster/nextid --vmid {vmid}" on a node to see why.',
  forNewGuest: 'a new guest',
  nodeOutOfService: '{reason} Wait until the node is back in service, or choose another node.',
  forOperation: 'this operation',
  mtuUnknown: uncheckedDetail(
    'MTU',
    'Not checked on {bridge}',
    '{key}: Proxmox did not report the MTU of {bridge} on {node}. An MTU of {mtu} works only if the bridge supports it.',
  ),
  mtuTooLarge:
    '{key}: the MTU of {mtu} exceeds the MTU of {bridge} on {node} ({max}). Lower it or remove the mtu option.',
  vlansNotAllowed:
    '{key} has a VLAN tag or trunks, but the VNet {bridge} is not VLAN-aware. Remove them (in a document, with "tag: none"), or choose another bridge.',
  storageDisabled: '{key} is on the storage {storage}, which is disabled. Enable the storage first.',
  storageNotOnNode:
    '{key} is on the storage {storage}, which is not enabled for {node}. Add the node to the storage first.',
  storageUnconfirmed: '{node} did not confirm that the storage {storage} works. Check it, and try again.',
  poolFailed:
    '{key} is on the storage {storage}, whose pool on {node} is not working. Repair the pool first.',
  thinPoolFull: outage(
    'Space',
    'Writes can fail, because {storage} is full',
    '{key} is on the thin pool {storage}, which is full on {node}, so writes can fail. Extend the pool first.',
  ),
  lockedAtBoot: outage(
    'Restart',
    'Will not start again while it is locked',
    '{guest} is locked ({lock}), so it could not start again. Wait for its task to end, or unlock it.',
  ),
  storageInactive:
    '{key} is on the storage {storage}, which is not active on {node}. Check the storage first.',
  ejectFirst: 'Eject the image first.',
  lastCopyOpen:
    'The running guest may hold the last copy of that disk. Do not stop it before you have copied its data out from inside the guest.',
  numaRequired: 'Memory hotplug and huge pages require NUMA. Enable NUMA for the VM.',
  memoryNotHotpluggable:
    'With memory hotplug, the VM cannot start with {size} MiB. The next valid size is {valid} MiB.',
  numaMemoryMismatch:
    'The VM cannot start with {size} MiB, because its NUMA nodes have {total} MiB in total. Change both in Proxmox.',
  vcpusAboveCores: 'The VM has {vcpus} active vCPUs but only {total} cores. Lower the vcpus setting.',
  quotaUnsupported: '{key} has quotas, which an unprivileged container does not support. Turn them off.',
  wouldNotStart: '{guest} would fail to start.',
  hostPathNotClonable: '{key} is a path on the node, which Proxmox cannot clone. Detach it first.',

  vmidHasBackups: weakens(
    'Old backups',
    'Backups of an earlier VMID {vmid} may be pruned',
    'Storage {storage} has backups of an earlier guest with VMID {vmid}. They may be pruned when the new guest is backed up.',
  ),
  tagNotAllowed:
    'The datacenter options do not allow the API token to add or remove {tags}. Choose other tags, or allow them in Proxmox.',
  tpmNotClonable: 'Proxmox cannot clone the TPM state of a running VM. Shut down the VM first.',
  ownGuest:
    'The aggregator runs in {guest}, and could not continue after stopping it. Move or stop that guest in Proxmox, or use an aggregator that runs elsewhere.',
  ownNode: outage(
    'Monitoring',
    'The aggregator will stop with {guest}',
    'The aggregator runs in {guest} on this node. Monitoring and runs will stop while that guest is down.',
  ),
});
