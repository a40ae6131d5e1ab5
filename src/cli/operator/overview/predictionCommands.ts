import { delay, systemClock } from '../../../base/clock.ts';
import { isUnsupportedRoute, longTimeoutMs } from '../../../client/apiCaller.ts';
import { attentionRoutes } from '../../../contract/alarms/attentionRoutes.ts';
import { queryRoutes } from '../../../contract/fleet/queryRoutes.ts';
import { routes } from '../../../contract/fleet/routes.ts';
import type { NodeStopCheck } from '../../../contract/model/fleetQueries.ts';
import {
  type MaintenanceReadiness,
  maintenanceReadinessSchema,
} from '../../../contract/model/maintenance.ts';
import { type WhatIf, whatIfSchema } from '../../../contract/model/whatIf.ts';
import { toWire } from '../../../contract/wireNames.ts';
import { sidOf } from '../../../ha/prediction/guestIds.ts';
import { failureVerdict, isOnlyNode } from '../../../ui/prediction/failureVerdict.ts';
import { parseDuration, printNotes, UnknownAnswerError } from '../../commandLine.ts';
import { exitCodes } from '../../exitCodes.ts';
import { isTransient } from '../../retryDuringOutage.ts';
import { defineCommand, withCluster } from '../common/operatorCommand.ts';
import { operatorMessages as messages } from '../common/operatorMessages.ts';
import { printResult, showProgress } from '../common/output.ts';
import { printRemedies, showsRemedies } from '../common/remedyNotes.ts';
import { tableLines } from '../common/table.ts';
import { clusterOfNodes } from '../common/targets.ts';

/** The commands that predict the failure, maintenance and shutdown of nodes. */

const waitIntervalMs = 3_000;
const defaultWaitMs = 30 * 60_000;

export const whatIfCommand = defineCommand(
  (command) => withCluster(command).argument('<NODE...>'),
  async (server, nodes, options) => {
    const cluster = await clusterOfNodes(server, nodes, options.cluster);
    const request = { body: { cluster, nodes }, timeoutMs: longTimeoutMs };
    const prediction = await server.call(routes.whatIf, request);
    const { tone, headline, details } = failureVerdict(prediction, prediction.isExact).verdict;
    const unmanaged = prediction.unmanaged.map((guest) => [
      sidOf(guest),
      guest.name,
      'down',
      null,
      isOnlyNode(prediction.quorum) ? null : messages.notManaged(),
    ]);
    const found =
      tone !== 'ok' && (options.json || showsRemedies(options))
        ? await server.call(attentionRoutes.whatIfFixes, request).catch((error: unknown) => {
            if (!isUnsupportedRoute(error))
              printNotes(messages.remediesNotChecked({ reason: server.explain(error) }));
            return null;
          })
        : null;
    printResult(options, Object.assign({}, toWire(whatIfSchema, prediction), found), () => [
      headline,
      ...details,
      ...outcomeLines(prediction, unmanaged),
    ]);
    printRemedies(options, found?.fixes ?? []);
    if (tone === 'fail') return exitCodes.blocked;
    return tone === 'unknown' ? exitCodes.unknown : exitCodes.ok;
  },
);

const verdicts = {
  ready: [exitCodes.ok, messages.ready],
  attention: [exitCodes.ok, messages.readyWithWarnings],
  blocked: [exitCodes.blocked, messages.notReady],
  safe: [exitCodes.ok, messages.safe],
  unsafe: [exitCodes.blocked, messages.unsafe],
  unknown: [exitCodes.unknown, messages.verdictUnknown],
} as const;

export const readinessCommand = defineCommand(
  (command) => withCluster(command).argument('<NODE>'),
  async (server, [node = ''], options) => {
    const cluster = await clusterOfNodes(server, [node], options.cluster);
    const result = await server.call(routes.maintenanceReadiness, {
      body: { cluster, node },
      timeoutMs: longTimeoutMs,
    });
    const [code, headline] = verdicts[result.verdict];
    const remaining = result.remainingGuests.map(({ sid, name, reason }) => [
      sid,
      name,
      'stays',
      null,
      reason,
    ]);
    printResult(options, toWire(maintenanceReadinessSchema, result), () => [
      headline({ node }),
      ...result.reasons,
      ...outcomeLines(result, remaining),
    ]);
    return code;
  },
);

export const okToStopCommand = defineCommand<{
  readonly wait?: true;
  readonly timeout?: number;
  readonly ignoreGuests?: true;
}>(
  (command) =>
    withCluster(command)
      .argument('<NODE>')
      .option('--ignore-guests', messages.ignoreGuestsOption())
      .option('--wait', messages.waitOption())
      .option('--timeout <DURATION>', messages.waitTimeoutOption(), parseDuration),
  async (server, [node = ''], options) => {
    const deadlineMs = systemClock.monotonicMs() + (options.timeout ?? (options.wait ? defaultWaitMs : 0));
    let cluster: string | undefined;
    const check = async (): Promise<NodeStopCheck> => {
      try {
        cluster ??= await clusterOfNodes(server, [node], options.cluster);
        return await server.call(queryRoutes.okToStop, {
          params: { cluster, node },
          query: { ignoreGuests: options.ignoreGuests ? 'true' : undefined },
          timeoutMs: longTimeoutMs,
        });
      } catch (error) {
        if (error instanceof UnknownAnswerError) return { verdict: 'unknown', reasons: [error.message] };
        if (!isTransient(error)) throw error;
        return { verdict: 'unknown', reasons: [server.explain(error)] };
      }
    };
    let result = await check();
    while (result.verdict !== 'safe' && systemClock.monotonicMs() < deadlineMs) {
      showProgress(messages.waiting({ reason: result.reasons.join(' ') }));
      await delay(systemClock, Math.min(waitIntervalMs, deadlineMs - systemClock.monotonicMs()));
      result = await check().finally(() => showProgress(''));
    }
    const [code, headline] = verdicts[result.verdict];
    printResult(options, { cluster: cluster ?? options.cluster ?? null, node, ...result }, () => [
      headline({ node }),
      ...result.reasons,
      ...(options.ignoreGuests ? [messages.guestsIgnored()] : []),
    ]);
    return code;
  },
);

function outcomeLines(
  { resources, frozen, brokenRules, missingInputs }: WhatIf | MaintenanceReadiness,
  otherRows: readonly (string | null)[][],
): string[] {
  const table = tableLines(messages.outcomeColumns(), [
    ...otherRows,
    ...frozen.map(({ sid, name, storage, servedBy }) => [
      sid,
      name,
      'frozen',
      null,
      servedBy === undefined ? messages.storageBlocks() : messages.serverDown({ storage, server: servedBy }),
    ]),
    ...resources.map(({ sid, name, outcome, to, reason }) => [sid, name, outcome, to, reason]),
  ]);
  return [...brokenRules, ...missingInputs, ...(table.length === 0 ? [] : ['', ...table])];
}
