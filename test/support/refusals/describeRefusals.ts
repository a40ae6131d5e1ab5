import assert from 'node:assert/strict';
import { guardMessages } from '../../../src/aggregator/changes/checks/guards/guardMessages.ts';
import { enableWrites } from '../alarmLifecycle/contradictions.ts';
import { perform, type Step } from '../alarmLifecycle/scenario.ts';
import { jumpMs } from '../alarmLifecycle/site.ts';
import { messagePattern } from '../messagePattern.ts';
import { sampleOf } from '../testRun.ts';
import { RefusalSite } from './refusalSite.ts';
import type { Answer, RefusalScenario, RefusalScenarios } from './scenario.ts';
import { degradedReaders, failedReads, filteringTokens, omittedFields } from './withholdings.ts';

/** Whether each field of each response is also omitted in turn, which doubles the duration. */
const omitsFields = process.env.PROXBOX_TEST_SAMPLES !== undefined;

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
    it(`is refused if ${title}`, () => checkHazard(scenario, hazard, index === 0));
  for (const [title, step] of Object.entries(scenario.harmless ?? {}))
    it(`is permitted if ${title}`, () =>
      withSite(scenario, async (site) => {
        await perform(site, step);
        await expectPermitted(site, scenario);
      }));
}

async function checkHazard(scenario: RefusalScenario, hazard: Step, isFirst: boolean): Promise<void> {
  if (scenario.executes && isFirst) await withSite(scenario, (site) => expectPermitted(site, scenario));
  await withSite(scenario, async (site) => {
    const twinPaths = scenario.executes ? [] : await expectPermitted(site, scenario);
    await perform(site, hazard);
    const paths = await expectRefused(site, scenario);
    const allPaths = [...paths, ...twinPaths];
    const withholdings = [
      ...failedReads(site, paths),
      ...degradedReaders(site, allPaths, ['forbidden', 'malformed']),
      ...(isFirst && omitsFields ? omittedFields(site, allPaths) : []),
      ...(await filteringTokens(site)),
    ];
    const permittedWith: string[] = [];
    for (const [title, apply] of sampleOf(withholdings, 5)) {
      const restore = apply();
      const fault = await findFault(site, scenario, /^token without| forbidden$/.test(title));
      restore();
      if (fault !== null) permittedWith.push(`${title} (${fault})`);
    }
    assert.ok(permittedWith.length === 0, `permitted with: ${permittedWith.join('; ')}`);
    // Otherwise, a lasting effect of one withholding could have caused all later refusals.
    await expectRefused(site, scenario).catch(async () => {
      // The last poll may have run during a withholding.
      await site.run(2 * jumpMs);
      await expectRefused(site, scenario);
    });
  });
}

/** Only a missing privilege may turn a refusal into a warning, which names it. `risks.slow.test.ts` checks its acceptance. */
async function findFault(
  site: RefusalSite,
  { attempt }: RefusalScenario,
  lacksPrivilege: boolean,
): Promise<string | null> {
  const answer = await attempt(site);
  if (answer.code !== null) return null;
  if (!lacksPrivilege) return 'unread';
  return namesPrivilege(answer) ? null : 'no warning';
}

const namesPrivilege = ({ warnings = [] }: Answer): boolean =>
  warnings.some((text) => messagePattern(guardMessages.checkNeeds).test(text));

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
  // The setup's token can make every check.
  if (site.permissions === null) assert.ok(!namesPrivilege(answer), answer.warnings?.join(' '));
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
