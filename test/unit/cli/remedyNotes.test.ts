import assert from 'node:assert/strict';
import { printRemedies } from '../../../src/cli/operator/common/remedyNotes.ts';
import type { Remedy } from '../../../src/contract/model/alarms/remedy.ts';
import { captureOutput } from '../../support/runCommand.ts';

describe('the remedies that proxbox prints', () => {
  const command = 'systemctl start cron';
  const remedy: Remedy = {
    type: 'command',
    title: 'Fix',
    command,
    advice: 'It deletes data.',
    node: 'pve1',
    verb: null,
    vmids: [],
    options: {},
  };
  const { isTTY } = process.stderr;
  afterEach(() => Object.assign(process.stderr, { isTTY }));

  function print(isTerminal: boolean) {
    Object.assign(process.stderr, { isTTY: isTerminal });
    return captureOutput(async () => printRemedies({}, [{ text: 'cron is stopped', remedies: [remedy] }]));
  }

  it("appear on a terminal's standard error", async () => {
    const { stdout, stderr } = await print(true);
    assert.deepEqual([stdout, stderr.includes(command)], ['', true]);
    assert.match(stderr, /It deletes data/);
  });

  it('are replaced by the next step if none has a command', async () => {
    Object.assign(process.stderr, { isTTY: true });
    const { stderr } = await captureOutput(async () =>
      printRemedies({}, [
        { text: 'cron is stopped', remedies: [remedy], nextStep: 'Start it.' },
        { text: 'Certificate not trusted', nextStep: 'Reconnect it.' },
      ]),
    );
    assert.deepEqual([stderr.includes('Start it.'), stderr.includes('Reconnect it.')], [false, true]);
  });

  it("leave a script's output unchanged", async () => {
    const { stdout, stderr } = await print(false);
    assert.deepEqual([stdout, stderr], ['', '']);
  });
});
