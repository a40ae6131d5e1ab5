import type { NamedSubject } from '../../../../contract/intent/requestSubjects.ts';
import { confirmationMessages } from './confirmations/confirmationMessages.ts';
import { jobRequestMessages } from './jobs/jobRequestMessages.ts';
import { copyRequestMessages, volumeRequestMessages } from './volumes/volumeRequestMessages.ts';

interface SubjectDeclaration {
  /** The permission needed to execute a request. */
  readonly permission: string;
  readonly messages: { cannotExecute(): string; notPerformed(): string };
}

/** What differs between the subjects of requests, apart from their checks and execution. For guests, see `actions/`. */
export const subjectDeclarations = {
  storage: { permission: 'delete_volumes', messages: volumeRequestMessages },
  drill: { permission: 'authorize_deletion_request', messages: copyRequestMessages },
  job: { permission: 'manage_jobs', messages: jobRequestMessages },
  // Like a retention, a confirmation decides which backups a job may prune.
  vmid: { permission: 'manage_jobs', messages: confirmationMessages },
} as const satisfies Record<NamedSubject, SubjectDeclaration>;
