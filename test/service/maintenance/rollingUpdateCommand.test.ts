import assert from 'node:assert/strict';
import { waitUntil } from '../../../scripts/lib/processes.ts';
import { rollingCliMessages as messages } from '../../../src/cli/rolling/rollingCliMessages.ts';
import { rollingPreviewSchema } from '../../../src/contract/rolling/rollingPreview.ts';
import { rollingUpdateSchema } from '../../../src/contract/rolling/rollingUpdate.ts';
import { rollingLabelMessages } from '../../../src/domain/text/rollingLabelMessages.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { parseResponse } from '../../support/parseResponse.ts';
import { runCommand } from '../../support/runCommand.ts';
import { serviceKey } from '../harness.ts';
import { startTwoClusters, type TwoClusterService } from '../recovery/twoClusterHarness.ts';

describe('proxbox-aggregator rolling-update', () => {
  let service: TwoClusterService;
  before(async () => {
    service = await startTwoClusters({ rateLimitPerMinute: 100_000, pollIntervalMs: 500 });
  });
  after(() => service.stop());

  const cli = (line: string) =>
    runCommand(['rolling-update', ...line.split(' '), '--url', service.url], { PROXBOX_API_KEY: serviceKey });
  const show = async () =>
    parseResponse(rollingUpdateSchema, JSON.parse((await cli('show --cluster ours --json')).stdout));

  it('rejects invalid arguments and unknown objects with exit code 2', async () => {
    for (const line of [
      'reboot',
      'preview',
      'preview --cluster nowhere',
      'preview --cluster ours --node ghost',
      'preview some-run --cluster ours',
      'start --cluster ours --allow-shutdown all',
      'cancel --cluster ours --node ours-n01',
      'confirm some-run',
      'show',
      'show some-run',
      'pause --cluster ours',
    ]) {
      const { code, stdout, stderr } = await cli(line);
      assert.deepEqual([line, code, stdout], [line, 2, ''], stderr);
    }
  });

  it('starts, pauses, resumes and cancels a run, and then names what is left', async () => {
    const selection = '--cluster ours --node ours-n02';
    const preview = parseResponse(
      rollingPreviewSchema,
      JSON.parse((await cli(`preview ${selection} --json`)).stdout),
    );
    const consent = `--allow-shutdown ${[...preview.shutdown_vmids, 999].join()}`;
    const started = await cli(`start ${selection} ${consent} --yes --detach`);
    assert.match(started.stdout, messagePattern(messages.started), started.stdout + started.stderr);
    await waitUntil('the update step', async () => (await show()).manual_step?.step === 'update', 150_000);
    assert.equal((await cli(`preview ${selection}`)).code, 3);

    await cli('pause --cluster ours');
    assert.equal((await show()).state, 'paused');
    await cli(`resume ${(await show()).run_uuid}`);
    assert.notEqual((await show()).state, 'paused');

    const canceled = await cli('cancel --cluster ours');
    const { leftovers } = await show();
    assert.ok(leftovers.length > 0);
    for (const text of [
      rollingLabelMessages.changesNotReverted(),
      ...leftovers.map(({ message }) => message.text),
    ])
      assert.ok(canceled.stdout.includes(text), canceled.stdout);
    assert.deepEqual([canceled.code, (await cli('follow --cluster ours')).code], [0, 4]);
  });
});
