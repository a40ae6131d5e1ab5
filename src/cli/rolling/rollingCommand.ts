import { randomUUID } from 'node:crypto';
import { systemClock } from '../../base/clock.ts';
import { formatTime } from '../../base/formatTime.ts';
import { shellWord } from '../../base/shellLine.ts';
import { plainText } from '../../base/text.ts';
import { risksIn } from '../../contract/operate/risks.ts';
import { rollingRoutes } from '../../contract/rolling/rollingRoutes.ts';
import type { RollingUpdate } from '../../contract/rolling/rollingUpdate.ts';
import { nameText } from '../../domain/text/labels.ts';
import { rollingTitle } from '../../domain/text/rollingLabels.ts';
import { withPreview } from '../../ui/changes/applyConfirmation.ts';
import { toPreview } from '../../ui/preview/toPreview.ts';
import { reportOpenRisks } from '../acceptRisk.ts';
import { CommandError, printJson, printLines, printNotes, UsageError } from '../commandLine.ts';
import { confirm } from '../confirm.ts';
import { exitCodes } from '../exitCodes.ts';
import { printInfo } from '../init/prompter.ts';
import { isTransient } from '../retryDuringOutage.ts';
import { expandRunId } from '../runIds.ts';
import { type ServerConnection, withServer } from '../serverConnection.ts';
import { withExecutorLease } from './executorLease.ts';
import { type FollowOptions, followRun } from './followRun.ts';
import {
  allowedShutdowns,
  parseRollingArguments,
  type RollingArguments,
  requireShutdownConsent,
  toPreviewRequest,
  toStepRequest,
} from './rollingArguments.ts';
import { rollingCliMessages as messages } from './rollingCliMessages.ts';
import { detailLines, previewLines, stateLine, statusLines } from './rollingLines.ts';
import { runStepCommand } from './runStepCommand.ts';
import { createStepAutomation } from './stepAutomation.ts';

/** The `rolling-update` command, a client of a running aggregator. */

/** Runs `rolling-update …` and returns the exit code. */
export async function runRollingUpdateCommand(
  args: readonly string[],
  program = 'proxbox-aggregator',
): Promise<number> {
  const options = parseRollingArguments(program, args);
  if (options === null) return exitCodes.ok;
  return withServer(options, (server) => runAction(server, options));
}

async function runAction(server: ServerConnection, options: RollingArguments): Promise<number> {
  const { action, cluster } = options;
  if (action === 'preview' || action === 'start') return previewAndStart(server, options);
  if (action === 'list') {
    const reply = await server.call(rollingRoutes.list, { query: { cluster } });
    const lines = reply.rolling_updates.map((run) => `${plainText(run.run_uuid)}  ${stateLine(run)}`);
    output(options, reply, lines.length === 0 ? [messages.noRuns()] : lines);
    return exitCodes.ok;
  }
  if (options.exec !== undefined)
    return runUnattended(server, options, options.exec, await findRun(server, options));
  const run = await control(server, options, action);
  if (action === 'follow') return exitCodeOf(await follow(server, options, run));
  // Follow a canceled run to its end. Only then is it known which changes were not reverted.
  if (action === 'cancel' && options.detach !== true) await follow(server, options, run);
  else output(options, run, [...(action === 'show' ? detailLines(run) : []), ...formatStatus(options, run)]);
  return exitCodes.ok;
}

async function control(
  server: ServerConnection,
  options: RollingArguments,
  action: Exclude<RollingArguments['action'], 'preview' | 'start' | 'list'>,
): Promise<RollingUpdate> {
  if (action === 'confirm' || action === 'skip') {
    const step = toStepRequest(options);
    return server.rolling.completeStep(await findRun(server, options), action, step);
  }
  const uuid = await findRun(server, options);
  return action === 'show' || action === 'follow'
    ? server.rolling.get(uuid)
    : server.rolling.control(uuid, action);
}

