import { longTimeoutMs } from '../../../client/apiCaller.ts';
import { routes } from '../../../contract/fleet/routes.ts';
import { planJobRun } from '../../../ui/backups/planJobRun.ts';
import { withAcceptRisk } from '../../acceptRisk.ts';
import { CommandError } from '../../commandLine.ts';
import { defineCommand, withRunOptions } from '../common/operatorCommand.ts';
import { operatorMessages as messages } from '../common/operatorMessages.ts';
import { runSteps } from '../common/runSteps.ts';
import { readGuests, selectOne } from '../common/targets.ts';
import { planGuestSteps } from '../operations/guestCommands.ts';

const refusals = {
  noStorage: messages.jobWithoutStorage,
  empty: messages.jobEmpty,
  disabled: messages.jobDisabled,
  tooLarge: messages.jobTooLarge,
  incomplete: messages.jobIncomplete,
};

/** Backs up the guests of a job, as its Run Now button does. */
export const runBackupJobCommand = defineCommand(
  (command) => withRunOptions(withAcceptRisk(command)).argument('<JOB>', messages.jobArgument()),
  async (server, [name = ''], given) => {
    const backups = await server.call(routes.fleetBackups, {
      query: { cluster: given.cluster },
      timeoutMs: longTimeoutMs,
    });
    const { cluster, job } = selectOne(
      name,
      backups.clusters.flatMap(({ cluster, jobs }) =>
        (jobs ?? [])
          .filter(({ id, comment }) => id === name || comment === name)
          .map((job) => ({ cluster, job })),
      ),
      backups.clusters.map(({ cluster, jobs, unknown }) => ({
        cluster,
        error: jobs === null ? unknown.join(' ') : null,
      })),
      (match) => `${match.cluster}: ${match.job.id}`,
    );
    const { vmids, options, obstacle } = planJobRun(
      job,
      backups.guests.filter((guest) => guest.cluster === cluster),
    );
    const refusal = obstacle ?? (job.storage === null ? 'noStorage' : null);
    if (refusal !== null) throw new CommandError(refusals[refusal]({ name }));
    const guests = (await readGuests(server, '', cluster)).guests.filter(({ vmid }) => vmids.includes(vmid));
    if (guests.length < vmids.length) throw new CommandError(refusals.incomplete({ name }));
    return runSteps(server, planGuestSteps(server, 'backup', { cluster, guests }, options, given), given);
  },
);
