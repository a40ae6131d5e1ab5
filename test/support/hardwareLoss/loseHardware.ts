import assert from 'node:assert/strict';
import { describeSite } from './describeSite.ts';
import {
  type Answer,
  bestSource,
  judgeAnswer,
  predictionSchema,
  sourceName,
  type Verdict,
} from './judgeAnswer.ts';
import { checkNotifications, checkReport, type MonitoringCheck } from './monitoringChecks.ts';
import { type Loss, lossesOf, type Remains, remainsOf } from './physicalTruth.ts';
import { planSite } from './sitePlan.ts';
import { WatchedSite } from './watchedSite.ts';

/** Asks the product about each loss of a seeded site, and judges its answers. */

/** The answer for one affected or listed guest, or a question that the product refused. */
export interface JudgedAnswer {
  readonly question: Loss['kind'] | 'clusterDown';
  /** `excused` is wrong, but right for all that the replies showed. */
  readonly verdict: Verdict | 'excused' | 'refused';
  /** The question, the truth and the answer. */
  readonly description: string;
}

export interface SiteResult {
  readonly site: readonly string[];
  readonly answers: readonly JudgedAnswer[];
  readonly checks: readonly MonitoringCheck[];
}

/** The verdicts that fail a site. */
export const wrongVerdicts: readonly string[] = ['falseOk', 'falseLost', 'understated', 'refused'];

const minuteMs = 60_000;

/** Returns `PROXBOX_TEST_SEEDS` seeds from `PROXBOX_TEST_SEED` on. The latter alone selects one seed. */
export function selectedSeeds(defaultCount: number): number[] {
  const { PROXBOX_TEST_SEED: first, PROXBOX_TEST_SEEDS: count } = process.env;
  const length = Number(count ?? (first === undefined ? defaultCount : 1));
  return Array.from({ length }, (_, index) => Number(first ?? 1) + index);
}

/** Watches a site for six minutes and asks about every loss. Then destroys the cluster, and asks again. */
export async function loseHardware(seed: number): Promise<SiteResult> {
  const site = new WatchedSite(planSite(seed));
  try {
    await site.start();
    await site.clock.advance(2 * minuteMs);
    site.servers?.disconnect('leaves');
    await site.clock.advance(4 * minuteMs);
    const checks = [...checkNotifications(site), ...(await checkReport(site))];
    const answers: JudgedAnswer[] = [];
    const losses = lossesOf(site);
    for (const loss of losses) answers.push(...(await ask(site, loss, loss.kind)));
    site.destroyCluster();
    await site.clock.advance(2 * minuteMs);
    answers.push(...(await ask(site, losses.at(-1) ?? assert.fail(), 'clusterDown')));
    assert.deepEqual(site.errors, []);
    return { site: describeSite(site.plan), answers, checks };
  } catch (cause) {
    throw new Error(describeSite(site.plan).join('\n'), { cause });
  } finally {
    await site.dispose();
  }
}

/** Describes a site with its failed checks and its answers of some verdicts. Empty if there are none. */
export function describeFailures({ site, answers, checks }: SiteResult, verdicts = wrongVerdicts): string {
  const lines = [
    ...checks.flatMap(({ kind, problem }) => (problem === null ? [] : `${kind}: ${problem}`)),
    ...answers.flatMap(({ verdict, description }) =>
      verdicts.includes(verdict) ? `${verdict}: ${description}` : [],
    ),
  ];
  return lines.length === 0 ? '' : [...site, ...lines.map((line) => `  ! ${line}`)].join('\n');
}

async function ask(
  site: WatchedSite,
  loss: Loss,
  question: JudgedAnswer['question'],
): Promise<JudgedAnswer[]> {
  const { status, body, text } = await site.request(loss.url);
  const asked = `${question} ${loss.hardware} (${loss.url})`;
  if (status !== 200) return [{ question, verdict: 'refused', description: `${asked}: ${status} ${text}` }];
  const { guests, serverTimeMs, isComplete } = predictionSchema.parse(body);
  const lostAtMs = site.destroyedAtMs ?? serverTimeMs;
  return site.plan.guests.flatMap((guest): JudgedAnswer[] => {
    const answer = guests.find(({ vmid }) => vmid === guest.vmid);
    const remains = remainsOf(site, guest, loss.hardware, 'actual');
    let verdict: JudgedAnswer['verdict'] = judgeAnswer(answer, remains, lostAtMs);
    // Guests that a loss does not concern would inflate the share of definite answers.
    if (answer === undefined && verdict === 'right') return [];
    if (answer === undefined && !isComplete) verdict = 'unknown';
    if (wrongVerdicts.includes(verdict)) {
      const apparent = remainsOf(site, guest, loss.hardware, 'apparent');
      if (!wrongVerdicts.includes(judgeAnswer(answer, apparent, lostAtMs))) verdict = 'excused';
    }
    const description = [
      `${asked}, guest ${guest.vmid}`,
      `truth: ${describeRemains(remains, lostAtMs)}`,
      `answer: ${describeAnswer(answer)}`,
    ].join('\n      ');
    return [{ question, verdict, description }];
  });
}

function describeRemains(remains: Remains, nowMs: number): string {
  const lost = `loses ${remains.lostDisks.map(({ key }) => key).join(', ') || 'no disk'}`;
  // An intact guest is judged by its backups.
  const sources = remains.sources.filter(({ isReplica }) => !isReplica || remains.lostDisks.length > 0);
  const best = bestSource({ ...remains, sources }) ?? sources.at(-1);
  if (best === undefined) return `${lost}; no source is left`;
  const salvage = best.needsSalvage ? ', after salvage' : '';
  return `${lost}; ${best.names[0]} has ${best.disks.join(', ')}, ${formatHours(nowMs - best.timeMs)} old${salvage}`;
}

function describeAnswer(answer: Answer): string {
  if (answer === undefined) return 'not listed';
  const parts = [answer.outcome, `from ${sourceName(answer)}`];
  if (answer.lostMs != null) parts.push(`${formatHours(answer.lostMs)} old`);
  for (const { key } of answer.lostDisks ?? []) parts.push(`without ${key}`);
  return [`${parts.join(', ')}.`, ...(answer.notes ?? [])].join(' ');
}

function formatHours(durationMs: number): string {
  return `${(durationMs / 3_600_000).toFixed(1)}h`;
}
