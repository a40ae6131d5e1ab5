import { AssertionError } from 'node:assert';
import { sampleOf } from '../testRun.ts';
import { findContradictions } from './contradictions.ts';
import { type Check, lessInformationChecks, restart } from './lessInformation.ts';
import type { Scenario, Step } from './scenario.ts';
import { Trial } from './trial.ts';

const seed = Number(process.env.PROXBOX_TEST_SEED ?? 1);
/** A change is observed for this much longer than the product took to detect the fault. */
const marginMs = 40_000;

/** Runs all checks of a scenario, and returns one line for each that has failed. */
export async function checkScenario(kind: string, scenario: Scenario): Promise<string[]> {
  const run = new ScenarioRun(kind, scenario);
  try {
    await run.checkAll();
  } finally {
    await run.endTrial();
  }
  return run.failures;
}

/** Consecutive checks share a trial, because staging takes most of the time. A failed check ends its trial. */
class ScenarioRun {
  readonly failures: string[] = [];
  readonly #kind: string;
  readonly #scenario: Scenario;
  #trial: Trial | null = null;
  #observationMs = marginMs;

  constructor(kind: string, scenario: Scenario) {
    this.#kind = kind;
    this.#scenario = scenario;
  }

  async checkAll(): Promise<void> {
    const { harmless, move, worse, recovery, removal } = this.#scenario;
    const { site, detectionMs } = await this.#stage();
    this.#observationMs += detectionMs;
    await this.#check(['the fault', (trial) => this.#compareAnswers('the fault', trial)]);
    for (const check of sampleOf(lessInformationChecks(this.#scenario, site, `${seed} ${this.#kind}`), 3))
      await this.#check(check);
    await this.#check(['a restart', (trial) => restart(trial).then(() => trial.expectRaised())]);
    if (typeof move !== 'string')
      await this.#checkStep('a rename or move', move, (trial) =>
        trial.expectOpen(this.#observationMs).then(() => trial.expectRaised()),
      );
    await this.#checkStep('the recovery', recovery, (trial) => trial.expectEnd());
    await this.#attempt('the harmless case', () => this.#stage(harmless));
    if (typeof worse !== 'string') {
      for (const [title, step] of Object.entries(worse))
        await this.#checkStep(title, step, (trial) =>
          trial.expectNoAllClear(this.#observationMs).then(() => this.#compareAnswers(title, trial)),
        );
      await this.endTrial();
    }
    if (typeof removal !== 'string')
      await this.#checkStep('the removal', removal, (trial) => trial.expectEnd());
  }

  async endTrial(): Promise<void> {
    const site = this.#trial?.site;
    this.#trial = null;
    if (site === undefined) return;
    for (const path of site.degrader.uncovered) this.failures.push(`no reader covers ${path}`);
    if (site.errors.length > 0 && !this.#scenario.logsErrors)
      this.failures.push(`logged ${JSON.stringify(site.errors[0])}`);
    await site.dispose();
  }

  async #stage(harmless?: Step): Promise<Trial> {
    await this.endTrial();
    const trial = new Trial(this.#kind, this.#scenario);
    this.#trial = trial;
    await trial.start();
    if (harmless !== undefined) {
      await trial.apply(harmless);
      await trial.expectQuiet(this.#observationMs);
    }
    await trial.raise();
    return trial;
  }

  async #compareAnswers(title: string, { site }: Trial): Promise<void> {
    for (const line of await findContradictions(site)) this.failures.push(`${title}: ${line}`);
  }

  #checkStep(title: string, step: Step, expect: Check[1]): Promise<void> {
    return this.#check([title, (trial) => trial.apply(step).then(() => expect(trial))]);
  }

  #check([title, run]: Check): Promise<void> {
    return this.#attempt(title, async () =>
      run(this.#trial?.isExpiring === false ? this.#trial : await this.#stage()),
    );
  }

  async #attempt(title: string, run: () => Promise<unknown>): Promise<void> {
    try {
      await run();
    } catch (error) {
      if (!(error instanceof AssertionError)) throw error;
      this.failures.push(`${title}: ${error.message}`);
      await this.endTrial();
    }
  }
}
