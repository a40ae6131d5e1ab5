import { defineMessages } from '../../../../../base/messageCatalog.ts';

/** Refusals and results of requests to change a backup job. */
export const jobRequestMessages = defineMessages('jobRequest', {
  target: 'retention of the backup job {job}',
  cannotExecute: 'Executing this request requires the permission to manage jobs, or the approver role.',
  notPerformed: 'The job was not changed.',
  alreadyRequested: 'The job {job} already has an open request. Execute or reject that request first.',
  unchanged: 'The job is unchanged, and the preview still applies.',
  jobChanged:
    'The job, or another one for the same backups, has changed since the request. Reject this request, and create a new one.',
  removesMore:
    'The retention would now remove {volume} sooner than the request shows. Reject this request, and create a new one.',
  busy: 'Another change of a backup job is in progress. Try again in a moment.',
  notApplied: 'The job does not have the requested settings. Check it in Proxmox, and create a new request.',
  refused: 'Proxmox did not change the job: {error}',
});
