import { defineMessages } from '../../../base/messageCatalog.ts';

/** Effects of a change on HA, and missing Proxmox privileges. */
export const preflightMessages = defineMessages('preflight', {
  haResourceRemoved: 'The HA resource {sid} will also be removed.',
  haResourceUnchanged: 'The HA resource {sid} is not affected.',
  removedFromGroup: '{sid} will be removed from HA group {group}. The group remains.',
  ruleIneffective: 'HA rule {rule} will have no effect because only {remaining} resource will remain in it.',
  ruleReduced: 'HA rule {rule} will keep {remaining} of its {total} resources.',
  emptyRuleRemains:
    'HA rule {rule} will lose its only resource. The rule will remain and apply to the next guest with this VMID. Delete the rule after you delete the guest.',
  emptyRuleDeleted: 'HA rule {rule} will lose its only resource and be deleted.',
  emptyRuleMayRemain:
    'HA rule {rule} will lose its only resource and be deleted. Before pve-ha-manager 5.0.7, the rule remains and applies to the next guest with this VMID.',
  privilegeMissing:
    "The cluster's API token lacks {privileges} on {path}, which is required for {purposes}. Grant the privilege in Proxmox, then try again.",
  forPrivilegedContainer: 'a privileged container',
  forCloning: 'cloning',
  vmCannotStart: 'The VM will not start on {node}. {reason}',
  forNewGuest: 'a new guest',
  nodeOutOfService: '{reason} Wait until the node is back in service, or choose another node.',
  forOperation: 'this operation',
});
