import {
  describeFailures,
  type JudgedAnswer,
  loseHardware,
  type SiteResult,
  selectedSeeds,
  wrongVerdicts,
} from '../support/hardwareLoss/loseHardware.ts';
import type { Figure } from './figure.ts';

const checkNames = {
  healthySite: 'healthy sites: with a notification',
  stoppage: 'long stoppages: without a notification',
  report: 'rows of the backups report: wrong',
};

/**
 * Scores What If for data over 500 seeded sites. Each wrong answer is printed, or else those with the verdicts in
 * `PROXBOX_BENCH_VERDICTS`, such as `unknown,excused`.
 */
export async function measureHardwareLoss(): Promise<Figure[]> {
  const printed = process.env.PROXBOX_BENCH_VERDICTS?.split(',');
  const results: SiteResult[] = [];
  for (const seed of selectedSeeds(500)) {
    const result = await loseHardware(seed);
    const failures = describeFailures(result, printed);
    if (failures !== '') console.error(failures);
    results.push(result);
  }
  const all = results.flatMap(({ answers }) => answers);
  const count = (verdict: JudgedAnswer['verdict']): number =>
    all.filter((answer) => answer.verdict === verdict).length;
  const answered = all.filter(({ verdict }) => verdict !== 'refused');
  const total = `${answered.length} answers`;
  return [
    mustBeZero(
      `${results.length} sites: with a wrong answer`,
      results.filter(({ answers }) => answers.some(isWrong)).length,
    ),
    mustBeZero(`${total}: falsely restorable, protected or unaffected`, count('falseOk')),
    mustBeZero(`${total}: falsely lost or unprotected`, count('falseLost')),
    mustBeZero(`${total}: loss understated`, count('understated')),
    { name: `${total}: source older than necessary`, value: count('overstated'), unit: '' },
    { name: `${total}: wrong, but no reply held evidence`, value: count('excused'), unit: '' },
    { name: `${total}: unknown`, value: (100 * count('unknown')) / answered.length, unit: '%', goal: 10 },
    mustBeZero('refused questions', count('refused')),
    ...['pool', 'node', 'machine', 'cluster', 'clusterDown'].map((kind) => {
      const answers = answered.filter(({ question }) => question === kind);
      return mustBeZero(`${answers.length} answers for ${kind}: wrong`, answers.filter(isWrong).length);
    }),
    ...Object.entries(checkNames).map(([kind, name]) => {
      const checks = results.flatMap((result) => result.checks).filter((check) => check.kind === kind);
      return mustBeZero(`${checks.length} ${name}`, checks.filter(({ problem }) => problem !== null).length);
    }),
  ];
}

function isWrong({ verdict }: JudgedAnswer): boolean {
  return verdict !== 'refused' && wrongVerdicts.includes(verdict);
}

function mustBeZero(name: string, value: number): Figure {
  return { name, value, unit: '', goal: 0 };
}
