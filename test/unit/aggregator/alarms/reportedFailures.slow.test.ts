import assert from 'node:assert/strict';
import { fieldReports, playFieldReport } from '../../../support/recordings/playFieldReport.ts';
import { itWith } from '../../../support/referenceData.ts';

/** For each report: the messages above `info`, and the kinds of the alarms that remain. */
const expectations: Record<string, [messages: string[], alarms: string[]]> = {
  'all-fenced': [['started quorumLost', 'worsened quorumLost'], ['quorumLost']],
  'booted-without-corosync': [['started quorumLost'], ['quorumLost']],
  'corosync-stopped': [['started partitioned'], ['partitioned']],
  'ha-migration-loops': [['started taskFailing'], ['taskFailing']],
  'live-migration': [[], []],
  'migration-fails': [[], ['migrationFailed']],
  'power-cut': [['started unreachable', 'resolved unreachable'], Array(3).fill('nodeRestarted')],
  'qemu-states': [['started guestHalted', 'worsened guestHalted'], ['guestHalted']],
  'start-fails': [['started guestStopped'], ['guestStopped']],
  'unused-storage': [[], ['storageUnused']],
};

describe('publicly reported failures', () => {
  for (const [name, expected] of Object.entries(expectations))
    itWith(fieldReports)(`${name} raises only its own alarms`, async () => {
      const { sent, alarms } = await playFieldReport(name);
      const messages = sent.flatMap(({ change, incident: { alarm } }) =>
        alarm.severity === 'info' ? [] : `${change} ${alarm.kind}`,
      );
      assert.deepEqual([messages, alarms.map(({ kind }) => kind)], expected);
    });
});
