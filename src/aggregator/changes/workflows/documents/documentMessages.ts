import { defineFindings, informs, later, weakens } from '../../../../contract/operate/findingCatalog.ts';

/** Texts of exports and of read-only plans. */
export const documentMessages = defineFindings('intentDocument', {
  header: 'Exported from {cluster}. Removing an entry or a field deletes nothing.',
  completeHeader:
    'Exported from {cluster}. Removing a field resets it. Removing an entry or a disk deletes nothing.',
  partial: 'The API token cannot see all guests, so some may be missing.',
  notManaged: 'Not managed here: {keys}',
  guestsMissing: '{cluster} has no visible guest with VMID {vmids}. Check the selection.',
  poolEmpty:
    'Pool {pool} has no visible guests in {cluster}. Check its name, and that the API token has Pool.Audit.',
  tooMany: 'A document can hold {max} guests, but {count} are selected. Export a pool or a selection.',
  nodeOffline: '{guest} cannot be exported while its node is offline. Leave it out, or try again later.',
  notCompared:
    '{guest} was not compared, because its configuration could not be read. Check its node, and try again.',
  notExported: 'These HA groups or rules cannot be written in a document: {names}.',
  haNotExported: 'The HA configuration could not be read, and is not managed here.',
  startNotAFlag: '"start" must be true or false.',
  startWithHaState: 'HA starts and stops this guest according to "ha.state". Remove "start".',
  haUnreadable:
    'The HA configuration could not be read. Check that the API token has Sys.Audit on /, and try again.',
  sectionNotEditable:
    '{section} has a type or settings that this entry cannot change. Delete it first, or use another name.',
  sectionRepeated: '{section} appears twice. Remove one entry.',
  groupUnknown: 'HA group {group} does not exist. Add it to ha_groups, or correct the name.',
  failbackUnsupported: 'Before Proxmox VE 9, failback is a setting of the HA group. Use nofailback there.',
  poolsHidden:
    'The pool of this guest is not known, because the API token lacks Pool.Audit. Grant it, or remove "pool" and add it to "unmanaged".',
  guestNotApplied:
    'Not applied, because VMID {vmid} is no longer the guest of its entry, or could not be read. Plan again.',
  differs: 'Differs from the cluster. Whether it can be applied was not checked.',
  relocates: informs(
    'Migration',
    'From {source} to {node} after cloning',
    'The clone will be migrated from {source} to {node}, because Proxmox cannot create it there directly.',
  ),
  neverStarted: informs(
    'Power',
    'Will be started',
    '{guest} will be started, because the apply that created it did not start it.',
  ),
  startLeft: later(
    'Power',
    'Will not be started',
    'The apply that created {guest} did not start it. This apply will not start it either, because a user may have stopped it since. Start the guest, or remove "start".',
  ),
  migrationLeft: later(
    'Migration',
    'Will not be moved to {node}',
    'The apply that created {guest} did not migrate it to {node}. This apply will not migrate it either, because it may be in use. Migrate the guest, or change "node".',
  ),
  ruleSuspended: weakens(
    'HA rule',
    '{name} is disabled during the change',
    'Rule {name} will be disabled while the other rules are changed, because Proxmox rejects rules that conflict. If the apply fails, check that the rule is enabled.',
  ),
  migrateFirst: later(
    'Migration',
    'Move it to {node} first',
    'The apply that created this guest did not migrate it to {node}. If the entry needs a storage or a bridge of that node, run "{command}", and apply again.',
  ),
});
