import { readFileSync } from 'node:fs';
import type { Clock } from '../../base/clock.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import { nullLogger } from '../../base/logger.ts';
import { productVersion } from '../../base/productVersion.ts';
import { HttpFailure } from '../../http/httpFailure.ts';
import { pveApi } from '../../pve/api/pveApi.ts';
import { toReadOnlyEndpoint } from '../../pve/pveClient.ts';
import { thresholdsOf } from '../collect/fleetThresholds.ts';
import { type ResolvedCluster, type ResolvedConfig, resolveConfig } from '../config/config.ts';
import {
  type ClientFactory,
  createEndpoint,
  credentialUserIds,
  networkClients,
} from '../config/createReaders.ts';
import { parseConfig } from '../config/parseConfig.ts';
import { openAggregator } from '../openAggregator.ts';
import { pollMemberView } from './memberViews.ts';
import { maxRecordingBytes, type RecordedReply, type Recording } from './recording.ts';
import { ReplyLog } from './replyLog.ts';

export interface RecordOptions {
  readonly config: Pick<ResolvedConfig, 'pollIntervalMs' | 'callDeadlineMs' | 'thresholds'>;
  readonly cluster: ResolvedCluster;
  readonly durationMs: number;
  /** Ends the recording early. */
  readonly signal: AbortSignal;
  readonly clock: Clock;
  readonly clients?: ClientFactory;
  /** The total size of the replies at which the recording ends early. */
  readonly maxBytes?: number;
}

/** Without jitter, a replay sends its requests at the recorded times. */
export const withoutJitter = (): number => 0.5;

/**
 * Watches a cluster with an aggregator of its own, which has no store, channels or listener. The result is **not
 * redacted**.
 */
export async function recordCluster(options: RecordOptions): Promise<Recording> {
  const { cluster, clock, clients = networkClients, maxBytes = maxRecordingBytes } = options;
  const { pollIntervalMs, callDeadlineMs, thresholds } = options.config;
  const onlyMyGuests = cluster.onlyMyGuests === true;
  const startedAt = new Date(clock.now()).toISOString();
  const full = new AbortController();
  const log = new ReplyLog(clock, maxBytes, () => full.abort());
  const endpoints = cluster.endpoints.map((config, index) => {
    const endpoint = createEndpoint(
      config,
      { timeoutMs: callDeadlineMs, readCaFile: readFileSync, clock },
      clients,
    );
    return {
      ...endpoint,
      user: credentialUserIds(config)[0] ?? null,
      reader: log.attach(index, endpoint.reader),
    };
  });
  const aggregator = await openAggregator({
    config: {
      ...resolveConfig(parseConfig({ clusters: [] }), {}),
      clusters: [cluster],
      pollIntervalMs,
      callDeadlineMs,
      thresholds,
    },
    clock,
    logger: nullLogger,
    random: withoutJitter,
    allowedHosts: null,
    clients: {
      ...clients,
      pve({ origin }) {
        const endpoint = endpoints.find(({ url }) => url === origin);
        if (endpoint === undefined) throw new Error(`${origin} is not an endpoint of the recorded cluster`);
        const { reader } = endpoint;
        return toReadOnlyEndpoint({
          endpoint: reader.endpoint,
          get: (path, ...rest) =>
            isJournalPath(path) ? Promise.reject(journalRefusal(reader.endpoint)) : reader.get(path, ...rest),
          dispose: () => reader.dispose(),
        });
      },
    },
  });
  const resources: Disposable[] = [aggregator.collector.watch({ guestConfigs: true })];
  for (const { reader, canLockAccount } of endpoints) {
    // Trying a wrong password at every address could lock the account.
    if (!canLockAccount && !onlyMyGuests) resources.push(pollMemberView(reader, clock));
    resources.push(reader);
  }
  try {
    const hasElapsed = await waitForEnd(clock, options.durationMs, [options.signal, full.signal]);
    const durationMs = hasElapsed ? options.durationMs : Math.min(log.elapsedMs, options.durationMs);
    const replies = log.repliesUntil(durationMs);
    return {
      productVersion,
      proxmoxVersions: proxmoxVersionsOf(replies),
      startedAt,
      durationMs,
      cluster: cluster.name,
      endpoints: endpoints.map(({ host, user }) => ({ host, user })),
      settings: {
        pollIntervalMs,
        callDeadlineMs,
        onlyMyGuests,
        thresholds: { layers: [], ...thresholdsOf(thresholds, cluster.name) },
      },
      alarms: [...new Set(aggregator.alarms.all().map(({ kind }) => kind))].sort(),
      replies,
    };
  } finally {
    for (const resource of resources) resource.dispose();
    await aggregator.dispose();
  }
}

/** Whether a request reads a node's journal, which a recording never has. */
export function isJournalPath(path: string): boolean {
  return /^\/nodes\/[^/]+\/journal(?:\?|$)/.test(path);
}

/** Returns the failure that a token without the privilege for journals would get. */
export function journalRefusal(endpoint: string): HttpFailure {
  return new HttpFailure('forbidden', endpoint, '', { httpStatus: 403 });
}

/** Resolves to whether the whole duration has passed. */
function waitForEnd(clock: Clock, durationMs: number, signals: readonly AbortSignal[]): Promise<boolean> {
  return new Promise((resolve) => {
    const timer = clock.setTimeout(() => resolve(true), durationMs);
    const stop = (): void => {
      timer.dispose();
      resolve(false);
    };
    for (const signal of signals)
      if (signal.aborted) stop();
      else signal.addEventListener('abort', stop);
  });
}

function proxmoxVersionsOf(replies: readonly RecordedReply[]): string[] {
  const versions = replies
    .filter(({ path }) => path === pveApi.version.template)
    .flatMap(({ data }) => pveApi.version.parse(data)?.version ?? []);
  return [...new Set(versions)].sort();
}
