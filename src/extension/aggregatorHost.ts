import { randomBytes } from 'node:crypto';
import * as z from 'zod';
import type { Logger } from '../base/logger.ts';
import type { AggregatorConfigInput } from '../contract/aggregatorConfig.ts';
import { permissions } from '../contract/intent/permissions.ts';
import { startChildService } from './childService.ts';
import type { ProxySetting } from './settings/proxySetting.ts';

/** Somebody who may act on an embedded aggregator, with a key that lives only as long as the child. */
export interface EmbeddedIdentity {
  readonly actor: string;
  readonly apiKey: string;
}

/** Where an embedded aggregator listens and the keys it was given. All live only as long as the child. */
export interface EmbeddedAggregator {
  readonly url: string;
  /** At least one; the first is who acts unless somebody switches. */
  readonly identities: readonly [EmbeddedIdentity, ...EmbeddedIdentity[]];
  /** Present for the demo: who was chosen last, in any window or before a reload. */
  readonly lastActor?: string;
  /** Present for the demo: notes who was chosen. */
  readonly noteActor?: (actor: string) => void;
  /** Present for the demo: how to reach the simulator's admin listener. */
  readonly simulatorAdmin: { readonly url: string; readonly token: string } | null;
  /** Resolves when a child ended, expected or not. */
  readonly ended: Promise<void>;
  dispose(): void;
}

export interface AggregatorHostOptions {
  /** Folder with the bundled `aggregator.js`, `simulator.js` and `demo.js`. */
  readonly programFolder: string;
  /** Left out: that of the environment. */
  readonly proxy?: ProxySetting;
  readonly logger: Logger;
}

/** How long one of our programs may take to start, milliseconds. */
export const readyDeadlineMs = 20_000;

/** An aggregator ends the runs that it began, which may outlive a window; somewhat longer than it allows itself. */
const finishWithinMs = 31 * 60_000;

const aggregatorReadySchema = z.object({ ready: z.literal(true), url: z.url() });

/**
 * Starts the aggregator as a child of the extension host, on loopback with a free port and a random key. Nothing else in
 * the extension knows that an embedded aggregator exists. Once disposed it finishes its runs, unless `finishesRuns` is `false`.
 */
export async function startEmbeddedAggregator(
  config: AggregatorConfigInput,
  actors: readonly [string, ...string[]],
  options: AggregatorHostOptions & { readonly finishesRuns?: boolean },
): Promise<EmbeddedAggregator> {
  const identify = (actor: string): EmbeddedIdentity => ({
    actor,
    apiKey: randomBytes(32).toString('hex'),
  });
  const [first, ...others] = actors;
  const own = identify(first);
  const rest = others.map(identify);
  const child = await startChildService({
    script: `${options.programFolder}/aggregator.js`,
    args: ['--embedded'],
    input: {
      config: {
        ...config,
        apiKeys: rest.map(({ actor, apiKey: key }) => ({ key, actor, permissions: [...permissions] })),
      },
      apiKey: own.apiKey,
      actor: own.actor,
      permissions,
      proxy: options.proxy,
    },
    logger: options.logger,
    label: 'aggregator',
    readyDeadlineMs,
    ...(options.finishesRuns === false ? {} : { politeEndMs: finishWithinMs }),
  });
  const ready = aggregatorReadySchema.safeParse(child.ready);
  if (!ready.success) {
    child.dispose();
    throw new Error('the embedded aggregator said something unexpected when it started');
  }
  return {
    url: ready.data.url,
    identities: [own, ...rest],
    simulatorAdmin: null,
    ended: child.ended,
    dispose: () => child.dispose(),
  };
}
