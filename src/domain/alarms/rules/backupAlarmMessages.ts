import { defineMessages } from '../../../base/messageCatalog.ts';

/** Texts of backup job alarms. Lowercase entries follow a subject: "Backup job daily missed a scheduled run". */
export const backupAlarmMessages = defineMessages('backupAlarm', {
  job: 'Backup job {job}',
  missed: 'missed a scheduled run',
  missedRun: 'The run scheduled for {time} did not start (schedule: "{schedule}").',
  lastRun: 'The job last ran at {time}.',
  noRun: 'There is no record that this job has ever run.',
  missedNextStep:
    'Run "systemctl status pvescheduler" on the nodes that host these guests, then run the job now.',

  overrun: 'takes longer than its interval',
  overrunNextStep:
    'Proxmox will start the next run when this one ends. Check the task log, or schedule the job less often.',
  missing: 'has missing backups',
  missingExplanation:
    'The backups succeeded, but {storage} no longer contains any backups of {count:this guest|these guests}.',
  missingNextStep: 'Back up these guests now, and find out what removed their backups.',

  corrupt: 'is damaged',
  unusable: 'cannot be used for a restore',
  withoutUsableBackup: '{count} {count:guest|guests} without a usable backup',
  stalled: 'stalled',
  stalledExplanation:
    'The backup started at {time} and is still running. No other backup can run on this node until it ends.',
  frozenImpact: '{guest} frozen',
  frozenExplanation:
    'The backup froze {guest} to take a snapshot, and has not resumed it for at least five minutes. Proxmox may still list it as running.',
  frozenNextStep:
    'Check the task log and stop the task. The guest can stay frozen after the task has ended. If it does, restart it.',
  stalledNextStep: 'Check the task log. If the backup is not making progress, stop the task.',

  backups: 'Backups',
  tooOld: 'older than {hours}h',
  tooOldExplanation:
    '{count} {count:guest has|guests have} not had a successful backup in more than {hours} hours.',
  tooOldNextStep: 'Back up these guests now, and check their backup schedules.',

  jobLost: '{count} {count:guest is|guests are} no longer in a backup job',
  jobLostExplanation:
    'An enabled backup job included {count:this guest|these guests} before. A guest leaves a job when the job is edited, disabled or deleted, or when the guest moves to a pool or node that the job does not cover.',
  jobLostNextStep:
    'Add {count:the guest|the guests} to a backup job. If this is intentional, silence the alarm.',
  uncovered: '{count} {count:guest is|guests are} not in a backup job',
  uncoveredExplanation:
    'No enabled backup job includes {count:this guest|these guests}. This may be intentional.',
  uncoveredNextStep: 'If these guests need backups, add them to a backup job.',
});
