import { strict as assert } from 'node:assert';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import * as vscode from 'vscode';
import { readRecordingFile } from '../../src/aggregator/recording/recordingFile.ts';
import { eventually, setConnections, withStubbedPrompt } from './support/access.ts';
import { connectSimulator, type SimulatorConnection } from './support/simulatorConnection.ts';

type ProgressTask = (progress: unknown, token: vscode.CancellationToken) => Promise<unknown>;

describe('Record Cluster for Bug Report', () => {
  let simulated: SimulatorConnection;
  let folder: string;
  before(async () => {
    folder = mkdtempSync(path.join(tmpdir(), 'proxbox-recording-'));
    simulated = await connectSimulator('recorded');
    // A disabled connection is not polled, so every request comes from the recorder.
    await setConnections([{ ...simulated.setting, enabled: false }]);
  });
  after(async () => {
    await setConnections(undefined);
    await simulated.simulator.close();
    rmSync(folder, { recursive: true });
  });

  async function cancelAfterFirstPoll(_options: unknown, task: unknown): Promise<unknown> {
    const cancellation = new vscode.CancellationTokenSource();
    const result = (task as ProgressTask)({}, cancellation.token);
    await eventually('a poll', () =>
      (simulated.simulator.requests.get('lab')?.counts.total ?? 0) > 20 ? true : undefined,
    );
    cancellation.cancel();
    return result;
  }

  it('saves a redacted recording to the selected file when it is canceled', async () => {
    const file = path.join(folder, 'recording.json');
    writeFileSync(file, 'old');
    const run = async () => vscode.commands.executeCommand('proxbox.cluster.record');
    const withResult = () => withStubbedPrompt('showWarningMessage', () => undefined, run);
    const withProgress = () => withStubbedPrompt('withProgress', cancelAfterFirstPoll, withResult);
    const withFile = () => withStubbedPrompt('showSaveDialog', () => vscode.Uri.file(file), withProgress);
    await withStubbedPrompt('showQuickPick', (items) => (items as unknown[])[0], withFile);
    assert.ok(
      readRecordingFile(file).replies.some((reply) => reply.path === '/cluster/status' && reply.data),
    );
    assert.doesNotMatch(readFileSync(file, 'utf8'), /"pve1"|"lab"/);
  });
});
