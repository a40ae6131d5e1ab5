import { readFileSync } from 'node:fs';
import { parseConfig, resolveConfig } from '../../src/aggregator/config.ts';
import { openAggregator } from '../../src/aggregator/openAggregator.ts';
import { loopbackHosts } from '../../src/aggregator/serve/access/sameSite.ts';
import { type Clock, systemClock } from '../../src/base/clock.ts';
import { nullLogger } from '../../src/base/logger.ts';

/*
 * An aggregator in a process of its own that looks at tasks more often than the product does, for tests that kill it. Its argument
 * is the file of its configuration, and how many times faster its time goes by since when; it prints its address.
 */

const [file = '', factor = 1, since = 0] = process.argv.slice(2);
const [times, sinceMs] = [Number(factor), Number(since)];
const clock: Clock = {
  now: () => Math.round(sinceMs + (systemClock.now() - sinceMs) * times),
  monotonicMs: () => systemClock.monotonicMs() * times,
  setTimeout: (callback, delayMs) => systemClock.setTimeout(callback, delayMs / times),
};

const config = resolveConfig(parseConfig(JSON.parse(readFileSync(file, 'utf8'))), {});
const { app } = await openAggregator({
  config,
  clock,
  logger: nullLogger,
  random: Math.random,
  allowedHosts: loopbackHosts,
  taskPollIntervalMs: 20 * times,
});
process.stdout.write(`${await app.listen({ host: '127.0.0.1', port: 0 })}\n`);
