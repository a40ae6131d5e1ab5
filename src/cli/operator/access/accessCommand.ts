import { accessRoutes } from '../../../contract/access/accessRoutes.ts';
import { accessNeeds } from '../../../contract/access/clusterAccess.ts';
import { accessLevels, featureNames } from '../../../contract/config/accessLevels.ts';
import { checkTitle, summarizeMissing } from '../../../ui/access/describeCheck.ts';
import { rightsMessages as messages } from '../../../ui/access/rightsMessages.ts';
import { printNotes, UsageError } from '../../commandLine.ts';
import { exitCodes } from '../../exitCodes.ts';
import { rightsLines } from '../common/missingRights.ts';
import { defineCommand, withCluster } from '../common/operatorCommand.ts';
import { printResult } from '../common/output.ts';
import { tableLines } from '../common/table.ts';
import { clusterOfNodes } from '../common/targets.ts';

/** `proxbox access`: lists what works in a cluster, or says how to allow a level, a feature or an operation. */
export const accessCommand = defineCommand(
  (command) =>
    withCluster(command.argument('[NAME]', messages.needArgument({ levels: accessLevels.join(', ') }))),
  async (server, [name], options) => {
    const need = accessNeeds.find((each) => each === name?.replaceAll('-', '_'));
    if (name !== undefined && need === undefined)
      throw new UsageError(
        messages.invalidNeed({ levels: accessLevels.join(', '), features: featureNames.join(', ') }),
      );
    const cluster = await clusterOfNodes(server, [], options.cluster);
    const [{ checks }, me] = await Promise.all([
      server.call(accessRoutes.clusterAccess, { params: { cluster }, query: { for: need } }),
      server.me(),
    ]);
    const rows = checks.map((check) => [check.name, messages[check.state](), summarizeMissing(check)]);
    printResult(options, { cluster, checks }, () =>
      need === undefined
        ? tableLines(messages.headings(), rows)
        : checks.flatMap((check) => [
            `${checkTitle(check)}: ${messages[check.state]()}`,
            ...rightsLines(check, cluster, me),
          ]),
    );
    const states = checks.map(({ state }) => state);
    if (states.includes('unavailable')) {
      if (need !== undefined) return exitCodes.blocked;
      if (!options.json) printNotes(messages.commandsHint({ cluster }));
    }
    return states.includes('unknown') ? exitCodes.unknown : exitCodes.ok;
  },
);
