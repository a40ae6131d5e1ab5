import assert from 'node:assert/strict';
import { effectMessages } from '../../../src/aggregator/changes/checks/findings/findingMessages.ts';
import { runOperatorCommandLine } from '../../../src/cli/operator/operatorCommands.ts';
import { operations } from '../../../src/contract/operate/operations.ts';
import { previewMessages } from '../../../src/ui/preview/previewMessages.ts';
import { countDialogLines, dialogLines, maxDialogLines } from '../../../src/ui/preview/previewText.ts';
import { countWords } from '../../support/countWords.ts';
import { type FlowHarness, openFlows } from '../../support/flows/flowHarness.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { putBackup, putGuest } from '../../support/putGuest.ts';
import { inTerminal, runCommand } from '../../support/runCommand.ts';
import { enableWrites, type IntentService, people, startIntentService } from '../intentHarness.ts';
import { worldOf } from './proxmoxCallCases.ts';

const guest = (vmid: number): string => `guest:main.lab/${vmid}`;
const batch = Array.from({ length: 20 }, (_, index) => 600 + index);

describe('the confirmations of the flows', () => {
  let service: IntentService;
  let flows: FlowHarness;
  before(async () => {
    service = await startIntentService();
    await enableWrites(service);
    await service.request('mira', 'PATCH', '/intent/settings', {
      intent_apply_authorization_self_approve_allowed: true,
    });
    const world = worldOf(service, 'lab');
    for (const vmid of batch) putGuest(world, { vmid, node: 'pve1', name: `worker-${vmid}` });
    putBackup(world, 600);
    flows = await openFlows(service, 'aggregator');
    await flows.until(() => flows.context.model.guest(guest(619))?.status === 'running');
  });
  after(async () => {
    flows.dispose();
    await service.stop();
  });

  const reviewOf = async (command: string, argument: unknown) =>
    (await flows.run(command, argument, null))[0]?.review ?? assert.fail('no preview');

  it('shut down 20 guests with one dialog of at most twelve lines, which names each guest', async () => {
    const review = await reviewOf('guest.shutdown', batch.map(guest));
    assert.ok(countDialogLines(review) <= maxDialogLines, dialogLines(review).join('\n'));
    assert.deepEqual(
      [review.preview.headline?.tone, review.preview.facts, review.name],
      ['warning', [], undefined],
    );
    for (const vmid of batch) assert.ok(review.subtitle?.includes(`worker-${vmid}`));
  });

  it('count only the guests that HA manages as HA guests of a node', async () => {
    const { preview } = await reviewOf('node.reboot', 'node:main.lab/pve1');
    const textOf = (format: typeof effectMessages.guestsGoDown) =>
      [preview.headline, ...preview.facts].find((fact) => fact?.label === format.finding({ names: '' }).label)
        ?.value ?? '';
    assert.match(textOf(effectMessages.guestsGoDown), /\b(?:1[7-9]|2\d)\b/);
    assert.doesNotMatch(textOf(effectMessages.haGuestsGoDown), /worker|\b\d\d more/);
  });

  it('print a preview on a terminal, and the released sentences into a pipe', async () => {
    const { isTTY: isInputTerminal } = process.stdin;
    const { isTTY } = process.stderr;
    const environment = { PROXBOX_URL: service.urls[0] ?? '', PROXBOX_API_KEY: people.mira };
    const notesOn = async (isTerminal: boolean) => {
      process.stderr.isTTY = isTerminal;
      return (await runCommand(['shutdown', '601'], environment, runOperatorCommandLine)).stderr;
    };
    try {
      process.stdin.isTTY = false;
      const texts = [await notesOn(true), await notesOn(false)];
      const headline = effectMessages.shutsDown.finding().value;
      assert.deepEqual(
        texts.map((text) => text.includes(headline)),
        [true, false],
      );
      assert.deepEqual(
        texts.map((text) => text.includes(operations.shutdown.warning ?? '')),
        [false, true],
      );
    } finally {
      process.stdin.isTTY = isInputTerminal;
      process.stderr.isTTY = isTTY;
    }
  });

  it('name the guests of a dry run, which has no title', async () => {
    const environment = { PROXBOX_URL: service.urls[0] ?? '', PROXBOX_API_KEY: people.mira };
    const { stdout } = await inTerminal(() =>
      runCommand(['shutdown', '601', '602', '--dry-run'], environment, runOperatorCommandLine),
    );
    for (const name of ['worker-601', 'worker-602']) assert.ok(stdout.includes(name), stdout);
  });

  for (const [command, argument, name] of [
    ['guest.delete', guest(600), 'worker-600'],
    ['guest.rollBack', { id: guest(103), snapshot: 'before-upgrade' }, 'db-01'],
  ] as const)
    it(`confirm ${command} on a page that leads with the loss, by the guest's name`, async () => {
      const review = await reviewOf(command, argument);
      assert.deepEqual([review.preview.headline?.tone, review.isOnPage, review.name], ['loss', true, name]);
      assert.ok(countWords(dialogLines(review)) <= 40, dialogLines(review).join('\n'));
    });

  it('show the risks of a reboot on its one page, whose button accepts them', async () => {
    await service.admin('/nodes/pve3/power', { on: false });
    await flows.until(() => flows.context.model.node('node:main.lab/pve3')?.online === false);
    const prompts = await flows.run('node.reboot', 'node:main.lab/pve1', null);
    const { preview, button, name } = prompts[0]?.review ?? assert.fail('no preview');
    assert.deepEqual([prompts.length, name, preview.headline?.tone], [1, 'pve1', 'warning']);
    assert.match(button, messagePattern(previewMessages.acceptRisks));
  });
});
