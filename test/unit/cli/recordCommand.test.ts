import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { maxRecordingBytes } from '../../../src/aggregator/recording/recording.ts';
import {
  formatRecording,
  readRecordingFile,
  shortenToFit,
} from '../../../src/aggregator/recording/recordingFile.ts';
import { recordingMessages } from '../../../src/aggregator/recording/recordingMessages.ts';
import { cliMessages } from '../../../src/cli/cliMessages.ts';
import { recordMessages } from '../../../src/cli/record/recordMessages.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { recordingOf } from '../../support/recordings/recordingOf.ts';
import { runCommand } from '../../support/runCommand.ts';

const token = 'alice@pve!grafana=5ec2e700-1111-4222-8333-444455556666';

describe('proxbox-aggregator record', function () {
  this.timeout(60_000);
  let folder: string;
  let output: string;
  let server: Server;
  let methods: (string | undefined)[];

  beforeEach(async () => {
    folder = mkdtempSync(path.join(tmpdir(), 'proxbox-record-'));
    output = path.join(folder, 'out.json');
    methods = [];
    server = createServer(({ method, url, headers }, response) => {
      methods.push(method);
      // The recorder asks for the QDevice only after it has received the members.
      if (url?.endsWith('/qdevice')) process.emit('SIGHUP');
      response.end(JSON.stringify({ data: [{ type: 'node', name: 'zeus', level: headers.authorization }] }));
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const clusters = [
      { name: 'acme', endpoints: [{ url, token }] },
      { name: 'other', endpoints: [{ url: url.replace('127.0.0.1', 'localhost'), tokenEnv: 'UNSET_TOKEN' }] },
    ];
    writeFileSync(
      path.join(folder, 'config.json'),
      JSON.stringify({ clusters, store: { sqlite: path.join(folder, 'store.db') } }),
    );
  });
  afterEach(() => {
    server.close();
    rmSync(folder, { recursive: true });
  });

  const record = (...args: string[]) =>
    runCommand([
      'record',
      '--config',
      path.join(folder, 'config.json'),
      '--cluster',
      'acme',
      '--output',
      output,
      ...args,
    ]);

  it('only reads, and saves a redacted file when it is interrupted', async () => {
    writeFileSync(output, 'old');
    const { code, stdout, stderr } = await record('--force');
    assert.equal(code, 0, stderr);
    assert.match(stdout, messagePattern(recordMessages.contents));
    assert.ok(readRecordingFile(output).replies.some((reply) => reply.path === '/cluster/status'));
    assert.doesNotMatch(readFileSync(output, 'utf8'), /zeus|acme|alice|grafana|5ec2e700/);
    assert.deepEqual(new Set(methods), new Set(['GET']));
    assert.deepEqual(readdirSync(folder), ['config.json', 'out.json']);
    assert.equal((await runCommand(['record', '--show', output])).code, 0);
  });

  it('refuses unusable arguments before it sends a request', async () => {
    writeFileSync(output, 'old');
    for (const [args, expected] of [
      [[], messagePattern(recordMessages.outputExists)],
      [['--output', folder, '--force'], messagePattern(recordMessages.outputNotAFile)],
      [['--output', path.join(folder, 'missing', 'out.json')], messagePattern(cliMessages.cannotCreate)],
      [['--duration', '61m'], messagePattern(recordMessages.tooLong)],
      [['--cluster', 'typo'], messagePattern(recordMessages.selectCluster)],
    ] as const) {
      const { code, stderr } = await record(...args);
      assert.equal(code, 2);
      assert.match(stderr, expected);
    }
    assert.deepEqual(methods, []);
    assert.equal(readFileSync(output, 'utf8'), 'old');
  });

  it('explains why a file is not a usable recording', async () => {
    const expectError = async (expected: RegExp): Promise<void> => {
      const { code, stderr } = await runCommand(['record', '--show', output]);
      assert.equal(code, 2);
      assert.match(stderr, expected);
    };
    await expectError(messagePattern(recordingMessages.unreadable));
    const valid = formatRecording(recordingOf([{ path: '/version', data: {} }]));
    for (const [text, expected] of [
      ['', messagePattern(recordingMessages.notARecording)],
      ['{"clusters": []}', messagePattern(recordingMessages.notARecording)],
      [valid.slice(0, -20), messagePattern(recordingMessages.invalidJson)],
      [
        valid.replace('[0]', '[-1]'),
        messagePattern(recordingMessages.invalidField, { field: 'replies.0.sentAtMs.0' }),
      ],
      [
        valid.replace('"endpoint":0', '"endpoint":2'),
        messagePattern(recordingMessages.invalidField, { field: 'endpoints' }),
      ],
      [
        valid.replace('"formatVersion": 1', '"formatVersion": 2'),
        messagePattern(recordingMessages.newerFormat),
      ],
    ] as const) {
      writeFileSync(output, text);
      await expectError(expected);
    }
    truncateSync(output, maxRecordingBytes + 1);
    await expectError(messagePattern(recordingMessages.tooLarge));
  });

  it('keeps the start of a recording that is too large for a file', () => {
    const replies = [0, 50_000].map((atMs) => ({
      path: '/version',
      sentAtMs: [atMs],
      data: 'x'.repeat(5_000),
    }));
    assert.deepEqual(
      shortenToFit(recordingOf(replies), 8_000).replies.map(({ sentAtMs }) => sentAtMs),
      [[0]],
    );
  });
});
