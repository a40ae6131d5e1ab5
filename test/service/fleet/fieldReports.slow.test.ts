import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { storageUserMessages } from '../../../src/aggregator/changes/checks/feasibility/storageUserMessages.ts';
import { checkMessages } from '../../../src/aggregator/changes/checks/findings/findingMessages.ts';
import { resolveConfig } from '../../../src/aggregator/config/config.ts';
import { parseConfig } from '../../../src/aggregator/config/parseConfig.ts';
import { type OpenedAggregator, openAggregator } from '../../../src/aggregator/openAggregator.ts';
import { loopbackHosts } from '../../../src/aggregator/serve/access/sameSite.ts';
import { systemClock } from '../../../src/base/clock.ts';
import { nullLogger } from '../../../src/base/logger.ts';
import { exitCodes } from '../../../src/cli/exitCodes.ts';
import { runOperatorCommandLine } from '../../../src/cli/operator/operatorCommands.ts';
import { apiKeyHeader } from '../../../src/contract/http/routeDefinition.ts';
import { enableWritesPhrase } from '../../../src/contract/intent/settings.ts';
import { advisoryMessages } from '../../../src/domain/alarms/advisories/advisoryMessages.ts';
import { backupServerAlarmMessages } from '../../../src/domain/alarms/rules/backupServerAlarmMessages.ts';
import { slownessMessages } from '../../../src/domain/states/slownessMessages.ts';
import { callTool, connectMcp } from '../../support/mcpClient.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { itWith, referenceData } from '../../support/referenceData.ts';
import { runCommand } from '../../support/runCommand.ts';
import { configFor, eventually, request, serviceKey } from '../harness.ts';

const folder = referenceData('findings/0.5.0/field/');
const it = itWith(folder);
const laterFolder = referenceData('findings/0.8.0/field/');

describe('sites from public reports', () => {
  let site: ChildProcess | undefined;
  let opened: OpenedAggregator | undefined;
  let storeFolder: string;
  beforeEach(async () => {
    storeFolder = await mkdtemp(join(tmpdir(), 'proxbox-field-'));
  });
  afterEach(async () => {
    await opened?.dispose();
    site?.kill();
    await rm(storeFolder, { recursive: true, force: true });
  });

  /** Serves a site, and returns the URL of an aggregator that monitors it. */
  async function open(
    file: string,
    cwd = folder,
    overrides: Parameters<typeof configFor>[1] = {},
  ): Promise<string> {
    const child = spawn(process.execPath, ['serve.mjs', '0', file], { cwd: fileURLToPath(cwd) });
    site = child;
    let printed = '';
    for await (const line of createInterface(child.stdout)) {
      printed += line;
      if (line === '}') break;
    }
    opened = await openAggregator({
      config: resolveConfig(parseConfig(configFor([], { ...JSON.parse(printed), ...overrides })), {}),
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

  /** Serves a site that may be changed, and returns a function that runs `proxbox` for it. */
  async function openWritable(name: string) {
    const apiKeys = [{ key: serviceKey, roles: ['operator' as const], permissions: ['admin' as const] }];
    const store = { sqlite: join(storeFolder, 'store.db') };
    const url = await open(`${name}.json`, laterFolder, { apiKeys, store });
    const reply = await opened?.app.inject({
      method: 'PATCH',
      url: '/intent/settings',
      headers: { [apiKeyHeader]: serviceKey },
      payload: {
        netbox_to_proxmox_enabled: true,
        netbox_to_proxmox_typed_confirmation: enableWritesPhrase,
        endpoints: [{ cluster: name, allow_writes: true }],
      },
    });
    assert.equal(reply?.statusCode, 200, reply?.body);
    return (line: string) =>
      runCommand([...line.split(' '), '--url', url], { PROXBOX_API_KEY: serviceKey }, runOperatorCommandLine);
  }

  itWith(laterFolder)('get a warning before a virtual NAS is shut down without its users', async () => {
    const proxbox = await openWritable('nas-in-a-guest');
    const warning = messagePattern(storageUserMessages.freeze, { storages: 'tank' });
    for (const line of [
      'shutdown 100 --dry-run',
      'drain pve1 --dry-run',
      'drain pve1 --dry-run --allow-shutdown 100',
    ]) {
      const { code, stdout } = await proxbox(line);
      assert.match(stdout, warning, line);
      assert.equal(code, exitCodes.blocked, line);
    }
    for (const line of [
      'shutdown 100 101 102 --dry-run',
      'drain pve1 --dry-run --allow-shutdown 100 --stop-users',
    ]) {
      const { code, stdout } = await proxbox(line);
      assert.doesNotMatch(stdout, warning, line);
      assert.equal(code, exitCodes.ok, line);
    }
  });

  itWith(laterFolder)('get a warning before a backup to a storage that is not mounted', async () => {
    const proxbox = await openWritable('mount-lost');
    await eventually(
      () => proxbox('alarms --json'),
      ({ stdout }) => stdout.includes('storageNotMounted'),
    );
    const { stderr } = await proxbox('backup 100 --storage vault --dry-run');
    assert.match(stderr, messagePattern(checkMessages.storageNotMounted, { storage: 'vault' }));
  });
});
