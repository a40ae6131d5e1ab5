import { defineMessages } from '../../../../../base/messageCatalog.ts';

/** Why a backup is still needed. The list of a storage reports each key as a code. */
export const needReasons = defineMessages('needReason', {
  namedByRequest: 'The open request {request} will restore it. Execute or reject that request first.',
  namedByRun: 'The unfinished run {run} will restore it. Wait for that run to end, or cancel it.',
  copyOf: 'A copy of {guest}',
  namedElsewhere: 'A restore in another cluster will read it. Try again when that has ended.',
  approvedCount:
    'The request leaves {count} {count:backup|backups} of {guest} on this storage, and others have been removed since. Create a new request to keep fewer.',
  onlyUsable:
    'It is the last usable backup of {guest} on this storage, because the newer ones are damaged or unusable. The next backup may have the same fault. Protect it in Proxmox or with "{command}", or back up the guest and test that backup first.',
});

/** Why a job must not apply a retention yet. */
export const neededMessages = defineMessages('neededBackup', {
  nextRunRemoves: 'The next run of the job {job} ({retention}) would remove {volume}.',
  usabilityUnread:
    'It may be the last usable backup of {guest} on this storage, because no newer one could be confirmed as usable. Check that the guest and its backups can be read, or protect it in Proxmox.',
  usabilityHidden:
    "It was not checked whether the job would remove a guest's last usable backup on {storage}.",
});
