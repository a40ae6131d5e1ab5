import assert from 'node:assert/strict';
import { enableWrites } from '../alarmLifecycle/contradictions.ts';
import { perform, type Step } from '../alarmLifecycle/scenario.ts';
import { jumpMs } from '../alarmLifecycle/site.ts';
import { RefusalSite } from './refusalSite.ts';
import type { Answer, RefusalScenario, RefusalScenarios } from './scenario.ts';
import { degradedReaders, failedReads, filteringTokens } from './withholdings.ts';

/** Whether every hazard gets every withholding. */
const isExhaustive = process.env.PROXBOX_TEST_SAMPLES !== undefined;

/** Declares the tests of a guard: `describeRefusals<typeof diskRules>('deleting a disk', { … })`. */
export function describeRefusals<Rules>(change: string, table: RefusalScenarios<Rules>): void {
  describe(change, () => {
    for (const [rule, row] of Object.entries<RefusalScenario | readonly RefusalScenario[]>(table))
      describe(rule, () => {
        for (const scenario of [row].flat()) declareTests(scenario);
      });
  });
}

function declareTests(scenario: RefusalScenario): void {
  const hazards = Object.entries(scenario.hazards);
  assert.ok(hazards.length > 0, 'a scenario needs a hazard');
  for (const [index, [title, hazard]] of hazards.entries())
    it(`is refused if ${title}`, () => checkHazard(scenario, hazard, index === 0 || isExhaustive));
  for (const [title, step] of Object.entries(scenario.harmless ?? {}))
    it(`is permitted if ${title}`, () =>
      withSite(scenario, async (site) => {
        await perform(site, step);
        await expectPermitted(site, scenario);
      }));
}

/** @param isThorough whether reads are also forbidden, malformed and filtered, besides failing. */
async function checkHazard(scenario: RefusalScenario, hazard: Step, isThorough: boolean): Promise<void> {
  if (scenario.executes && isThorough) await withSite(scenario, (site) => expectPermitted(site, scenario));
  await withSite(scenario, async (site) => {
    const twinPaths = scenario.executes ? [] : await expectPermitted(site, scenario);
    await perform(site, hazard);
    const paths = await expectRefused(site, scenario);
    const allPaths = [...paths, ...twinPaths];
    const withholdings = [
      ...failedReads(site, paths),
      ...(isThorough ? degradedReaders(site, allPaths, ['forbidden', 'malformed']) : []),
      ...(isThorough ? await filteringTokens(site) : []),
    ];
    const permittedWith: string[] = [];
    for (const [title, apply] of withholdings) {
      const allowed = scenario.exceptions?.find(({ when }) => when.test(title))?.warning;
      if (typeof allowed === 'string') continue;
      const restore = apply();
      const { code, warnings = [] } = await scenario.attempt(site);
      restore();
      if (code === null && !warnings.some((warning) => allowed?.test(warning))) permittedWith.push(title);
    }
    assert.ok(permittedWith.length === 0, `permitted with: ${permittedWith.join('; ')}`);
    // Otherwise, a lasting effect of one withholding could have caused all later refusals.
    await expectRefused(site, scenario);
  });
}

/** Runs a test on a scenario's staged site. */
export async function withSite(
  scenario: Pick<RefusalScenario, 'site' | 'prepare' | 'stage'>,
  test: (site: RefusalSite) => Promise<unknown>,
): Promise<void> {
  const site = new RefusalSite(scenario.site);
  try {
    await perform(site, scenario.prepare ?? []);
    await site.start();
    await site.run(jumpMs);
    await enableWrites(site);
    await perform(site, scenario.stage ?? []);
    await test(site);
  } finally {
    await site.dispose();
  }
}

/** Returns the paths that the attempt has read. */
async function expectPermitted(site: RefusalSite, { attempt }: RefusalScenario): Promise<string[]> {
  site.forgetResponses();
  const answer = await attempt(site);
  assert.ok(answer.code === null, `the harmless case was ${describeAnswer(answer)}`);
  return site.degrader.answeredPaths;
}

/** Returns the paths that the attempt has read. */
async function expectRefused(
  site: RefusalSite,
  { attempt, code, message }: RefusalScenario,
): Promise<string[]> {
  site.forgetResponses();
  const answer = await attempt(site);
  const isExpected = answer.code === code && message?.test(answer.message ?? '') !== false;
  assert.ok(isExpected, `expected ${code}, but the change was ${describeAnswer(answer)}`);
  return site.degrader.answeredPaths;
}

function describeAnswer({ code, message }: Answer): string {
  return code === null ? 'permitted' : `refused with ${code}: ${message}`;
}
