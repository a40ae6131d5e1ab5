import assert from 'node:assert/strict';
import {
  type LineSubject,
  quoteLines,
  rankLastLines,
  rankLines,
  type TimedLine,
} from '../../../../src/aggregator/alarms/evidence/selectLines.ts';
import { decisiveLines, redactFailure } from '../../../../src/aggregator/alarms/evidence/taskExcerpt.ts';
import { evidenceMessages } from '../../../../src/domain/alarms/evidence/evidenceMessages.ts';

type Entry = readonly [seconds: number, text: string, isWarning?: boolean];

const vm101: LineSubject = { vmid: 101, names: [], programs: [] };

function toLine([seconds, text, isWarning = false]: Entry): TimedLine {
  const [, program = '', pid, message = ''] = /^([^[:]+)(?:\[(\d+)\])?: (.*)$/.exec(text) ?? [];
  return { atMs: seconds * 1000, text, program, pid: pid ? Number(pid) : null, message, isWarning };
}

/** The period is from second 100 to second 400. */
const select = (subject: LineSubject, ...entries: Entry[]): string[] =>
  quoteLines(rankLines(entries.map(toLine), subject, { fromMs: 100_000, untilMs: 400_000 })).map(
    ({ text }) => text,
  );

describe('the lines that evidence quotes', () => {
  it('are those about the subject, and the new ones beside them', () => {
    const lines = ['QEMU[7]: an error that has no pattern', 'systemd[1]: 101.scope: Deactivated.'] as const;
    assert.deepEqual(
      select(vm101, [150, 'sshd[3]: session opened'], [390, lines[0]], [391, lines[1]]),
      lines,
    );
  });

  it('include what systemd logs about a program of the subject', () => {
    const text = 'systemd[1]: pvestatd.service: Main process exited, code=killed';
    assert.deepEqual(select({ vmid: null, names: [], programs: ['pvestatd'] }, [150, text]), [text]);
  });

  it("have the start of the kernel's last report instead of its stack", () => {
    const details = [
      'Oops',
      'CPU',
      'Hardware name',
      'Workqueue',
      'Call Trace',
      'Modules',
      'Tainted',
      'PGD',
      'end trace',
    ];
    const report = ['BUG: NULL pointer dereference', ' ? e1000_clean+0x2a/0x90', ...details];
    const quoted = quoteLines(rankLastLines(report.map((text) => toLine([300, `kernel: ${text}`, true]))));
    assert.equal(quoted[0]?.text, `kernel: ${report[0]}`);
    assert.ok(!quoted.some(({ text }) => text.includes('+0x')));
  });

  it('are never from before or after the period', () => {
    const text = 'pvedaemon[2]: VM 101 qmp command failed';
    assert.deepEqual(select(vm101, [99, text], [401, text]), []);
  });

  it('omit another guest, its process and its neighbors, even in the same second', () => {
    assert.deepEqual(
      select(
        vm101,
        [390, 'kernel: kvm invoked oom-killer', true],
        [390, 'kernel: oom-kill:task_memcg=/qemu.slice/1010.scope,task=kvm,pid=77,uid=0'],
        [390, 'kernel: Out of memory: Killed process 77 (kvm)', true],
        [390, 'systemd[1]: 101.scope: Deactivated.'],
      ),
      ['systemd[1]: 101.scope: Deactivated.'],
    );
  });

  it("omit the start of the kernel's report about another guest, although it is closer to the subject", () => {
    const own = 'systemd[1]: 101.scope: Deactivated.';
    const report = (vmid: number): Entry[] => [
      [390, 'kernel: kvm invoked oom-killer', true],
      [390, 'kernel: Mem-Info:', true],
      [391, `kernel: oom-kill:task_memcg=/qemu.slice/${vmid}.scope,task=kvm,pid=77,uid=0`],
    ];
    assert.deepEqual(select(vm101, [390, own], ...report(102)), [own]);
    assert.ok(select(vm101, [390, own], ...report(101)).includes('kernel: kvm invoked oom-killer'));
  });

  it('omit a QEMU process that cannot be assigned to the guest', () => {
    assert.deepEqual(select(vm101, [390, 'QEMU[7]: kvm: assertion failed', true]), []);
  });

  it('include a recent warning only if the node did not log it before the period', () => {
    const usual = (seconds: number): Entry => [seconds, `smartd[5]: temperature is ${seconds}`, true];
    const reset = 'kernel: ata1: hard resetting link';
    assert.deepEqual(
      select(vm101, usual(50), [150, 'kernel: an early warning', true], usual(380), [385, reset, true]),
      [reset],
    );
  });

  it('include a new line from the same second as a warning', () => {
    const lines = [
      "systemd[1]: a.service: State 'stop' timed out.",
      'systemd[1]: Killing mfsmount.',
    ] as const;
    const usual = (seconds: number): Entry => [seconds, 'sshd[3]: session opened'];
    assert.deepEqual(
      select(vm101, usual(50), [380, 'ntpd[4]: synced'], [390, lines[0], true], usual(390), [390, lines[1]]),
      lines,
    );
  });

  it("omit a guest's successful backup if the alarm is about its bridge", () => {
    const own = 'kernel: vmbr1: port 1(tap101i0) entered disabled state';
    assert.deepEqual(
      select(
        { ...vm101, names: ['vmbr1'], isAboutNames: true },
        [200, 'pvescheduler[9]: INFO: Finished Backup of VM 101 (00:00:04)'],
        [200, 'pvescheduler[9]: INFO: Backup job finished successfully'],
        [300, own],
      ),
      [own],
    );
  });

  it('take a name as the subject only where it is not an ordinary word', () => {
    const own = "pvestatd[4]: storage 'local' is slow";
    assert.deepEqual(
      select(
        { vmid: null, names: ['local'], programs: [] },
        [200, 'postfix[9]: a local delivery'],
        [300, own],
      ),
      [own],
    );
  });

  it('are at most eight, and keep the failure among them', () => {
    const routine = [...'ghijklmnopqr'].map((word): Entry => [300, `pvedaemon[2]: VM 101 ${word}`]);
    const lines = select(vm101, [200, 'pvedaemon[2]: VM 101 failed'], ...routine);
    assert.deepEqual([lines.length, lines[0]], [8, 'pvedaemon[2]: VM 101 failed']);
  });

  it('count similar lines at the end of a boot, and keep the last of them', () => {
    const entries: Entry[] = [
      [10, 'kernel: an old line'],
      [300, 'kernel: eno1: hang 1'],
      [301, 'pvedaemon[2]: VM 101 failed'],
      [302, 'kernel: eno1: hang 2'],
      [303, 'CRON[8]: session closed'],
    ];
    assert.deepEqual(
      quoteLines(rankLastLines(entries.map(toLine))).map(({ text, count }) => [text, count]),
      [
        ['kernel: eno1: hang 2', 2],
        ['CRON[8]: session closed', 1],
      ],
    );
  });
});

describe("the decisive part of a backup job's log", () => {
  const lines = [
    "ERROR: Backup of VM 100 failed - unable to find VM '100'",
    'INFO: Starting Backup of VM 101 (qemu)',
    'ERROR: Backup of VM 101 failed - broken pipe',
    'INFO: Failed at 2026-03-01 02:00:05',
    "ERROR: Backup of VM 102 failed - unable to find VM '102'",
  ];
  const partOf = (vmid: number | null) => decisiveLines({ lines, isTruncated: false }, vmid);

  it('omits the guests that failed before their own part began', () => {
    assert.deepEqual([partOf(101), partOf(null)], [lines.slice(1, 3), []]);
  });

  it('is only the error of such a guest', () => assert.deepEqual(partOf(100), lines.slice(0, 1)));
});

describe("the excerpt of a task's log", () => {
  const excerpt = (...lines: string[]) => decisiveLines({ lines, isTruncated: false }, 101);
  const routine = [...'ghijklmnop'].map((word) => `INFO: step ${word}`);
  const start = 'INFO: Starting Backup of VM 101 (lxc)';
  const verdict = 'ERROR: Backup of VM 101 failed - exit code 2';

  it('has a failure that was logged long before the end, and nothing after the error', () => {
    const cause = 'INFO: tar: ./private: Cannot open: Permission denied';
    assert.deepEqual(excerpt(start, cause, ...routine, verdict, 'INFO: Failed at 2026-03-01 02:00:05'), [
      cause,
      ...routine.slice(-3),
      verdict,
    ]);
  });

  it('has the error that ended the task once, with the lines before it occurred', () => {
    const lines = ['ERROR: the agent is not running', ...routine, 'ERROR: exit code 2'];
    assert.deepEqual(excerpt(start, ...lines, 'INFO: aborting backup job', verdict), [
      lines[0],
      ...routine.slice(-3),
      verdict,
    ]);
  });

  it('folds progress lines, whatever their units', () => {
    const progress = ['1% (512.0 MiB of 32.0 GiB) in 3s', '20% (6.4 GiB of 32.0 GiB) in 1m 3s'];
    const lines = Array.from({ length: 20 }, (_, index) => `INFO: ${progress[index % 2]}`);
    assert.deepEqual(excerpt('the deciding line', ...lines), [
      'the deciding line',
      evidenceMessages.repeated({ text: `INFO: ${progress[1]}`, count: 20 }),
    ]);
  });

  it('has the first and the last error of a migration', () => {
    const lines = excerpt('ERROR: the tunnel collapsed', ...routine, 'ERROR: migration aborted');
    assert.deepEqual([lines[0], lines.at(-1)], ['ERROR: the tunnel collapsed', 'ERROR: migration aborted']);
  });
});

describe('a long line', () => {
  for (const words of [100, 500])
    it(`of ${words} words keeps its start and its end`, () => {
      const text = `VM 101 ${'step '.repeat(words)}the reason`;
      const { error, lines } = redactFailure({ title: '', upid: null, atMs: 0, error: text, lines: [text] });
      for (const quoted of [error, lines[0], select(vm101, [390, `pvedaemon[2]: ${text}`])[0]]) {
        assert.match(quoted ?? '', /VM 101 .*….* the reason$/);
        assert.equal(quoted?.length, 400);
      }
    });
});
