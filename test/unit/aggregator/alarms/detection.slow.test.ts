import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import {
  type DetectionTimes,
  measureDetection,
  roundMs,
} from '../../../support/alarmLifecycle/detectionTimes.ts';
import { scenarioTable } from '../../../support/alarmLifecycle/scenarioTable.ts';
import { sampleOf } from '../../../support/testRun.ts';

/** The times of an aggregator that evaluated every rule in every round. `PROXBOX_TEST_RECORD=1` replaces those of the tests that run. */
const file = new URL('./detectionTimes.json', import.meta.url);
const recorded: Record<string, DetectionTimes> = JSON.parse(readFileSync(file, 'utf8'));

const isRecording = process.env.PROXBOX_TEST_RECORD === '1';
/** A kind without events is found only on request, or by a read that is rarer than once an hour. */
const scenarios = Object.entries(scenarioTable).filter(
  ([kind]) => isRecording || JSON.stringify(recorded[kind]) !== '{}',
);

function lateEvents(times: DetectionTimes, expected: DetectionTimes, toleranceSeconds: number): string[] {
  return Object.entries(expected).flatMap(([event, seconds]) =>
    (times[event] ?? Number.POSITIVE_INFINITY) <= seconds + toleranceSeconds
      ? []
      : `${event}: ${times[event] ?? 'never'} instead of ${seconds}`,
  );
}

/** Retries are timed from the first failure. If that is noticed earlier, the same recovery comes earlier too. */
function withEarlierRecovery(times: DetectionTimes, leadSeconds: number): DetectionTimes {
  const { recovery = Number.POSITIVE_INFINITY } = times;
  return Object.fromEntries(
    Object.entries(times).map(([event, seconds]) => [
      event,
      seconds < recovery ? seconds : seconds - leadSeconds,
    ]),
  );
}

describe('an aggregator that nobody asks', () => {
  for (const [kind, scenario] of sampleOf(scenarios, 7))
    it(`reports ${kind} and its end at most half a round later than recorded`, async () => {
      if (isRecording) {
        recorded[kind] = await measureDetection(kind, scenario);
        writeFileSync(file, `${JSON.stringify(recorded, null, 2)}\n`);
        return;
      }
      const expected = recorded[kind] ?? assert.fail('no times are recorded');
      // A defect in a rule changes no record, so only the periodic evaluation can meet it.
      const toleranceSeconds = kind === 'evaluationFailed' ? 30 : roundMs / 2000;
      const times = await measureDetection(kind, scenario, expected);
      let late = lateEvents(times, expected, toleranceSeconds);
      const leadSeconds = (expected[`raised ${kind}`] ?? 0) - (times[`raised ${kind}`] ?? 0);
      if (late.length > 0 && leadSeconds > 0) {
        const shifted = withEarlierRecovery(expected, leadSeconds);
        late = lateEvents(await measureDetection(kind, scenario, shifted), shifted, toleranceSeconds);
      }
      assert.deepEqual(late, []);
    }).timeout(120_000);
});
