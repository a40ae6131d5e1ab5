import assert from 'node:assert/strict';
import { testNotification } from '../../src/aggregator/alarms/notifications/testNotification.ts';
import { alarmEvidenceSchema } from '../../src/contract/model/alarms/alarmEvidence.ts';
import { alarmSeverities } from '../../src/contract/model/alarms/alarmSeverity.ts';
import { evidenceLines } from '../../src/domain/alarms/evidence/evidenceText.ts';
import { secret } from '../support/secretCommands.ts';
import { describeOnEngines } from './support/engines.ts';

const [event] = testNotification('ops', 1_000).events;

/** Returns evidence whose commands have these arguments. `rest` is the second line of one message. */
function evidenceWith(args: string, rest: string) {
  const lines = [
    `CRON[1]: (root) CMD (mysqldump ${args})`,
    `sudo[2]: mira : USER=root ; COMMAND=/bin/sh ${args}`,
    rest,
    'kernel: Machine Check Exception',
  ].map((text) => ({ atMs: 5_000, count: 3, text }));
  const error = `command 'zfs ${args}' failed: exit code 1`;
  const subject = {
    label: 'pve1',
    node: 'pve1',
    atMs: 5_000,
    logs: [{ period: 'event', untilMs: 5_000, lines, note: { code: 'flooded', text: 'Too many lines.' } }],
    failures: [{ title: 'Backup', atMs: 5_000, error, lines: [`ERROR: ${error}`] }],
    namedSettings: [],
    changes: [],
  };
  return alarmEvidenceSchema.parse({ readAtMs: 6_000, subjects: [subject], gaps: [] });
}
const old = evidenceWith(`-p${secret}`, `echo ${secret}`);
const filtered = evidenceWith('[redacted]', '[redacted]');

describeOnEngines('evidence that was stored with command lines', (stores) => {
  it('is read without them from the history, and newer evidence is read unchanged', async () => {
    const { alarms } = await stores.fresh();
    await alarms.open(event.incident.alarm, 1_000);
    const [{ row } = assert.fail()] = await alarms.listOpen();
    const period = { sinceMs: undefined, untilMs: undefined, beforeRow: undefined };
    for (const evidence of [old, filtered]) {
      await alarms.saveEvidence(row, { basis: 'a', evidence });
      const [read] = await alarms.page({ ...period, clusters: null, severities: alarmSeverities }, 1);
      assert.deepEqual(read?.evidence?.evidence, filtered);
    }
  });

  it('is read without them from the outbox, and a newer message is read unchanged', async () => {
    const { outbox } = await stores.fresh();
    await outbox.claim('ops', 'a');
    const entries = [old, filtered].map(
      (evidence, seq) =>
        [seq, { seq, messageId: null, event: { ...event, evidence: evidenceLines(evidence) } }] as const,
    );
    await outbox.save('ops', 'a', { incidents: new Map(), outbox: new Map(entries), failure: null });
    assert.deepEqual(
      (await outbox.claim('ops', 'a'))?.outbox.map(({ event }) => event.evidence),
      [evidenceLines(filtered), evidenceLines(filtered)],
    );
  });
});
