import { randomBytes } from 'node:crypto';
import * as z from 'zod';
import type { Logger } from '../base/logger.ts';
import type { AggregatorConfigInput } from '../contract/config/aggregatorConfig.ts';
import { permissions } from '../contract/intent/permissions.ts';
import { startChildService } from './childService.ts';
import { childServiceMessages } from './childServiceMessages.ts';
import type { ProxySetting } from './settings/proxySetting.ts';

/** Starts the built-in aggregator as a child process of the extension host. */

/** A user of an embedded aggregator, with an API key that is valid for the lifetime of the process. */
export interface EmbeddedIdentity {
  readonly actor: string;
  readonly apiKey: string;
}

/** A running embedded aggregator: its URL and its temporary API keys. */
export interface EmbeddedAggregator {
  readonly url: string;
  /** The first identity is the default. */
  readonly identities: readonly [EmbeddedIdentity, ...EmbeddedIdentity[]];
  /** Demo only: the most recently selected user, across windows and reloads. */
  readonly lastActor?: string;
  /** Demo only: stores the selected user. */
  readonly saveActor?: (actor: string) => void;
  /** Demo only: the simulator's admin endpoint. */
  readonly simulatorAdmin: { readonly url: string; readonly token: string } | null;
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

/** How long the aggregator may take to finish its runs before it is killed. Slightly longer than its own limit. */
const shutdownTimeoutMs = 31 * 60_000;

const aggregatorReadySchema = z.object({ ready: z.literal(true), url: z.url() });

/**
 * Starts the aggregator on a free loopback port with random API keys. After it is disposed, the aggregator finishes
 * its runs before it exits, unless `shouldFinishRuns` is `false`.
 */
export async function startEmbeddedAggregator(
  config: AggregatorConfigInput,
  actors: readonly [string, ...string[]],
  options: AggregatorHostOptions & { readonly shouldFinishRuns?: boolean; readonly isDemo?: boolean },
): Promise<EmbeddedAggregator> {
  const createIdentity = (actor: string): EmbeddedIdentity => ({
    actor,
    apiKey: randomBytes(32).toString('hex'),
  });
  const [first, ...others] = actors;
  const primary = createIdentity(first);
  const rest = others.map(createIdentity);
  const child = await startChildService({
    script: `${options.programFolder}/aggregator.js`,
    args: ['--embedded'],
    input: {
      config: {
        ...config,
        apiKeys: rest.map(({ actor, apiKey: key }) => ({ key, actor, permissions: [...permissions] })),
      },
      apiKey: primary.apiKey,
      actor: primary.actor,
      permissions,
      proxy: options.proxy,
      isDemo: options.isDemo,
    },
    logger: options.logger,
    label: 'aggregator',
    readyTimeoutMs,
    ...(options.shouldFinishRuns === false
      ? {}
      : { shutdownGraceMs: shutdownTimeoutMs, outlivesParent: true }),
  });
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
