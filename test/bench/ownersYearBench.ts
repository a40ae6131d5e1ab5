import { groupBy } from '../../src/base/groupBy.ts';
import { selectedSeeds } from '../support/hardwareLoss/loseHardware.ts';
import { liveYear, type YearResult } from '../support/ownersYear/liveYear.ts';
import { type FaultKind, faultKinds, keptRules, type Topic } from '../support/ownersYear/story.ts';
import type { Figure } from './figure.ts';

/**
 * Scores 200 seeded years, and lists the faults of each. It prints the story of a year that breaks a kept rule, or else
 * has a fault in `PROXBOX_BENCH_VERDICTS`. A single seed prints its whole story.
 */
export async function measureOwnersYear(): Promise<Figure[]> {
  const seeds = selectedSeeds(200);
  const printed: readonly string[] = process.env.PROXBOX_BENCH_VERDICTS?.split(',') ?? keptRules;
  const years: YearResult[] = [];
  for (const seed of seeds) {
    const year = await liveYear(seed);
    const { story } = year;
    console.error(`seed ${seed}: ${story.faults.join(', ') || 'no fault'}`);
    if (seeds.length === 1) console.error(story.print());
    else if (story.faults.some((kind) => printed.includes(kind))) console.error(`${story.print(printed)}\n`);
    years.push(year);
  }
  const linesOf = (topic: Topic): string[] => years.flatMap(({ story }) => story.textsOf(topic));
  const perYear = (name: string, total: number): Figure => ({
    name: `${name} per year`,
    value: total / years.length,
    unit: '',
  });
  const yearsWith = (name: string, matches: (kind: FaultKind) => boolean): Figure => ({
    name,
    value: years.filter(({ story }) => story.faults.some(matches)).length,
    unit: 'years',
    goal: 0,
  });
  for (const topic of ['futileRemedy', 'uninterpreted', 'notOffered'] as const)
    for (const [text, lines] of groupBy(linesOf(topic), (line) => line))
      console.error(`${topic}, ${lines.length} times: ${text}`);
  return [
    yearsWith(`${years.length} years: with any fault`, () => true),
    ...Object.entries(faultKinds).map(([kind, name]) => yearsWith(name, (found) => found === kind)),
    perYear('refusals', linesOf('refusal').length),
    perYear('root shells', linesOf('rootShell').length),
    perYear(
      'messages',
      years.reduce((sum, { messageCount }) => sum + messageCount, 0),
    ),
    perYear('remedies that the test could not interpret', linesOf('uninterpreted').length),
    perYear("deletions of a deleted guest's backups", linesOf('freed').length),
    {
      name: 'deleted guests with backups when the owner tidied up',
      value: linesOf('freeable').length,
      unit: '',
    },
    {
      name: 'of those, with all backups freed without a further choice',
      value: linesOf('freeable').length - linesOf('notFreed').length,
      unit: '',
    },
    {
      name: "of those, with all unprotected backups offered as a deleted guest's",
      value: linesOf('freeable').length - linesOf('notOffered').length - linesOf('offeredWithDoubt').length,
      unit: '',
    },
    {
      name: 'of those, with all unprotected backups offered, some with a doubt',
      value: linesOf('freeable').length - linesOf('notOffered').length,
      unit: '',
    },
  ];
}
