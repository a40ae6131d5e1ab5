import { randomUUID } from 'node:crypto';
import { systemClock } from '../../base/clock.ts';
import { formatTime } from '../../base/formatTime.ts';
import { plainText } from '../../base/text.ts';
import { rollingRoutes } from '../../contract/rolling/rollingRoutes.ts';
import type { RollingUpdate } from '../../contract/rolling/rollingUpdate.ts';
import { CommandError, print, UsageError, warn } from '../commandLine.ts';
import { openTerminalPrompter, printInfo } from '../init/prompter.ts';
import { ServerConnection, ServerUnreachableError } from '../serverConnection.ts';
import { followRun } from './followRun.ts';
import { createRollingApi, type RollingApi } from './rollingApi.ts';
import {
  allowedShutdowns,
  parseRollingArguments,
  type RollingArguments,
  toPreviewRequest,
  toStepRequest,
} from './rollingArguments.ts';
import { rollingCliMessages as messages } from './rollingCliMessages.ts';
import { detailLines, previewLines, stateLine, statusLines } from './rollingLines.ts';

/** The `rolling-update` command, a client of a running aggregator. */

const exitCodes = { ok: 0, blocked: 3, incomplete: 4 } as const;

/** Runs `aggregator rolling-update …` and returns the exit code. */
export async function runRollingUpdateCommand(args: readonly string[]): Promise<number> {
  const options = parseRollingArguments(args);
  if (options === null) return exitCodes.ok;
  const connection = new ServerConnection(options);
  try {
    return await runAction(createRollingApi(connection), options);
  } finally {
    connection.dispose();
  }
}

async function runAction(api: RollingApi, options: RollingArguments): Promise<number> {
  const { action, cluster } = options;
  if (action === 'preview' || action === 'start') return previewAndStart(api, options);
  if (action === 'list') {
    const reply = await api(rollingRoutes.list, cluster === undefined ? {} : { query: { cluster } });
    const lines = reply.rolling_updates.map((run) => `${plainText(run.run_uuid)}  ${stateLine(run)}`);
    output(options, reply, lines.length === 0 ? [messages.noRuns()] : lines);
    return exitCodes.ok;
  }
  const body = action === 'confirm' || action === 'skip' ? toStepRequest(options) : undefined;
  const route = rollingRoutes[action === 'show' || action === 'follow' ? 'get' : action];
  const run = await api(route, { runUuid: await findRun(api, options), body });
  if (action === 'follow') return exitCodeOf(await follow(api, options, run));
  // Follow a canceled run to its end. Only then is it known which changes were not reverted.
  if (action === 'cancel' && options.detach !== true) await follow(api, options, run);
  else output(options, run, [...(action === 'show' ? detailLines(run) : []), ...formatStatus(options, run)]);
  return exitCodes.ok;
}

async function previewAndStart(api: RollingApi, options: RollingArguments): Promise<number> {
  const request = toPreviewRequest(options);
  const allowed = allowedShutdowns(options);
  const preview = await api(rollingRoutes.preview, { body: request });
  output(options, preview, previewLines(preview));
  if (!preview.can_start) return exitCodes.blocked;
  if (options.action === 'preview') return exitCodes.ok;
  const vmids = preview.shutdown_vmids;
  if (vmids.some((vmid) => !allowed.includes(vmid)))
    throw new CommandError(messages.consentRequired({ count: vmids.length, vmids: vmids.join() }));
  if (options.yes !== true) await confirmStart(request.cluster);
  const runUuid = randomUUID();
  const body = {
    run_uuid: runUuid,
    cluster: request.cluster,
    preview_id: preview.preview_id,
    allow_shutdown: vmids,
  };
  const run = await api(rollingRoutes.start, { body }).catch((error: unknown) => {
    throw error instanceof ServerUnreachableError
      ? new CommandError(messages.startResultUnknown({ reason: error.message, run: runUuid }))
      : error;
  });
  output(options, run, ['', messages.started({ run: runUuid })]);
  return options.detach === true ? exitCodes.ok : exitCodeOf(await follow(api, options, run));
}

async function confirmStart(cluster: string): Promise<void> {
  if (!process.stdin.isTTY) throw new CommandError(messages.yesRequired());
  const prompter = openTerminalPrompter();
  try {
    // The prompter rejects if the user presses Ctrl+C.
    const answer = await prompter.ask(messages.confirmPrompt({ cluster })).catch(() => null);
    if (answer !== cluster) throw new CommandError(messages.confirmationMismatch());
  } finally {
    prompter.close();
  }
}

/** Returns the given run, or else the cluster's latest one. A cluster has at most one run that has not ended. */
async function findRun(api: RollingApi, { run, cluster }: RollingArguments): Promise<string> {
  if (run !== undefined && cluster === undefined) return run;
  if (run !== undefined || cluster === undefined) throw new UsageError(messages.runRequired());
  const [latest] = (await api(rollingRoutes.list, { query: { cluster, limit: '1' } })).rolling_updates;
  if (latest === undefined) throw new CommandError(messages.noRunOnCluster({ cluster }));
  return latest.run_uuid;
}

function follow(api: RollingApi, options: RollingArguments, first: RollingUpdate): Promise<RollingUpdate> {
  if (first.ended_at === null && process.stderr.isTTY) printInfo(messages.following());
  return followRun(first, {
    read: () => api(rollingRoutes.get, { runUuid: first.run_uuid }),
    statusLines: (run) => formatStatus(options, run),
    onChange: (lines, run) =>
      output(
        options,
        run,
        lines.map((line) => `${formatTime(systemClock.now())}  ${line}`),
      ),
    onOutage: warn,
    clock: systemClock,
  });
}

function formatStatus({ url, keyFile, caFile }: RollingArguments, run: RollingUpdate): string[] {
  const quote = (word: string): string =>
    /^[\w./:@=-]+$/.test(word) ? word : `'${plainText(word).replaceAll("'", "'\\''")}'`;
  const server = Object.entries({ '--url': url, '--key-file': keyFile, '--ca-file': caFile }).flatMap(
    ([name, value]) => (value === undefined ? [] : [name, value]),
  );
  return statusLines(run, (action) =>
    ['proxbox-aggregator', 'rolling-update', action, run.run_uuid, ...server].map(quote).join(' '),
  );
}

function exitCodeOf({ state, leftovers }: RollingUpdate): number {
  return state === 'succeeded' && leftovers.length === 0 ? exitCodes.ok : exitCodes.incomplete;
}

/** Prints the lines, or the reply as one line of JSON. */
function output({ json }: RollingArguments, reply: object, lines: readonly string[]): void {
  print(json === true ? JSON.stringify(reply) : lines.join('\n'));
}
