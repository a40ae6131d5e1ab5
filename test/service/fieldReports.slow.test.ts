import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { resolveConfig } from '../../src/aggregator/config/config.ts';
import { parseConfig } from '../../src/aggregator/config/parseConfig.ts';
import { type OpenedAggregator, openAggregator } from '../../src/aggregator/openAggregator.ts';
import { loopbackHosts } from '../../src/aggregator/serve/access/sameSite.ts';
import { systemClock } from '../../src/base/clock.ts';
import { nullLogger } from '../../src/base/logger.ts';
import { runOperatorCommandLine } from '../../src/cli/operator/operatorCommands.ts';
import { advisoryMessages } from '../../src/domain/alarms/advisories/advisoryMessages.ts';
import { backupServerAlarmMessages } from '../../src/domain/alarms/rules/backupServerAlarmMessages.ts';
import { slownessMessages } from '../../src/domain/states/slownessMessages.ts';
import { callTool, connectMcp } from '../support/mcpClient.ts';
import { itWith, referenceData } from '../support/referenceData.ts';
import { runCommand } from '../support/runCommand.ts';
import { configFor, eventually, request, serviceKey } from './harness.ts';

const folder = referenceData('findings/0.5.0/field/');
const it = itWith(folder);

describe('sites from public reports', () => {
  let site: ChildProcess | undefined;
  let opened: OpenedAggregator | undefined;
  afterEach(async () => {
    await opened?.dispose();
    site?.kill();
  });

  /** Serves a site, and returns the URL of an aggregator that monitors it. */
  async function open(file: string): Promise<string> {
    const child = spawn(process.execPath, ['serve.mjs', '0', file], { cwd: fileURLToPath(folder) });
    site = child;
    let printed = '';
    for await (const line of createInterface(child.stdout)) {
      printed += line;
      if (line === '}') break;
    }
    opened = await openAggregator({
      config: resolveConfig(parseConfig(configFor([], JSON.parse(printed))), {}),
      clock: systemClock,
      logger: nullLogger,
      random: () => 0.5,
      allowedHosts: loopbackHosts,
    });
    return opened.app.listen({ host: '127.0.0.1', port: 0 });
  }

  const offsite = advisoryMessages.datastore({ datastore: 'copy', server: 'offsite' });
  for (const [file, route, text] of [
    ['sudden-growth.json', 'attention', advisoryMessages.storageFull({ storage: '', days: 4 })],
    ['offsite-fills.json', 'attention', advisoryMessages.storageFull({ storage: offsite, days: 9 })],
    ['s3-cache-full.json', 'alarms', backupServerAlarmMessages.cacheFullNextStep()],
  ] as const)
    it(`have their capacity reported for ${file}`, async () => {
      const url = await open(file);
      const read = async () =>
        JSON.stringify((await request(`${url}/fleet/${route}`, { key: serviceKey })).body);
      await eventually(read, (body) => body.includes(text));
    });

  for (const [file, text] of [
    ['slow-during-restore.json', slownessMessages.restore({ guest: 'VM 109', node: 'pve1' })],
    ['slow-neighbor.json', slownessMessages.thrashingNeighbor({ neighbor: '', rate: '429 MiB' })],
    ['slow-only-on-paper.json', slownessMessages.ioWaitOfIdleThreads({ percent: '96%' })],
  ] as const)
    it(`get the same cause from proxbox show and MCP for ${file}`, async () => {
      const url = await open(file);
      const client = await connectMcp(url, serviceKey);
      const reply = await callTool(client, 'explain_performance', { cluster: 'site', vmid: 100 }).finally(
        () => client.close(),
      );
      const { summary } = JSON.parse(reply).result.performance;
      assert.ok(summary.includes(text), summary);
      const { stdout } = await runCommand(
        ['show', '100', '--url', url],
        { PROXBOX_API_KEY: serviceKey },
        runOperatorCommandLine,
      );
      assert.ok(stdout.includes(summary), stdout);
    });
});