async function previewAndStart(server: ServerConnection, options: RollingArguments): Promise<number> {
  const request = toPreviewRequest(options);
  const allowed = allowedShutdowns(options);
  const preview = await server.rolling.preview(request);
  output(options, preview, previewLines(preview));
  if (!preview.can_start) return exitCodes.blocked;
  if (options.action === 'preview') return exitCodes.ok;
  const vmids = preview.shutdown_vmids;
  requireShutdownConsent(vmids, allowed);
  if (reportOpenRisks(preview.ranked_findings ?? [], options.acceptRisk)) return exitCodes.blocked;
  const { cluster } = request;
  const question = {
    kind: 'typed',
    title: '',
    prompt: messages.confirmPrompt({ cluster }),
    expected: cluster,
    mismatchMessage: messages.confirmationMismatch(),
  } as const;
  const title = rollingTitle(preview.mode, nameText(preview.cluster));
  const found = preview.ranked_findings && toPreview(preview.ranked_findings, { vmids: [] });
  await confirm(found ? withPreview(question, { title, preview: found, button: title }) : question, options);
  const runUuid = randomUUID();
  const body = {
    run_uuid: runUuid,
    cluster: request.cluster,
    preview_id: preview.preview_id,
    allow_shutdown: vmids,
    accept_risks: risksIn(preview.ranked_findings),
  };
  const run = await server.rolling.start(body).catch((error: unknown) => {
    throw isTransient(error)
      ? new CommandError(messages.startResultUnknown({ reason: server.explain(error), run: runUuid }))
      : error;
  });
  output(options, run, ['', messages.started({ run: runUuid })]);
  if (options.exec !== undefined) return runUnattended(server, options, options.exec, runUuid);
  return options.detach === true ? exitCodes.ok : exitCodeOf(await follow(server, options, run));
}

/** Returns the given run, or else the cluster's latest one. A cluster has at most one run that has not ended. */
async function findRun(server: ServerConnection, { run, cluster }: RollingArguments): Promise<string> {
  if (run !== undefined && cluster === undefined)
    return expandRunId(run, async () => {
      const reply = await server.call(rollingRoutes.list, { query: { limit: '100' } });
      return reply.rolling_updates.map((update) => update.run_uuid);
    });
  if (run !== undefined || cluster === undefined) throw new UsageError(messages.runRequired());
  const [latest] = (await server.call(rollingRoutes.list, { query: { cluster, limit: '1' } }))
    .rolling_updates;
  if (latest === undefined) throw new CommandError(messages.noRunOnCluster({ cluster }));
  return latest.run_uuid;
}

/** Follows a run and performs its manual steps. The lease comes first, so that a rejected process resumes nothing. */
async function runUnattended(
  server: ServerConnection,
  options: RollingArguments,
  command: string,
  uuid: string,
): Promise<number> {
  const { rolling, retry } = server;
  // Without a retry, so that a wrong URL or run ID fails immediately.
  if (options.action !== 'start') await rolling.get(uuid);
  return withExecutorLease(server, uuid, systemClock, async (claimStep) => {
    const first = await (options.action === 'resume'
      ? rolling.control(uuid, 'resume')
      : retry(() => rolling.get(uuid)));
    const attend = createStepAutomation({
      rolling,
      retry,
      claimStep,
      runCommand: (variables) => runStepCommand(command, variables, options.execTimeout),
      report: printNotes,
      clock: systemClock,
    });
    return exitCodeOf(await follow(server, options, first, attend));
  });
}

function follow(
  server: ServerConnection,
  options: RollingArguments,
  first: RollingUpdate,
  attend?: FollowOptions['attend'],
): Promise<RollingUpdate> {
  if (first.ended_at === null && process.stderr.isTTY && attend === undefined)
    printInfo(messages.following());
  const { retry } = server;
  return followRun(first, {
    read: () => retry(() => server.rolling.get(first.run_uuid)),
    attend,
    statusLines: (run) => formatStatus(options, run),
    onChange: (lines, run) =>
      output(
        options,
        run,
        lines.map((line) => `${formatTime(systemClock.now())}  ${line}`),
      ),
    clock: systemClock,
  });
}

function formatStatus(
  { program, server: name, url, keyFile, caFile, fingerprint, exec }: RollingArguments,
  run: RollingUpdate,
): string[] {
  const server = Object.entries({
    '--server': name,
    '--url': url,
    '--key-file': keyFile,
    '--ca-file': caFile,
    '--fingerprint': fingerprint,
  }).flatMap(([option, value]) => (value === undefined ? [] : [option, value]));
  return statusLines(run, (action) =>
    [
      program,
      'rolling-update',
      action,
      run.run_uuid,
      ...server,
      ...(action === 'resume' && exec !== undefined ? ['--exec', exec] : []),
    ]
      .map(shellWord)
      .join(' '),
  );
}

function exitCodeOf({ state, leftovers }: RollingUpdate): number {
  return state === 'succeeded' && leftovers.length === 0 ? exitCodes.ok : exitCodes.incomplete;
}

/** Prints the lines, or the reply as one line of JSON. */
function output({ json }: RollingArguments, reply: object, lines: readonly string[]): void {
  if (json === true) printJson(reply);
  else printLines(lines);
}
