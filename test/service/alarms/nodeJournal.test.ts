import assert from 'node:assert/strict';
import { exitCodes } from '../../../src/cli/exitCodes.ts';
import { runOperatorCommandLine } from '../../../src/cli/operator/operatorCommands.ts';
import { nodeJournalSchema } from '../../../src/contract/model/nodeJournal.ts';
import { writeJournal } from '../../../src/simulator/world/journal.ts';
import type { JournalEntry } from '../../../src/simulator/world/model.ts';
import { parseResponse } from '../../support/parseResponse.ts';
import { runCommand } from '../../support/runCommand.ts';
import { secret, secretEntries } from '../../support/secretCommands.ts';
import { serviceKey } from '../harness.ts';
import { startTwoClusters, type TwoClusterService } from '../recovery/twoClusterHarness.ts';

describe("a node's system log at a moment", () => {
  let service: TwoClusterService;
  let atMs = Math.floor(Date.now() / 1000) * 1000;
  before(async () => {
    service = await startTwoClusters();
  });
  after(() => service.stop());

  const node = () => [...service.simulator.world.cluster('ours').world.nodes.values()][1] ?? assert.fail();
  /** Replaces the journal with entries around a new moment, so that no cached response applies. */
  const log = (entries: (atMs: number) => JournalEntry[]): void => {
    atMs -= 600_000;
    node().journal = [];
    writeJournal(node(), entries(atMs));
  };
  const get = (query: string) =>
    service.request(serviceKey, 'GET', `/fleet/clusters/ours/nodes/${node().name}/journal?${query}`);
  const read = async (lines: number) =>
    parseResponse(nodeJournalSchema, (await get(`at=${atMs}&lines=${lines}`)).json());
  const logs = (...args: string[]) =>
    runCommand(
      ['logs', ...args, '--url', service.url],
      { PROXBOX_API_KEY: serviceKey },
      runOperatorCommandLine,
    );

  it('has the lines before and after it, also behind more than 2,000 later ones', async () => {
    log((ms) => [
      ...[-1_000, 900, 1_000, 61_000].map((offset) => ({ atMs: ms + offset, text: `probe[1]: ${offset}` })),
      ...Array.from({ length: 3_000 }, () => ({ atMs: ms + 120_000, text: 'noise[2]: later' })),
    ]);
    const { before, after, hasGap } = await read(20);
    const offsets = (lines: typeof before) =>
      lines.flatMap(({ text }) => /probe\[1\]: (.*)/.exec(text)?.[1] ?? []);
    assert.deepEqual([offsets(before), offsets(after), hasGap], [['-1000', '900'], ['1000'], false]);
  });

  it('says that a flood has hidden the lines right after it', async () => {
    log((ms) =>
      Array.from({ length: 500 }, (_, index) => ({ atMs: ms + 1_000 + 100 * index, text: 'noise[2]: x' })),
    );
    const { after, hasGap } = await read(50);
    assert.deepEqual([after.length, hasGap], [50, true]);
  });

  it('has fewer lines if they exceed the size limit', async () => {
    log((ms) => Array.from({ length: 300 }, () => ({ atMs: ms, text: `noise[2]: ${'x '.repeat(10_000)}` })));
    const { before, error, hasEarlier } = await read(300);
    assert.deepEqual([error, before.length, before[0]?.text.length, hasEarlier], [null, 30, 1_000, true]);
  });

  it('rejects an invalid query', async () => {
    for (const query of ['at=0', 'at=-1', 'at=noon', 'at=1e20', 'lines=0', 'lines=2001', 'since=1'])
      assert.deepEqual([query, (await get(query)).status], [query, 422]);
  });

  it('is printed without secrets and control characters', async () => {
    log((ms) => [{ atMs: ms, text: 'hook[7]: \u001b]0;title\u0007\u009b2J --password hunter2\rOK' }]);
    const { code, stdout } = await logs(
      node().name,
      '--cluster',
      'ours',
      '--at',
      new Date(atMs).toISOString(),
    );
    assert.equal(code, exitCodes.ok);
    assert.match(stdout, /hook\[7\]: .*--password \[redacted\].*\n# ---- /);
    assert.doesNotMatch(stdout.replaceAll('\n', ''), /\p{Cc}|hunter2/u);
  });

  it('has no command lines in either route, in the command or in the tool for assistants', async () => {
    log((ms) => secretEntries().map((text) => ({ atMs: ms, text })));
    const { name } = node();
    const call = { name: 'read_system_log', arguments: { cluster: 'ours', node: name, at: atMs } };
    const tool = { jsonrpc: '2.0', id: 1, method: 'tools/call', params: call };
    const headers = {
      'x-proxbox-api-key': serviceKey,
      'content-type': 'application/json',
      accept: 'application/json, text/event-stream',
    };
    for (const published of [
      await read(100),
      (await service.request(serviceKey, 'GET', `/fleet/clusters/ours/nodes/${name}?parts=log`)).json(),
      (await logs(name, '--cluster', 'ours', '--lines', '100')).stdout,
      await (
        await fetch(`${service.url}/mcp`, { method: 'POST', headers, body: JSON.stringify(tool) })
      ).text(),
    ].map((value) => JSON.stringify(value))) {
      assert.ok(!published.includes(secret), published);
      assert.match(published, /CMD \(mongodump \[redacted\]\)/);
    }
  });

  it('is not printed for an invalid time, count or task', async () => {
    const { name } = node();
    for (const args of [
      [],
      [name, '--at', '25:00'],
      [name, '--lines', '0'],
      ['--task', 'UPID:x'],
      ['ghost'],
    ]) {
      const { code, stdout } = await logs(...args);
      assert.deepEqual([args, code, stdout], [args, exitCodes.failed, '']);
    }
  });
});
