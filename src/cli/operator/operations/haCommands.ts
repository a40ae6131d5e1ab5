import type { Command } from 'commander';
import { longTimeoutMs } from '../../../client/apiCaller.ts';
import { routes } from '../../../contract/fleet/routes.ts';
import { accepting } from '../../../contract/operate/risks.ts';
import { formatGuestLabel } from '../../../ui/changes/planText.ts';
import { haCommandMessages } from '../../../ui/flows/operations/haCommandMessages.ts';
import { recoverySteps } from '../../../ui/operations/recovery.ts';
import { withAcceptRisk } from '../../acceptRisk.ts';
import { CommandError } from '../../commandLine.ts';
import { confirm } from '../../confirm.ts';
import { executeRun } from '../common/executeRun.ts';
import { defineCommand, withCluster, withYes } from '../common/operatorCommand.ts';
import { operatorMessages as messages } from '../common/operatorMessages.ts';
import { resolveGuests } from './guestCommands.ts';

const withGuests = (command: Command): Command =>
  withAcceptRisk(withYes(withCluster(command))).argument('<GUEST...>', messages.guestArgument());

/** Clears the HA error state of guests. */
export const recoverHaCommand = defineCommand(withGuests, async (server, names, given) => {
  const { cluster, guests } = await resolveGuests(server, names, given.cluster);
  const readSteps = async () => {
    const { resources } = await server.call(routes.fleet, { timeoutMs: longTimeoutMs });
    return guests.flatMap((guest) => {
      const resource = resources.find((each) => each.cluster === cluster && each.vmid === guest.vmid);
      if (resource?.state === 'error') return recoverySteps(resource, guest);
      throw new CommandError(messages.notInHaError({ guest: formatGuestLabel(guest) }));
    });
  };
  await readSteps();
  const title = haCommandMessages.recoverQuestion({ guests: guests.map(formatGuestLabel).join(', ') });
  await confirm({ kind: 'modal', title, detail: messages.recoverHaEffect(), button: '' }, given);
  // The steps would shut down a guest that another user has recovered during the prompt.
  const steps = (await readSteps()).map((step) => accepting(step, given.acceptRisk));
  return executeRun(server, given, (runUuid) => server.operate(cluster, { runUuid, steps }));
});
