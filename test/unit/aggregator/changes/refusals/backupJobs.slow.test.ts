import { setBackupJob } from '../../../../support/alarmLifecycle/steps.ts';
import { checkStep } from '../../../../support/refusals/attempts.ts';
import { describeRefusals } from '../../../../support/refusals/describeRefusals.ts';
import { failRead } from '../../../../support/refusals/withholdings.ts';

describeRefusals('adding a guest to a backup job', {
  pruningUnknown: {
    stage: setBackupJob({ id: 'nightly', vmids: [100], retention: 'keep-last=30' }),
    attempt: checkStep({ verb: 'add_to_backup_job', vmid: 101, options: { job: 'nightly' } }),
    code: 'retention_unknown',
    hazards: { 'the preview of the pruning cannot be read': failRead('prunePreview') },
    harmless: {
      'the job keeps everything': [failRead('prunePreview'), setBackupJob({ retention: 'keep-all=1' })],
    },
  },
});
