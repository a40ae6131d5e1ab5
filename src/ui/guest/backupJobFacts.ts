import { plainText } from '../../base/text.ts';
import type { GuestBackupJob, GuestCoverage } from '../../contract/model/storage/backupCoverage.ts';
import type { Fact } from '../../contract/pages/pageElements.ts';
import type { StateView } from '../../contract/stateView.ts';
import { backupHealthState, copyState, placeLabel } from '../../domain/backups/backupHealth.ts';
import { restoreTestState } from '../../domain/backups/restoreTestState.ts';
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

/** Returns a guest's overall result, its synced or last known copies, and its last test, as on the Backups page. */
export function backupResultFacts(coverage: GuestCoverage, formatAgo: (seconds: number) => string): Fact[] {
  const { health, copies = [], lastTest } = coverage;
  if (health === undefined) return [];
  const toFact = (label: string, state: StateView, atMs: number | null): Fact => {
    const value = atMs === null ? state.label : `${state.label} · ${formatAgo(atMs / 1000)}`;
    return { label, value, state: withLabel(state, value) };
  };
  return [
    toFact(messages.backupResult(), backupHealthState(coverage), null),
    ...copies
      .filter(({ storage, staleReason }) => storage === null || staleReason !== null)
      .map((copy) =>
        toFact(messages.backupCopy({ place: placeLabel(copy) }), copyState(copy), copy.newestMs),
      ),
    ...(lastTest === undefined
      ? []
      : [toFact(messages.lastTestRestore(), restoreTestState(lastTest), lastTest.endedAtMs)]),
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
