import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { resolveConfig } from '../../../src/aggregator/config/config.ts';
import { parseConfig } from '../../../src/aggregator/config/parseConfig.ts';
import { type OpenedAggregator, openAggregator } from '../../../src/aggregator/openAggregator.ts';
import { loopbackHosts } from '../../../src/aggregator/serve/access/sameSite.ts';
import { systemClock } from '../../../src/base/clock.ts';
import { nullLogger } from '../../../src/base/logger.ts';
import { runOperatorCommandLine } from '../../../src/cli/operator/operatorCommands.ts';
import { type FleetBackups, fleetBackupsSchema } from '../../../src/contract/model/storage/backupCoverage.ts';
import { backupServersSchema } from '../../../src/contract/model/storage/backupServer.ts';
import { dataLossSchema } from '../../../src/contract/model/storage/dataLoss.ts';
import { type Simulator, startSimulator } from '../../../src/simulator/simulator.ts';
import { callTool, connectMcp } from '../../support/mcpClient.ts';
import { parseResponse } from '../../support/parseResponse.ts';
import { captureOutput } from '../../support/runCommand.ts';
import { configFor, eventually, request, serviceKey } from '../harness.ts';

const limitedKey = 'limited-key-of-at-least-thirty-two-characters';

describe('an aggregator with backup servers', () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'proxbox-backup-servers-'));
  let simulator: Simulator;
  let opened: OpenedAggregator;
  let url: string;

  async function open(): Promise<void> {
    const config = configFor(simulator.clusters, {
      store: { sqlite: path.join(folder, 'store.db') },
      apiKeys: [{ key: serviceKey }, { key: limitedKey, clusters: ['edge'] }],
      callDeadlineMs: 30_000,
      backupServers: simulator.backupServers.map(
        ({ url: address, server: { name, token, fingerprint } }) => ({
          name,
          url: address,
          token,
          fingerprint,
        }),
      ),
    });
    opened = await openAggregator({
      config: resolveConfig(parseConfig(config), {}),
      clock: systemClock,
      logger: nullLogger,
      random: () => 0.5,
      allowedHosts: loopbackHosts,
    });
    url = await opened.app.listen({ host: '127.0.0.1', port: 0 });
  }
  const get = async (route: string, key = serviceKey) => (await request(`${url}${route}`, { key })).body;
  const readBackups = async (key?: string) =>
    parseResponse(fleetBackupsSchema, await get('/fleet/backups', key));
  const isSettled = ({ guests }: FleetBackups): boolean =>
    guests.length > 0 &&
    guests.every(
      ({ health, copies }) => health === 'awaitingFirst' || (health === 'ok' && copies?.length === 2),
    );
  const predict = async (subject: string) =>
    parseResponse(dataLossSchema, await get(`/fleet/${subject}/data-loss`));

  before(async () => {
    simulator = await startSimulator({
      clusters: ['lab', 'edge'],
      healthy: true,
      noActivity: true,
      backupServers: true,
    });
    await open();
    await eventually(readBackups, isSettled);
  });
  after(async () => {
    await opened.dispose();
    await simulator.close();
    rmSync(folder, { recursive: true, force: true });
  });

  it('reports the same results in its route, its metrics, MCP and the command line', async () => {
    const guests = (await readBackups()).guests.filter(
      ({ cluster, isTemplate }) => cluster === 'lab' && !isTemplate,
    );
    const count = guests.filter(({ health }) => health === 'ok').length;
    const [guest = assert.fail()] = guests.filter(({ health }) => health === 'ok');
    assert.deepEqual(
      guest.copies?.map(({ server, verification }) => [server, verification]),
      [
        ['pbs', 'ok'],
        ['offsite', 'ok'],
      ],
    );
    assert.equal(guest.days?.replace(/[^v]/g, '').length, 21);
    const headers = { 'x-proxbox-api-key': serviceKey };
    await eventually(
      async () => (await fetch(`${url}/metrics`, { headers })).text(),
      (text) =>
        text.includes(`proxbox_guest_backup_health{cluster="lab",health="ok"} ${count}\n`) &&
        text.includes('proxbox_backup_server_up{server="offsite"} 1'),
    );
    const client = await connectMcp(url, headers);
    const answer = await callTool(client, 'backup_coverage', {
      cluster: 'lab',
      vmid: guest.vmid,
      brief: true,
    }).finally(() => client.close());
    assert.match(answer, /"health":"ok"/);
    assert.doesNotMatch(answer, /"copies"/);
    const keyFile = path.join(folder, 'key');
    writeFileSync(keyFile, serviceKey, { mode: 0o600 });
    const { stdout } = await captureOutput(() =>
      runOperatorCommandLine(['backups', '--cluster', 'lab', '--csv', '--url', url, '--key-file', keyFile]),
    );
    assert.ok(stdout.includes(`"lab",${guest.vmid},"${guest.name}","${guest.node}","ok"`), stdout);
  });

  it('shows a limited key nothing about the other cluster', async () => {
    assert.deepEqual(
      [...new Set((await readBackups(limitedKey)).guests.map(({ cluster }) => cluster))],
      ['edge'],
    );
    const servers = parseResponse(backupServersSchema, await get('/fleet/backup-servers', limitedKey));
    assert.equal(servers.servers.length, 2);
    assert.doesNotMatch(
      JSON.stringify([servers, await get('/fleet/backup-servers/pbs/data-loss', limitedKey)]),
      /\blab\b/,
    );
  });

  it('rejects a prediction without a known target', async () => {
    const paths = [
      'clusters/lab/data-loss?node=typo',
      'clusters/lab/data-loss?storage=typo',
      'backup-servers/typo/data-loss',
    ];
    const replies = await Promise.all(paths.map((route) => request(`${url}/fleet/${route}`)));
    assert.deepEqual(
      replies.map(({ status }) => status),
      [404, 404, 404],
    );
  });

  it('predicts that the off-site copies outlive the backup server', async () => {
    const { guests } = await predict('backup-servers/pbs');
    assert.deepEqual(
      [...new Set(guests.map(({ outcome, source }) => `${outcome} ${source?.server}`))],
      ['protected offsite'],
    );
  });

  it('knows after a restart what can be restored of a cluster that is down, while a server hangs', async () => {
    const before = await predict('clusters/lab');
    assert.ok(
      before.guests.some(
        ({ outcome, source, profile, setup }) =>
          outcome === 'restorable' && source?.backup && profile && setup?.haState,
      ),
    );
    await opened.dispose();
    simulator.faults.get('lab')?.set({ kind: 'down' });
    await simulator.updateListeners();
    (simulator.backupServers[1] ?? assert.fail()).server.fault = 'hanging';
    await open();
    const after = await predict('clusters/lab');
    const outcomesOf = ({ guests }: typeof before) =>
      new Map(
        guests.map(({ vmid, outcome, source, profile, setup }) => [
          vmid,
          [outcome, source?.backup, profile, setup],
        ]),
      );
    assert.deepEqual(outcomesOf(after), outcomesOf(before));
    const { guests } = await eventually(readBackups, (reply) =>
      reply.guests.some(({ cluster, health }) => cluster === 'edge' && health === 'ok'),
    );
    assert.deepEqual(
      [...new Set(guests.filter(({ cluster }) => cluster === 'lab').map(({ health }) => health))],
      ['unknown'],
    );
  });
});
