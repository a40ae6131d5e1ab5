import { randomBytes } from 'node:crypto';
import * as z from 'zod';
import { systemClock } from '../base/clock.ts';
import type { Disposable } from '../base/lifecycle.ts';
import type { Logger } from '../base/logger.ts';
import type { HttpClient } from '../client/httpClient.ts';
import { createHttpTransport } from '../client/httpTransport.ts';
import type { AggregatorConfigInput } from '../contract/config/aggregatorConfig.ts';
import { permissions } from '../contract/intent/permissions.ts';
import { type ChildServiceOptions, startChildService } from './childService.ts';
import { childServiceMessages } from './childServiceMessages.ts';
import type { ProxySetting } from './settings/proxySetting.ts';

/** Starts the process of the built-in aggregator. */

/** A user of an embedded aggregator, with an API key that is valid for the lifetime of the process. */
export interface EmbeddedIdentity {
  readonly actor: string;
  readonly apiKey: string;
}

/** A running embedded aggregator: its URL and its temporary API keys. */
export interface EmbeddedAggregator {
  readonly url: string;
  /** The local socket that replaces the URL's port. */
  readonly socketPath?: string;
  /** The first identity is the default. */
  readonly identities: readonly [EmbeddedIdentity, ...EmbeddedIdentity[]];
  /** Demo only: the most recently selected user, across windows and reloads. */
  readonly lastActor?: string;
  /** Demo only: stores the selected user. */
  readonly saveActor?: (actor: string) => void;
  /** Demo only: the simulator's admin endpoint. */
  readonly simulatorAdmin: { readonly url: string; readonly token: string } | null;
  /** Shared process only: ends it if it no longer responds at all. Never rejects. */
  readonly endIfHung?: () => Promise<void>;
  /** Resolves when the process exits, for any reason. */
  readonly exited: Promise<void>;
  dispose(): void;
}

export interface AggregatorHostOptions {
  /** Folder with the bundled `aggregator.js`, `simulator.js` and `demo.js`. */
  readonly programFolder: string;
  /** Defaults to the proxy from the environment. */
  readonly proxy?: ProxySetting;
  readonly logger: Logger;
}

/** Maximum startup time of a child process. */
export const readyTimeoutMs = 45_000;

const aggregatorReadySchema = z.object({ ready: z.literal(true), url: z.url() });

/** Starts an aggregator for this process alone, on a free loopback port with random API keys. */
export async function startEmbeddedAggregator(
  config: AggregatorConfigInput,
  actors: readonly [string, ...string[]],
  options: AggregatorHostOptions & { readonly isDemo?: boolean },
): Promise<EmbeddedAggregator> {
  const [first, ...others] = actors;
  const primary = createIdentity(first);
  const rest = others.map(createIdentity);
  const apiKeys = rest.map(({ actor, apiKey: key }) => ({ key, actor, permissions: [...permissions] }));
  const input = { ...primary, config: { ...config, apiKeys }, isDemo: options.isDemo };
  const child = await startChildService(toServiceOptions(input, options));
  const ready = aggregatorReadySchema.safeParse(child.ready);
  if (!ready.success) {
    child.dispose();
    throw new Error(childServiceMessages.unexpectedOutput({ name: 'aggregator' }));
  }
  return {
    url: ready.data.url,
    identities: [primary, ...rest],
    simulatorAdmin: null,
    exited: child.exited,
    dispose: () => child.dispose(),
  };
}

/**
 * Starts an aggregator that serves all windows that have the key. Dispose the result after joining: the process then
 * ends with its last window.
 */
export function startSharedAggregator(
  config: AggregatorConfigInput,
  actor: string,
  sharing: { readonly address: string; readonly key: string; readonly version: string },
  options: AggregatorHostOptions,
): Promise<Disposable> {
  const input = { ...createIdentity(actor), config, sharing };
  return startChildService({ ...toServiceOptions(input, options), outlivesParent: true });
}

/** Creates the HTTP client for an embedded aggregator. */
export function connectEmbedded(
  { url, socketPath }: EmbeddedAggregator,
  apiKey: () => string,
  logger: Logger,
): HttpClient {
  return createHttpTransport({
    baseUrl: url,
    socketPath,
    apiKey: async () => apiKey(),
    tls: { verify: true, fingerprint: null, caFile: null },
    clock: systemClock,
    logger,
  });
}

function createIdentity(actor: string): EmbeddedIdentity {
  return { actor, apiKey: randomBytes(32).toString('hex') };
}

function toServiceOptions(
  input: EmbeddedIdentity,
  { programFolder, proxy, logger }: AggregatorHostOptions,
): ChildServiceOptions {
  return {
    script: `${programFolder}/aggregator.js`,
    args: ['--embedded'],
    input: { ...input, permissions, proxy },
    logger,
    label: 'aggregator',
    readyTimeoutMs,
    savesMemory: true,
  };
}
