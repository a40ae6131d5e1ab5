import { plainText } from '../../base/text.ts';
import type { GuestBackupJob, GuestCoverage } from '../../contract/model/storage/backupCoverage.ts';
import type { Fact } from '../../contract/pageElements.ts';
import { backupJobState } from '../../domain/states/backupStates.ts';
import { withLabel } from '../../domain/states/states.ts';
import { nameText } from '../../domain/text/labels.ts';
import { listText } from '../table/tableCells.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { guestPageMessages as messages } from './guestPageMessages.ts';

/**
 * Returns a guest's backup jobs with their last success, and the disks that its backups omit.
 *
 * @param hasNoBackup whether it is certain that no storage has a backup of the guest
 */
export function backupJobFacts(
  { state, reason, jobs, excludedDisks }: GuestCoverage,
  formatAgo: (seconds: number) => string,
  hasNoBackup: boolean,
): Fact[] {
  const label = messages.backupJob();
  const noJob: Fact =
    state === 'noJob'
      ? { label, value: commonMessages.none() }
      : {
          label,
          value: commonMessages.unknown(),
          ...(reason === null ? {} : { hint: plainText(reason, 300) }),
        };
  const excluded = excludedDisks?.map(({ key }) => key) ?? [];
  return [
    ...(jobs.length === 0 ? [noJob] : jobs.map((job) => jobFact(job, formatAgo, hasNoBackup))),
    ...(excluded.length === 0 ? [] : [{ label: messages.excludedDisks(), value: listText(excluded) }]),
  ];
}

function jobFact(job: GuestBackupJob, formatAgo: (seconds: number) => string, hasNoBackup: boolean): Fact {
  const state = backupJobState(
    hasNoBackup && job.state === 'ok' && job.storage !== null ? { ...job, state: 'missing' } : job,
  );
  const value =
    job.lastSuccessMs === null
      ? state.label
      : messages.backupJobResult({ state: state.label, age: formatAgo(job.lastSuccessMs / 1000) });
  return {
    label:
      job.storage === null
        ? messages.backupJob()
        : messages.backupJobWithStorage({ storage: nameText(job.storage) }),
    value,
    state: withLabel(state, value),
    hint: messages.backupJobSchedule({ job: nameText(job.id), schedule: plainText(job.schedule ?? '', 60) }),
  };
}
