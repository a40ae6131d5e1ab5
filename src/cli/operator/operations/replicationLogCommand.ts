import { operationRoutes } from '../../../contract/operate/operationRoutes.ts';
import { exitCodes } from '../../exitCodes.ts';
import { defineCommand, withCluster } from '../common/operatorCommand.ts';
import { operatorMessages as messages } from '../common/operatorMessages.ts';
import { printResult } from '../common/output.ts';
import { resolveGuest } from '../common/targets.ts';

/** Prints the log of the last run of a guest's replication job. */
export const replicationLogCommand = defineCommand<{ readonly target: string }>(
  (command) =>
    withCluster(command)
      .argument('<GUEST>', messages.guestArgument())
      .requiredOption('--target <NODE>', messages.jobTargetOption()),
  async (server, [name = ''], options) => {
    const { cluster, vmid } = await resolveGuest(server, name, options.cluster);
    const log = await server.call(operationRoutes.replicationLog, {
      params: { cluster, vmid, target: options.target },
    });
    printResult(options, log, () => log.lines);
    return exitCodes.ok;
  },
);
