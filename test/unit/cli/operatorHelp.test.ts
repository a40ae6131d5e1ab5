import assert from 'node:assert/strict';
import { closestName } from '../../../src/base/closestName.ts';
import { parseOptions } from '../../../src/cli/commandLine.ts';
import { operatorCommands } from '../../../src/cli/operator/commandTable.ts';
import { examples } from '../../../src/cli/operator/common/examples.ts';
import { guestTableLines, tableLines } from '../../../src/cli/operator/common/table.ts';
import { commandSections, frontPageLines } from '../../../src/cli/operator/help/overviewHelp.ts';
import { expandRunId } from '../../../src/cli/runIds.ts';

describe('the help of proxbox', () => {
  it('has only examples that its commands accept', async () => {
    for (const [name, lines] of Object.entries(examples))
      for (const line of lines) {
        const entry = operatorCommands.get(name) ?? assert.fail(name);
        const command = await entry.load();
        assert.notEqual(parseOptions(command.declare(entry), line.split(' ').filter(Boolean)), null, line);
      }
  });

  it('has a front page with under 20 commands, and lists every command once in its groups', () => {
    const named = frontPageLines().flatMap((line) => /^ {2}\w+ +(.*)/.exec(line)?.[1]?.split(', ') ?? []);
    assert.ok(named.length > 0 && named.length < 20 && named.every((name) => operatorCommands.has(name)));
    const listed = [...commandSections().matchAll(/^ {2}([a-z-]+) {2}/gm)].map(([, name]) => name);
    assert.deepEqual(listed.sort(), [...operatorCommands.keys()].sort());
  });

  it('suggests only a similar name', () => {
    const names = [...operatorCommands.keys()];
    assert.deepEqual(
      ['drian', 'Guests', 'whatif', 'node', 'coffee'].map((text) => closestName(text, names)),
      ['drain', 'guests', 'what-if', 'nodes', null],
    );
  });
});

describe('a table of proxbox', () => {
  const reason = 'It cannot start on any other node, because its disk is on a storage that only pve1 has.';
  const rows = [['a-guest-with-a-long-name', null, reason]];

  it('wraps its texts in a terminal, and keeps names whole', () => {
    const lines = tableLines('NAME,TARGET,REASON', rows, 60);
    assert.ok(lines.every(({ length }) => length <= 60));
    assert.equal(lines.slice(1).join(' ').replace(/ +/g, ' '), `a-guest-with-a-long-name ${reason}`);
  });

  it('has every column and one line per row in a pipe', () => {
    const [, row, ...rest] = tableLines('NAME,TARGET,REASON', [['a', null, 'two\nlines 👩‍💻']], null);
    assert.deepEqual([row?.split(/ {2,}/), rest], [['a', '-', 'two ↵ lines 👩‍💻'], []]);
  });
});

describe('a table of guests', () => {
  const rows = [100, 101].map((vmid) => [
    vmid,
    `guest-${vmid}`,
    'pbs, '.repeat(20),
    'It failed. '.repeat(20),
  ]);
  const format = (width: number | null) =>
    guestTableLines('VMID,NAME,COPIES,PROBLEMS', ['COPIES', 'PROBLEMS'], rows, width);

  it('has one line per guest at 80 columns, and keeps the most important details', () => {
    const lines = format(80);
    assert.ok(lines.every(({ length }) => length <= 80));
    assert.match(lines[1] ?? '', /^100 +guest-100 +It failed/);
    assert.match(lines[2] ?? '', /^101 /);
  });

  it('is complete in a pipe', () => {
    assert.deepEqual(format(null), tableLines('VMID,NAME,COPIES,PROBLEMS', rows, null));
  });
});

describe('a short run ID', () => {
  const ids = ['abcd1', 'abcd2'].map((start) => `${start}000-0000-4000-8000-000000000000`);

  it('is refused if it is ambiguous, unless a run has exactly that ID', async () => {
    await assert.rejects(expandRunId('abcd', async () => ids));
    assert.equal(await expandRunId('abcd', async () => [...ids, 'abcd']), 'abcd');
  });
});
