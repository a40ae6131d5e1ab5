import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { type Degradation, reducedTokens } from '../degradedResponses/degrader.ts';
import type { Scenario } from './scenario.ts';
import { pollIntervalMs, type Site } from './site.ts';
import type { Trial } from './trial.ts';

/** The checks that give the aggregator less information about a fault that persists. */

export type Check = readonly [title: string, run: (trial: Trial) => Promise<void>];

/** How many degradations a scenario tries of each piece of evidence, and of the other responses. It tries half as many tokens. */
const sampleSize = Number(process.env.PROXBOX_TEST_SAMPLES ?? 2);
/** A response that is not requested within this time is requested by a restart. */
const maxReadWaitMs = 2 * 60_000;

/** Returns the checks for a site whose fault has been raised, so that its responses are known. */
export function lessInformationChecks({ evidence }: Scenario, site: Site, seed: string): Check[] {
  const readers = typeof evidence === 'string' ? [] : evidence;
  // Each item has a rank of its own, so that a new request or field does not change the other samples.
  const sample = <T>(items: T[], count = sampleSize): T[] =>
    items
      .map((item) => ({ item, rank: hash('sha1', seed + JSON.stringify(item)) }))
      .sort((a, b) => a.rank.localeCompare(b.rank))
      .slice(0, count)
      .map(({ item }) => item);
  const all = site.degrader.degradations();
  const isEvidence = ({ reader }: Degradation): boolean => readers.some((name) => name === reader);
  const tokens = reducedTokens(['/vms/101', '/vms/103', `/nodes/${site.nodes.at(-1)}`, '/storage/pbs']);
  return [
    ...readers
      .flatMap((name) => sample(all.filter(({ reader }) => reader === name)))
      .map((degradation) => degrade(degradation, waitForRead)),
    ...sample(all.filter((degradation) => !isEvidence(degradation))).map((degradation) =>
      degrade(degradation),
    ),
    ...sample([...tokens], sampleSize / 2).map(
      ([title, permissions]): Check => [
        `a token ${title}`,
        (trial) =>
          expectNoImprovement(trial, async () => {
            await trial.apply(() => trial.site.setPermissions(permissions));
            await trial.expectOpen(4 * pollIntervalMs);
            return () => trial.site.setPermissions(null);
          }),
      ],
    ),
    ...readers.map((reader) => degrade({ reader, mode: 'failed' }, restartAndRead, 'a restart with ')),
  ];
}

function degrade(degradation: Degradation, read?: (trial: Trial) => Promise<void>, prefix = ''): Check {
  return [
    prefix + Object.values(degradation).join(' '),
    (trial) =>
      expectNoImprovement(trial, async () => {
        const { degrader } = trial.site;
        degrader.current = degradation;
        degrader.hits = 0;
        await trial.site.refresh();
        await read?.(trial);
        return () => {
          degrader.current = null;
        };
      }),
  ];
}

/** @param withhold withholds information, and returns the function that provides it again. */
async function expectNoImprovement(trial: Trial, withhold: () => Promise<() => void>): Promise<void> {
  const before = await trial.favorableVerdicts();
  const restore = await withhold();
  await trial.expectOpen(pollIntervalMs);
  const improved = (await trial.favorableVerdicts()).filter((verdict) => !before.includes(verdict));
  assert.ok(improved.length === 0, improved.join(', '));
  await trial.apply(restore);
  await trial.expectRaised();
}

async function wasRead(trial: Trial): Promise<boolean> {
  const { degrader } = trial.site;
  for (let waitedMs = 0; degrader.hits === 0 && waitedMs < maxReadWaitMs; waitedMs += pollIntervalMs)
    await trial.expectOpen(pollIntervalMs);
  return degrader.hits > 0;
}

async function waitForRead(trial: Trial): Promise<void> {
  if (!(await wasRead(trial))) await restartAndRead(trial);
}

async function restartAndRead(trial: Trial): Promise<void> {
  await restart(trial);
  if (await wasRead(trial)) return;
  // A backup is read again only if its saved inspection is lost.
  await trial.site.store.db.updateTable('guest_backups').set({ inspection_json: null }).execute();
  await restart(trial);
  assert.ok(await wasRead(trial), 'the evidence was never requested');
}

/** Restarts the aggregator, and waits until it may end the incidents that it has found in the store. */
export async function restart(trial: Trial): Promise<void> {
  await trial.site.start();
  await trial.expectOpen(4 * pollIntervalMs);
}
