import { shellLine } from '../../base/shellLine.ts';
import { joinSentences } from '../../base/text.ts';
import type { ReplicationJob } from '../model/storage/replicationJob.ts';
import { defaultReplicationSchedule } from '../model/storage/replicationSchedule.ts';
import { replicationMessages as messages } from './guest/replicationMessages.ts';

/** A command for `root`, which must be shown with its advice. */
export interface RootCommand {
  readonly command: string;
  readonly advice?: string;
}

/**
 * Returns the `pvesr` command that replaces an operation, or `null` if there is none. A command can be run much later
 * and checks nothing, so its advice always names the data that it may destroy.
 *
 * @param jobs the guest's current jobs.
 */
export function replicationCommand(
  operation: string,
  vmid: number,
  { target = 'TARGET', schedule }: { readonly target?: string | undefined; readonly schedule?: string },
  jobs: readonly Pick<ReplicationJob, 'jobId' | 'target' | 'schedule'>[],
): RootCommand | null {
  const chain = (advice: string | null, ...lines: (string | null)[]): RootCommand | null =>
    lines.includes(null) ? null : { command: lines.join(' && '), ...(advice !== null && { advice }) };
  const create = (id: string, event: string | null | undefined) =>
    event == null
      ? shellLine`pvesr create-local-job ${id} ${target}`
      : shellLine`pvesr create-local-job ${id} ${target} --schedule ${event}`;
  const overwrites = messages.commandOverwrites({ target });
  const deletes = messages.commandDeletes({ target });
  const job = jobs.find((each) => each.target === target);
  if (job === undefined) {
    const number = Math.max(-1, ...jobs.map(({ jobId }) => Number(jobId.split('-')[1]) || 0)) + 1;
    return operation === 'replicate' ? chain(overwrites, create(`${vmid}-${number}`, schedule)) : null;
  }
  const id = job.jobId;
  switch (operation) {
    case 'sync_replication':
      return chain(overwrites, shellLine`pvesr schedule-now ${id}`);
    case 'enable_replication':
      return chain(overwrites, shellLine`pvesr enable ${id}`);
    case 'disable_replication':
      return chain(null, shellLine`pvesr disable ${id}`);
    case 'schedule_replication':
      return chain(
        overwrites,
        shellLine`pvesr update ${id} --schedule ${schedule ?? defaultReplicationSchedule}`,
      );
    case 'remove_replication':
      return chain(deletes, shellLine`pvesr delete ${id}`);
    case 'repair_replication':
      // Proxmox removes the job at the next full minute, and refuses a new one until then.
      return chain(
        joinSentences(deletes, messages.commandRecreates()),
        shellLine`pvesr delete ${id} && while pvesr read ${id} >/dev/null 2>&1; do sleep 5; done`,
        create(id, job.schedule),
      );
    default:
      return null;
  }
}
