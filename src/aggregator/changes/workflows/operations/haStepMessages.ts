import { defineMessages } from '../../../../base/messageCatalog.ts';

/** Blockers and results of the operations on HA resources, groups, rules and the HA stack. */
export const haStepMessages = defineMessages('haStep', {
  notReported: 'not checked',
  stackStatus: 'HA is {state}.',
  stackStatusUnknown: 'HA did not report its state.',
  resourceStatus: 'The HA state is "{state}".',
  resourceStatusOnNode: 'The HA state is "{state}" on {node}.',
  notManagedState: 'not managed by HA',
  notManaged: 'The guest is not managed by HA.',
  resourceInError: 'HA put the guest into the error state.',
  seeRecentTasks: 'Check its recent tasks.',
  runRecover: 'Fix the cause, then run Recover or ask an administrator to do so.',

  added: 'Added to HA.',
  alreadyManaged: 'Already managed by HA.',
  templateNotAllowed: '{guest} is a template and cannot be managed by HA.',
  removed: 'Removed from HA.',
  stateSet: 'HA state set to "{state}".',
  stateAlreadySet: 'The HA state is already "{state}".',
  settingsChanged: 'HA settings updated.',
  settingsUnchanged: 'The HA settings already have these values.',
  commentUnsupported:
    'Proxmox cannot store "{character}" in the comment of an HA resource, and would corrupt the comments of other resources. Use only Latin-1 characters.',
  guestNotManaged: '{guest} is not managed by HA. Add it to HA first.',
  resourceNotManaged: '{sid} is not managed by HA. Add it to HA first.',
  notRunning: 'The guest is not running.',
  ignored: 'HA is set to ignore {guest}. Migrate it without HA.',
  busy: 'An HA operation is already in progress for {guest} ({state}), so a new request would be ignored. Wait for the operation to finish.',
  guestNoLongerExists: 'VMID {vmid} no longer exists. Remove it from HA.',

  disarmUnsupported:
    'HA cannot be disarmed on this cluster. Disarming requires pve-ha-manager 5.1.3 or later.',
  armed: 'HA is armed. It will fence failed nodes and recover their guests.',
  alreadyArmed: 'HA is already armed.',
  disarmed: 'HA is disarmed ({mode}). It will not fence nodes or recover guests until it is armed again.',
  alreadyDisarmed: 'HA is already disarmed ({mode}).',
  disarmedInOtherMode: 'HA is already {state} in {mode} mode. Arm it before you choose another mode.',

  sectionLabel: 'HA {section} {name}',
  sectionExists: 'HA {section} {name} exists.',
  sectionMissing: 'HA {section} {name} does not exist.',
  sectionAlreadyDeleted: 'The HA {section} does not exist.',
  sectionNameTaken: 'HA {section} {name} already exists. Choose another name.',
  sectionNameInvalid:
    '{name} is not a valid HA {section} name. Start with a letter, and use only letters, digits, hyphens and underscores.',
  sectionsChanged: 'The HA {section} configuration has changed since you loaded it. Review it and try again.',
  sectionCreated: 'Created.',
  sectionAlreadyCreated: 'Already exists with these settings.',
  sectionChanged: 'Updated.',
  sectionUnchanged: 'Already has these settings.',
  sectionDeleted: 'Deleted.',
  groupsUnsupported: 'This cluster uses HA rules instead of groups.',
  rulesUnsupported: 'This cluster uses HA groups. HA rules require Proxmox VE 9.',
  groupHasMember: 'HA group {name} still contains {sid}. Remove it from the group first.',
  groupHasMembers:
    'HA group {name} still contains {sid} and {others} more. Remove them from the group first.',
  ruleTypeImmutable:
    'The type of HA rule {name} ({type}) cannot be changed. Delete the rule and create a new one.',
});
