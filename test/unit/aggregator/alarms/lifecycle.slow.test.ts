import assert from 'node:assert/strict';
import { checkScenario } from '../../../support/alarmLifecycle/checkScenario.ts';
import { scenarioTable } from '../../../support/alarmLifecycle/scenarioTable.ts';
import { sampleOf } from '../../../support/testRun.ts';

describe('the life of an alarm', () => {
  for (const [kind, scenario] of sampleOf(Object.entries(scenarioTable), 4))
    it(`${kind} starts with its fault, and ends only with it`, async () => {
      const failures = await checkScenario(kind, scenario);
      assert.ok(failures.length === 0, failures.join('\n'));
    });
});
