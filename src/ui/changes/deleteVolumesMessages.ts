import { defineMessages } from '../../base/messageCatalog.ts';

/** Texts of a request to delete volumes. `guest` is the storage. */
export const deleteVolumesMessages = defineMessages('deleteVolumesRequest', {
  name: 'Volume deletion',
  title: 'Volume deletion request {id}',
  command: 'Delete Volumes of {guest}',
  progress: 'Deleting volumes of {guest}',
  approveTitle: 'Approve Deletion of Volumes of {guest}',
  rejectTitle: 'Reject Deletion of Volumes of {guest}',
  requested: '{requester} requested the deletion of volumes of {guest}.',
  approvedNotification:
    'The request for {guest} was approved. The volumes will be deleted when it is executed.',
  pendingExecution: 'No volume will be deleted until the request is executed.',
  blocked: 'Execution was blocked, so no volume has been deleted. The request remains approved.',
  notExecuted: 'No volume was deleted.',
  executing: 'Deleting',
  succeeded: 'Volumes deleted',
  succeededExplanation: 'The storage no longer lists the volumes.',
  succeededWithWarnings: 'Volumes deleted with warnings',
  warningsExplanation: 'The volumes were deleted, but Proxmox reported warnings.',
  partial: 'Some volumes kept',
  partialExplanation: 'Only some of the volumes were deleted.',
  outcomeUnknown: 'It is unknown whether a volume was deleted.',
});
