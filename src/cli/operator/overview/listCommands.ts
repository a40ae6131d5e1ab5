import { systemClock } from '../../../base/clock.ts';
import { formatAge, formatBytes, formatPercent } from '../../../base/format.ts';
import { formatDayAndTime } from '../../../base/formatTime.ts';
import { longTimeoutMs } from '../../../client/apiCaller.ts';
import { queryRoutes } from '../../../contract/fleet/queryRoutes.ts';
import { routes } from '../../../contract/fleet/routes.ts';
import { intentRoutes } from '../../../contract/intent/intentRoutes.ts';
import { runListSchema, runSchema } from '../../../contract/intent/run.ts';
import { toWire } from '../../../contract/wireNames.ts';
import { runTitle } from '../../../ui/changes/operationText.ts';
import { formatGuestLabel } from '../../../ui/changes/planText.ts';
import { runState } from '../../../ui/changes/runStates.ts';
import { printNotes } from '../../commandLine.ts';
import { exitCodes } from '../../exitCodes.ts';
import { expandRunId, shortRunId } from '../../runIds.ts';
import { runLines } from '../common/executeRun.ts';
import { defineCommand, withCluster } from '../common/operatorCommand.ts';
import { operatorMessages as messages } from '../common/operatorMessages.ts';
import { printResult, reportGaps, reportUnmonitored } from '../common/output.ts';
import { releasedResult } from '../common/releasedWords.ts';
import { tableLines, terminalWidth } from '../common/table.ts';
import { resolveGuest } from '../common/targets.ts';

/** The commands that list nodes, storages, snapshots and runs. */

const runLimit = 30;
const searchedRuns = 500;

/** Formats a value that may be unknown. */
function known<T>(value: T | null, format: (value: T) => string): string | null {
  return value === null ? null : format(value);
}

export const nodesCommand = defineCommand(withCluster, async ({ call }, _args, options) => {
  const result = await call(queryRoutes.nodeStates, { query: { cluster: options.cluster } });
  printResult(options, result, () =>
    tableLines(
      messages.nodeColumns(),
      result.nodes.map(({ cluster, name, label, cpuRatio, memoryBytes, maxMemoryBytes, ...node }) => [
        cluster,
        name,
        known(cpuRatio, formatPercent),
        memoryBytes === null || !maxMemoryBytes
          ? null
          : messages.usage({
              percent: formatPercent(memoryBytes / maxMemoryBytes),
              size: formatBytes(maxMemoryBytes),
            }),
        node.guestCount,
        known(node.uptimeSeconds, (seconds) => formatAge(seconds * 1000)),
        label,
      ]),
    ),
  );
  if (reportUnmonitored(result.clusters)) return exitCodes.unknown;
  return reportGaps(result.clusters);
});

export const storagesCommand = defineCommand(withCluster, async ({ call }, _args, options) => {
  const result = await call(queryRoutes.storageStates, { query: { cluster: options.cluster } });
  printResult(options, result, () =>
    tableLines(
      messages.storageColumns(),
      result.storages.map(({ cluster, name, node, type, usedRatio, maxBytes, label }) => [
        cluster,
        name,
        node ?? messages.shared(),
        type,
        known(usedRatio, formatPercent),
        known(maxBytes, formatBytes),
        label,
      ]),
    ),
  );
  if (reportUnmonitored(result.clusters)) return exitCodes.unknown;
  // Every node has a storage, so an empty list means that the token cannot see them.
  return reportGaps(result.clusters, result.storages.length === 0 && messages.noStorages());
});

export const snapshotsCommand = defineCommand<{ readonly name?: string }>(
  (command) =>
    withCluster(command)
      .argument('[GUEST]', messages.guestArgument())
      .option('--name <NAME>', messages.snapshotNameOption()),
  async (server, [given], options) => {
    const guest = given === undefined ? undefined : await resolveGuest(server, given, options.cluster);
    const cluster = guest?.cluster ?? options.cluster;
    const { guests } = await server.call(routes.fleetBackups, {
      query: { cluster, vmid: guest?.vmid },
      timeoutMs: longTimeoutMs,
    });
    const { clusters } = await server.call(queryRoutes.summary, { query: { cluster } });
    const snapshots = guests.flatMap(({ cluster, vmid, name: guestName, snapshots: ofGuest }) =>
      (ofGuest ?? [])
        .filter(({ name }) => name === (options.name ?? name))
        .map(({ name, takenAtMs }) => ({ cluster, vmid, guestName, name, takenAtMs })),
    );
    const undecided = guests.filter((candidate) => candidate.snapshots === null).length;
    printResult(options, { snapshots, undecided }, () =>
      tableLines(
        messages.snapshotColumns(),
        snapshots.map(({ cluster, vmid, guestName, name, takenAtMs }) => [
          cluster,
          vmid,
          guestName,
          name,
          known(takenAtMs, (timeMs) => formatAge(systemClock.now() - timeMs)),
        ]),
      ),
    );
    const code = reportGaps(clusters, undecided > 0 && messages.snapshotsUnknown({ count: undecided }));
    if (code === exitCodes.ok && snapshots.length === 0) printNotes(messages.noMatches());
    return code;
  },
);

export const runsCommand = defineCommand(
  (command) => withCluster(command).argument('[RUN]', messages.runArgument()),
  async ({ call }, [given], options) => {
    if (given !== undefined) {
      const uuid = await expandRunId(given, async () => {
        const { runs } = await call(intentRoutes.runs, {
          query: { cluster: options.cluster, limit: searchedRuns },
        });
        return runs.map((run) => run.run_uuid);
      });
      const run = await call(intentRoutes.run, { params: { run_uuid: uuid } });
      printResult(options, toWire(runSchema, run), () => runLines(run));
      return exitCodes.ok;
    }
    const list = await call(intentRoutes.runs, { query: { cluster: options.cluster, limit: runLimit } });
    printResult(options, toWire(runListSchema, list), () =>
      tableLines(
        messages.runListColumns(),
        list.runs.map((run) => [
          terminalWidth() === null ? run.run_uuid : shortRunId(run.run_uuid),
          [
            runTitle(run, formatGuestLabel) ?? messages.applyRun({ count: run.results.length }),
            messages.runOrigin({
              cluster: run.cluster ?? '?',
              user: run.actor ?? '?',
              time: known(run.created_at, (seconds) => formatDayAndTime(seconds * 1000)) ?? '?',
            }),
          ].join(' '),
          terminalWidth() === null ? releasedResult(runState(run)) : runState(run).label,
        ]),
      ),
    );
    if (list.runs.length === 0) printNotes(messages.noMatches());
    return exitCodes.ok;
  },
);
