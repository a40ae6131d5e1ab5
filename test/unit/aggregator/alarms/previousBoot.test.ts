import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { JournalExcerpts } from '../../../../src/aggregator/alarms/evidence/journalExcerpts.ts';
import { FakeClock } from '../../../support/fakeClock.ts';

const recorded: { all: string[]; warnings: string[] } = JSON.parse(
  readFileSync(new URL('../../../support/fixtures/fencedNodeJournal.json', import.meta.url), 'utf8'),
);
const bootMs = 1_799_082_167_000;

/** Reads the recorded journal, with further lines at the end of its boot. */
function readEnd(added: readonly string[] = [], keeps = (_row: string) => true) {
  const all = recorded.all.filter(keeps).toSpliced(-2, 0, ...added.map((line) => `Jan 04 ${line}`));
  const get = async (path: string) => (path.includes('priority') ? recorded.warnings : all);
  return new JournalExcerpts(get, new FakeClock(bootMs + 60_000)).beforeBoot('pve3', bootMs);
}

describe('the end of the previous boot', () => {
  const withoutFence = (row: string) => !row.includes('watchdog-mux');

  it('names a real fence, with the lost link and quorum instead of their consequences', async () => {
    const { cause, excerpt } = await readEnd();
    assert.deepEqual([cause?.code, cause?.hasLostQuorum, excerpt.note], ['watchdog', true, null]);
    const text = excerpt.lines.map((line) => line.text).join('\n');
    assert.match(text, /link: 0 is down.*node lost quorum.*watchdog expired/s);
    assert.doesNotMatch(text, /watchdog closed|pvescheduler/);
  });

  it('does not blame a quorum that had returned', async () => {
    const { cause } = await readEnd([
      '17:02:13 pve3 pmxcfs[372]: [status] notice: node has quorum',
      '17:02:30 pve3 watchdog-mux[157]: client (PID 283) watchdog expired - disable watchdog updates',
    ]);
    assert.deepEqual([cause?.code, cause?.hasLostQuorum], ['watchdog', undefined]);
  });

  it('does not blame a watchdog that the node has survived', async () => {
    const all = recorded.all.toSpliced(-2, 0, 'Jan 04 17:17:01 pve3 CRON[8]: session closed');
    const laterMs = bootMs + 3_600_000;
    const journal = new JournalExcerpts(async () => all, new FakeClock(laterMs));
    const { cause, excerpt } = await journal.beforeBoot('pve3', laterMs);
    assert.deepEqual([cause, excerpt.note?.code], [null, 'endsAbruptly']);
  });

  it('distinguishes a report of the kernel from a log that just ends', async () => {
    const report = ['BUG: unable to handle page fault', '---[ end trace 0000000000000000 ]---'];
    const ends = [
      await readEnd(
        report.map((text) => `17:02:13 pve3 kernel: ${text}`),
        withoutFence,
      ),
      await readEnd(['17:02:13 pve3 kernel: vmbr0: port 1(eno1) entered disabled state'], withoutFence),
    ];
    assert.deepEqual(
      ends.map(({ excerpt }) => excerpt.note?.code),
      ['endsWithKernelReport', 'endsAbruptly'],
    );
  });
});
