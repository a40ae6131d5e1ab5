import assert from 'node:assert/strict';
import { redactRecording } from '../../../../src/aggregator/recording/redaction/redactRecording.ts';
import { perform } from '../../../support/alarmLifecycle/scenario.ts';
import { scenarioTable } from '../../../support/alarmLifecycle/scenarioTable.ts';
import { wait } from '../../../support/alarmLifecycle/steps.ts';
import { lostByRedaction } from '../../../support/recordings/lostByRedaction.ts';
import { RecordedSite } from '../../../support/recordings/recordedSite.ts';
import { replay } from '../../../support/recordings/replay.ts';
import { withoutNames } from '../../../support/recordings/withoutNames.ts';

/** Whether each fault happens before or during the recording. */
const faults = [
  ['quorumLost', 'during'],
  ['partitioned', 'during'],
  ['nodeLost', 'during'],
  ['unreachable', 'during'],
  ['guestStopped', 'during'],
  ['quorumDeviceLost', 'before'],
  ['ruleViolated', 'before'],
  ['zfsPoolUnhealthy', 'before'],
  ['cephBlocked', 'before'],
  ['replicationFailed', 'before'],
  ['backupFailed', 'before'],
  ['tokenExpiry', 'before'],
] as const;

describe('a redacted recording', function () {
  this.timeout(60_000);

  for (const [kind, time] of faults)
    it(`keeps what the aggregator reads, and raises the same alarms as the original: ${kind}`, async () => {
      const { site: options, prepare = [], fault } = scenarioTable[kind];
      const site = new RecordedSite(options);
      try {
        await perform(site, [prepare, time === 'before' ? fault : []]);
        const original = await site.record([wait(25_000), time === 'during' ? fault : [], wait(125_000)]);
        assert.ok(original.alarms.includes(kind), original.alarms.join());
        assert.deepEqual(lostByRedaction(original.replies), [], 'extend allowedFields.ts or knownWords.ts');

        const redacted = redactRecording(original, []);
        assert.doesNotMatch(JSON.stringify(redacted), /\bsim/i);
        const result = await replay(redacted);
        assert.deepEqual(result.missingPaths, []);
        assert.deepEqual(new Set(result.alarms.map((alarm) => alarm.kind)), new Set(original.alarms));
        assert.deepEqual(withoutNames(result), withoutNames(await replay(original)));
      } finally {
        await site.dispose();
      }
    });
});
