import type { NewBackupJob } from '../../../contract/operate/newBackupJob.ts';
import type { OptionValues } from '../../../contract/operate/optionDeclarations.ts';
import { keepAll } from '../../../contract/operate/retention.ts';
import { newJobChange, previewJobChange, proposalOf } from '../../../ui/operations/jobChanges.ts';
import { printNotes } from '../../commandLine.ts';
import type { ServerConnection } from '../../serverConnection.ts';
import type { CommonOptions } from '../common/operatorCommand.ts';
import type { StepPlan } from '../common/runSteps.ts';
import { planGuestSteps } from './guestCommands.ts';
import { requestJobChange } from './jobRequests.ts';

/** Plans `create-backup-job`, with an estimate of its space. A retention that needs approval is requested instead. */
export async function planNewJob(
  server: ServerConnection,
  selection: Parameters<typeof planGuestSteps>[2],
  flags: OptionValues,
  given: CommonOptions & { readonly autoRetention?: true },
): Promise<StepPlan> {
  const { cluster, guests } = selection;
  const changeOf = (job: OptionValues) => newJobChange(job as NewBackupJob, guests);
  const options = { ...flags };
  if (given.autoRetention && options.retention === undefined) {
    const proposal = proposalOf(
      await previewJobChange(server, cluster, changeOf(flags)),
      given.asRoot === true,
    );
    printNotes(...proposal.notes);
    options.retention = proposal.retention;
  }
  const plan = planGuestSteps(server, 'create_backup_job', selection, options, given);
  const change = changeOf({ ...options, retention: options.retention ?? keepAll });
  const preview = await previewJobChange(server, cluster, change).catch((error: unknown) => {
    // A job without a retention needs no preview, which an older server lacks.
    if (options.retention !== undefined) throw error;
    return null;
  });
  if (preview === null) return plan;
  const estimate = preview.space_notes;
  if (given.dryRun || given.asRoot || !preview.needs_approval) return { ...plan, estimate };
  return { ...plan, confirm: () => requestJobChange(server, cluster, change, preview, given) };
}
