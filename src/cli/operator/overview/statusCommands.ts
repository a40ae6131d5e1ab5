import { systemClock } from '../../../base/clock.ts';
import { queryRoutes } from '../../../contract/fleet/queryRoutes.ts';
import { identityRoutes } from '../../../contract/intent/identity.ts';
import { isListedAlarm } from '../../../domain/alarms/alarmProminence.ts';
import { printNotes } from '../../commandLine.ts';
import { exitCodes } from '../../exitCodes.ts';
import { describeUnwatched } from '../../status/statusLines.ts';
import { writeStyled } from '../../terminalPreview.ts';
import { alarmGaps, alarmLines, readCurrentAlarms, readForPerson } from '../alarms/alarmCommands.ts';
import { alarmListLines } from '../alarms/terminalAlarms.ts';
import { defineCommand, withCluster } from '../common/operatorCommand.ts';
import { operatorMessages as messages } from '../common/operatorMessages.ts';
import { printResult, printsForPerson, reportGaps } from '../common/output.ts';
import { clusterLines, summaryGaps, terminalClusterLines } from './fleetCommands.ts';

/** The commands that say how the fleet is, and who the user is. */

export const statusCommand = defineCommand(withCluster, async (server, _args, options) => {
  const alarms = await readCurrentAlarms(server, options.cluster);
  const { clusters, unwatchedClusters } = await server.call(queryRoutes.summary, {
    query: { cluster: options.cluster },
  });
  const listed = alarms.filter(isListedAlarm);
  if (printsForPerson(options)) {
    const shown = (await readForPerson(server, options.cluster, alarms)).filter(isListedAlarm);
    writeStyled(process.stdout, (style) => [
      ...terminalClusterLines(clusters, style),
      ...(shown.length === 0 ? [] : ['', ...alarmListLines(shown, systemClock.now(), style)]),
    ]);
  } else
    printResult(options, { clusters, unwatchedClusters, alarms }, () => [
      ...clusterLines(clusters),
      ...(listed.length === 0 ? [] : ['', ...alarmLines(listed)]),
    ]);
  printNotes(...describeUnwatched(unwatchedClusters));
  return reportGaps(clusters, ...summaryGaps(clusters), ...alarmGaps(alarms));
});

export const whoamiCommand = defineCommand(
  (command) => command,
  async ({ call, origin }, _args, options) => {
    const me = await call(identityRoutes.me);
    printResult(options, { server: origin, ...me }, () => [
      messages.signedIn({ server: origin, actor: me.actor ?? me.label ?? '?' }),
      ...(me.grants ?? [me]).map(({ permissions, clusters }) =>
        messages.permissionsOn({
          clusters: clusters?.join(', ') ?? messages.allClusters(),
          permissions: permissions.join(', '),
        }),
      ),
    ]);
    return exitCodes.ok;
  },
);
