import {
  defineFindings,
  informs,
  unchecked,
  weakens,
} from '../../../../../contract/operate/findingCatalog.ts';

/** The preview, the refusals and the results of confirming that a guest is the same as before. */
export const confirmationMessages = defineFindings('guestConfirmation', {
  permitsPruning: weakens(
    'Earlier backups',
    'Can then be pruned and thinned',
    'A backup job can then prune its earlier backups, and thinning can delete them.',
  ),
  reinstalled: informs(
    'Same guest',
    'As before the reinstallation',
    'You confirm that {guest} is the guest from before the host was reinstalled on {time}.',
  ),
  vanished: informs(
    'Same guest',
    'As the one that vanished',
    'You confirm that {guest} is the guest that vanished on {time}.',
  ),
  deleted: informs(
    'Same guest',
    'As the one that was deleted',
    'You confirm that {guest} is the guest that was deleted on {time}.',
  ),
  replaced: informs(
    'Same guest',
    'As the earlier one with its VMID',
    'You confirm that {guest} is the guest that had its VMID until {time}.',
  ),
  onlyName: informs(
    'Same guest',
    'As in the backups with its name',
    'You confirm that {guest} is the guest in the backups that share only its name and VMID.',
  ),
  backups: informs(
    'Backups',
    '{count} will count as its own',
    '{count} {count:backup|backups} will count as its own.',
  ),
  protectedBackups: informs(
    'Protected backups',
    '{count} will count as its own',
    '{count} protected {count:backup|backups} will count as its own.',
  ),
  unlistedBackups: unchecked(
    'Other backups',
    'Not checked, and would count too',
    'It may have backups that cannot be listed now, which would count too.',
  ),
  endsLoss: informs('Lost guest', 'No longer reported', 'It will no longer be reported as lost.'),

  notListed: 'No guest with VMID {vmid} is listed. Check the VMID, and that the token can see the guest.',
  guestUnreadable: '{guest} cannot be read. Try again when its node is online.',
  tasksUnreadable: 'The tasks of {node} could not be read, so {guest} may have been replaced. Try again.',
  backupUnreadable:
    '{volume} could not be read, so its guest is unknown. Check the storage, its encryption key, and that the token has VM.Backup.',
  storageUnavailable:
    'The backups on {storage} cannot be listed. Try again when it is available, or disable it.',
  knownToBeNew:
    '{guest} was created or cloned on {time}, so there is nothing to confirm. Older backups under its VMID are those of another guest.',
  nothingUnproven: 'There is nothing to confirm, because no backup or lost guest is in doubt for {guest}.',
  nothingVisible:
    'No backup or lost guest is known to be in doubt for {guest}, but some backups cannot be listed. Check that all nodes are online, and that the token has VM.Backup and Datastore.AllocateSpace.',
  needsApproval:
    'Confirming {guest} lets a job prune its earlier backups, so it needs an approved request. Request it, or protect those backups first.',
  guestReplaced:
    'VMID {vmid} has had another guest since the preview, or the guest has another name or address now. Reject any open request, and check the guest again.',
  moreBackups:
    'More backups would count for {guest} than the request shows. Reject this request, and create a new one.',
  noStore: 'A guest can be confirmed only if the aggregator has a store. Configure one.',

  target: 'confirmation of the guest {guest}',
  cannotExecute: 'Executing this request requires the permission to manage jobs, or the approver role.',
  notPerformed: 'The guest was not confirmed.',
  alreadyRequested:
    '{guest} already has an open request to confirm it. Execute or reject that request first.',
  unchanged: 'The VMID still has the same guest, and the preview still applies.',
  interrupted: 'The confirmation was not stored. Execute the request again.',
});
