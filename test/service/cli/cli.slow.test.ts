import assert from 'node:assert/strict';
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { productVersion } from '../../../src/base/productVersion.ts';
import { cliMessages } from '../../../src/cli/cliMessages.ts';
import { configFileMessages } from '../../../src/contract/config/configFileMessages.ts';
import { permissions } from '../../../src/contract/intent/permissions.ts';
import { enableWritesPhrase } from '../../../src/contract/intent/settings.ts';
import { type Simulator, startSimulator } from '../../../src/simulator/simulator.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { aggregatorBundle, waitUntil } from '../../support/processes.ts';
import { TunnelProxy } from '../../support/tunnelProxy.ts';
import { EventReader } from '../../unit/aggregator/serve/eventReader.ts';
import { configFor, request, serviceKey, until } from '../harness.ts';

interface Child {
  readonly process: ChildProcessWithoutNullStreams;
  /** Resolves with the first line of output. */
  readonly firstLine: Promise<string>;
  readonly ended: Promise<{ readonly code: number | null; readonly stdout: string; readonly stderr: string }>;
}

describe('command line of the aggregator', () => {
  const children: Child[] = [];
  let folder: string;
  let simulator: Simulator;

  before(async () => {
    folder = mkdtempSync(join(tmpdir(), 'aggregator-'));
    simulator = await startSimulator({ clusters: ['lab'], noActivity: true });
  });
  after(async () => {
    await simulator.close();
    rmSync(folder, { recursive: true });
  });
  afterEach(async () => {
    for (const child of children.splice(0)) {
      child.process.kill('SIGKILL');
      await child.ended;
    }
  });

  function start(args: readonly string[], environment: Record<string, string> = {}): Child {
    const process_ = spawn(process.execPath, [aggregatorBundle, ...args], {
      env: { ...process.env, ...environment },
    });
    let stdout = '';
    let stderr = '';
    const firstLine = new Promise<string>((resolve, reject) => {
      process_.stdout.setEncoding('utf8').on('data', (chunk: string) => {
        stdout += chunk;
        if (stdout.includes('\n')) resolve(stdout.slice(0, stdout.indexOf('\n')));
      });
      process_.once('close', () => reject(new Error(`ended before its first line: ${stderr}`)));
    });
    // Many tests check only the exit.
    firstLine.catch(() => undefined);
    process_.stderr.setEncoding('utf8').on('data', (chunk: string) => {
      stderr += chunk;
    });
    process_.stdin.on('error', () => undefined);
    const ended = new Promise<{ code: number | null; stdout: string; stderr: string }>((resolve) => {
      process_.once('close', (code) => resolve({ code, stdout, stderr }));
    });
    const child = { process: process_, firstLine, ended };
    children.push(child);
    return child;
  }

  function configFile(name: string, content: unknown): string {
    const path = join(folder, name);
    writeFileSync(path, typeof content === 'string' ? content : JSON.stringify(content));
    return path;
  }

  it('prints one ready line, serves requests and exits cleanly on SIGTERM with a stream open', async () => {
    const child = start(['--config', configFile('ok.json', configFor(simulator.clusters)), '--port', '0']);
    const ready = JSON.parse(await child.firstLine) as { ready: boolean; url: string };
    assert.deepEqual(Object.keys(ready), ['ready', 'url']);
    assert.equal(ready.ready, true);
    assert.match(ready.url, /^http:\/\/127\.0\.0\.1:\d+$/);
    const status = await request(`${ready.url}/proxmox/cluster/ha/status`);
    assert.equal((status.body as { cluster_name: string }[])[0]?.cluster_name, 'lab');
    assert.equal((await request(`${ready.url}/version`, { key: null })).status, 401);
    const reader = await EventReader.open(ready.url, serviceKey);
    await reader.received(1);
    child.process.kill('SIGTERM');
    const { code, stdout, stderr } = await child.ended;
    await reader.ended;
    assert.equal(code, 0);
    assert.equal(stdout.split('\n').length, 2);
    for (const line of stderr.trim().split('\n')) {
      assert.ok(typeof JSON.parse(line).message === 'string', line);
    }
    for (const secret of [serviceKey, simulator.clusters[0]?.token.split('=')[1] ?? '']) {
      assert.ok(!stderr.includes(secret));
    }
  });

  it("reads the guests' settings without a client or a channel if it has a store", async () => {
    const requests = simulator.requests.get('lab') ?? assert.fail();
    requests.reset();
    const config = configFor(simulator.clusters, { store: { sqlite: join(folder, 'unattended.db') } });
    await start(['--config', configFile('unattended.json', config), '--port', '0']).firstLine;
    await waitUntil(
      "a read of a guest's settings",
      () => Object.keys(requests.counts.byPath).some((path) => /(qemu|lxc)\/.*\/config$/.test(path)),
      60_000,
    );
  });

  it('accepts YAML with secrets from the environment', async () => {
    const { url, fingerprint, token } = simulator.clusters[0] ?? assert.fail();
    const file = configFile(
      'env.yaml',
      `clusters:
  - name: lab
    endpoints:
      - { url: "${url}", tokenEnv: LAB_TOKEN, fingerprint: "${fingerprint}" }
apiKeys:
  - keyEnv: CONSOLE_KEY
`,
    );
    const child = start(['--config', file, '--port', '0'], { LAB_TOKEN: token, CONSOLE_KEY: serviceKey });
    const { url: served } = JSON.parse(await child.firstLine) as { url: string };
    assert.equal((await request(`${served}/proxmox/cluster/ha/status`)).status, 200);
    child.process.kill('SIGINT');
    assert.equal((await child.ended).code, 0);
  });

  it('reloads on SIGHUP, and keeps the old configuration if the new one is invalid', async () => {
    const newKey = 'a-new-key-of-at-least-thirty-two-characters';
    const config = { clusters: [], apiKeys: [{ keyEnv: 'TEAM_KEY' }], secretsFile: 'reload.env' };
    configFile('reload.env', `TEAM_KEY=${serviceKey}\n`);
    const child = start(['--config', configFile('reload.json', config), '--port', '0']);
    const { url } = JSON.parse(await child.firstLine) as { url: string };
    let log = '';
    child.process.stderr.on('data', (chunk: string) => {
      log += chunk;
    });
    const statuses = () =>
      Promise.all([serviceKey, newKey].map(async (key) => (await request(`${url}/me`, { key })).status));

    configFile('reload.env', `TEAM_KEY=${newKey}\n`);
    configFile('reload.json', { ...config, pollInterval: 1_000 });
    child.process.kill('SIGHUP');
    await until(() => log.includes(configFileMessages.unknownKey({ path: 'pollInterval' })));
    assert.deepEqual(await statuses(), [200, 401]);

    configFile('reload.json', { ...config, pollIntervalMs: 1_000 });
    child.process.kill('SIGHUP');
    await until(() => log.includes('{"changed":["apiKeys"],"restartRequired":["pollIntervalMs"]}'));
    assert.deepEqual(await statuses(), [401, 200]);
  });

  it('names the variable and the path when a secret is missing', async () => {
    const file = configFile('missing.yaml', 'clusters: []\napiKeys:\n  - keyEnv: NOT_THERE_AT_ALL\n');
    const { code, stdout, stderr } = await start(['--config', file]).ended;
    assert.deepEqual([code, stdout], [2, '']);
    assert.match(
      stderr,
      messagePattern(configFileMessages.variableNotSet, {
        path: 'apiKeys[0].keyEnv',
        name: 'NOT_THERE_AT_ALL',
      }),
    );
  });

  it('rejects an invalid configuration, listing each path without its value', async () => {
    const file = configFile('bad.yaml', {
      clusters: [
        {
          name: 'lab',
          endpoints: [
            { url: 'https://pve1:8006', token: 'root@pam!a=hunter2' },
            { url: 'https://pve2:8006', token: 'root@pam!a=hunter2', verifyTsl: false },
          ],
        },
      ],
      surprise: 'hunter2',
    });
    const { code, stderr } = await start(['--config', file]).ended;
    assert.equal(code, 2);
    assert.match(
      stderr,
      messagePattern(configFileMessages.unknownKey, { path: 'clusters[0].endpoints[1].verifyTsl' }),
    );
    assert.match(stderr, messagePattern(configFileMessages.unknownKey, { path: 'surprise' }));
    assert.ok(!stderr.includes('hunter2'));
  });

  const invalidArguments: [string, string[], RegExp][] = [
    ['an unknown flag', ['--confg', 'x'], /--confg/],
    ['a missing configuration', [], messagePattern(cliMessages.configRequired)],
    [
      'a file that does not exist',
      ['--config', '/nowhere/at/all.yaml'],
      messagePattern(cliMessages.configUnreadable, { code: 'ENOENT' }),
    ],
    ['an invalid port', ['--config', 'FILE', '--port', '99999'], messagePattern(cliMessages.invalidPort)],
    [
      'an invalid log level',
      ['--config', 'FILE', '--log-level', 'loud'],
      messagePattern(cliMessages.invalidLogLevel),
    ],
    ['an extra argument', ['serve'], messagePattern(cliMessages.unexpectedArgument, { argument: 'serve' })],
    ['--embedded with a file', ['--embedded', '--config', 'x'], messagePattern(cliMessages.embeddedConflict)],
    [
      'an option in place of a value',
      ['sync', '--config', 'FILE', '--branch', '--dry-run'],
      messagePattern(cliMessages.valueMissing, { option: '--branch' }),
    ],
    ['a missing value', ['--config'], /--config/],
  ];
  for (const [what, args, message] of invalidArguments) {
    it(`rejects ${what}`, async () => {
      const file = configFile('empty.yaml', 'clusters: []');
      const child = start(args.map((arg) => (arg === 'FILE' ? file : arg)));
      const { code, stdout, stderr } = await child.ended;
      assert.deepEqual([code, stdout], [2, '']);
      assert.match(stderr, message);
    });
  }

  it('points to --help only for invalid arguments', async () => {
    const file = configFile('noStore.yaml', {
      clusters: [],
      store: { sqlite: folder },
    });
    const storeFailure = await start(['--config', file]).ended;
    assert.equal(storeFailure.code, 2);
    assert.doesNotMatch(storeFailure.stderr, messagePattern(cliMessages.tryHelp));
    assert.match((await start(['--confg', file]).ended).stderr, messagePattern(cliMessages.tryHelp));
  });

  it('creates keys without needing the secrets of clusters, keys and NetBox', async () => {
    const file = configFile('keys.yaml', {
      clusters: [{ name: 'lab', endpoints: [{ url: 'https://pve1.example.net:8006', tokenEnv: 'NOT_SET' }] }],
      apiKeys: [{ keyEnv: 'NOT_SET' }],
      netbox: { url: 'https://netbox.example.net', tokenEnv: 'NOT_SET' },
      store: { sqlite: join(folder, 'keys.db') },
    });
    const { code, stdout, stderr } = await start(['keys', 'bootstrap', '--config', file, '--actor', 'mira'])
      .ended;
    assert.equal(code, 0, stderr);
    assert.match(stdout, /^pbx_\S+\n$/);
  });

  it('prints its help', async () => {
    const { code, stdout } = await start(['--help']).ended;
    assert.equal(code, 0);
    assert.match(stdout, /proxbox-aggregator --config FILE/);
  });

  it('prints its version', async () => {
    assert.deepEqual(await start(['--version']).ended, {
      code: 0,
      stdout: `${productVersion}\n`,
      stderr: '',
    });
  });
  it('reports a port that is in use', async () => {
    const file = configFile('taken.yaml', 'clusters: []');
    const first = start(['--config', file, '--port', '0']);
    const { url } = JSON.parse(await first.firstLine) as { url: string };
    const { code, stderr } = await start(['--config', file, '--port', new URL(url).port]).ended;
    assert.equal(code, 2);
    assert.match(
      stderr,
      messagePattern(cliMessages.cannotListen, { host: '127.0.0.1', port: /\d+/, code: 'EADDRINUSE' }),
    );
  });

  it('warns when it listens on a network address', async () => {
    const child = start([
      '--config',
      configFile('wide.yaml', 'clusters: []'),
      '--port',
      '0',
      '--host',
      '0.0.0.0',
    ]);
    const { url } = JSON.parse(await child.firstLine) as { url: string };
    assert.equal((await request(`${url}/health`)).status, 200);
    child.process.kill('SIGTERM');
    const lines = (await child.ended).stderr.trim().split('\n');
    assert.ok(
      lines.some((line) => line.includes('"level":"warn"') && line.includes('"host":"0.0.0.0"')),
      lines.join('\n'),
    );
  });

  describe('embedded', () => {
    it('reads its configuration and key from standard input and exits when that closes', async () => {
      const child = start(['--embedded']);
      const { apiKeys: _apiKeys, ...config } = configFor(simulator.clusters);
      child.process.stdin.write(`${JSON.stringify({ config, apiKey: serviceKey })}\n`);
      const { url } = JSON.parse(await child.firstLine) as { url: string };
      assert.match(url, /^http:\/\/127\.0\.0\.1:\d+$/);
      assert.equal((await request(`${url}/proxmox/cluster/ha/status`)).status, 200);
      const reader = await EventReader.open(url, serviceKey);
      await reader.received(1);
      child.process.stdin.end();
      const { code, stdout, stderr } = await child.ended;
      await reader.ended;
      assert.equal(code, 0);
      assert.equal(stdout.trim().split('\n').length, 1);
      assert.ok(!stderr.includes(serviceKey));
    });

    it("uses its parent's proxy instead of the one in its environment", async () => {
      const proxy = new TunnelProxy();
      const place = await proxy.start();
      try {
        // Makes every host name lookup fail without querying a name server.
        const dnsStub = join(folder, 'noNames.cjs');
        writeFileSync(
          dnsStub,
          `const dns = require('node:dns'), { lookup } = dns;
          dns.lookup = (name, ...rest) => name === '127.0.0.1' ? lookup(name, ...rest) : rest.at(-1)(new Error('not known'));`,
        );
        const child = start(['--embedded'], { NODE_OPTIONS: `--require=${dnsStub}`, no_proxy: '*' });
        const { apiKeys: _apiKeys, ...config } = configFor(simulator.clusters);
        const input = { config, apiKey: serviceKey, proxy: { HTTPS_PROXY: place, NO_PROXY: '' } };
        child.process.stdin.write(
          `${JSON.stringify(input).replaceAll('https://127.0.0.1', 'https://pve.test')}\n`,
        );
        const { url } = JSON.parse(await child.firstLine) as { url: string };
        const { text } = await request(`${url}/proxmox/cluster/status`);
        assert.match(text, /"quorate":(?:1|true)/);
        assert.match(proxy.requests[0]?.target ?? '', /^pve\.test:\d+$/);
      } finally {
        await proxy.stop();
      }
    });

    it('finishes an active run after its parent exits', async () => {
      const own = await startSimulator({ clusters: ['lab'], noActivity: true, speed: 20 });
      try {
        const child = start(['--embedded']);
        const { apiKeys: _apiKeys, ...config } = configFor(own.clusters, {
          callDeadlineMs: 5_000,
          store: { sqlite: join(folder, 'window.db') },
        });
        const everything = { config, apiKey: serviceKey, actor: 'mira', permissions };
        child.process.stdin.write(`${JSON.stringify(everything)}\n`);
        const { url } = JSON.parse(await child.firstLine) as { url: string };
        const post = async (method: string, path: string, body: object): Promise<number> => {
          const headers = { 'x-proxbox-api-key': serviceKey };
          return (await fetch(`${url}${path}`, { method, headers, body: JSON.stringify(body) })).status;
        };
        const writesOn = {
          netbox_to_proxmox_enabled: true,
          netbox_to_proxmox_typed_confirmation: enableWritesPhrase,
          endpoints: [{ cluster: 'lab', allow_writes: true }],
        };
        assert.equal(await post('PATCH', '/intent/settings', writesOn), 200);
        const diffs = [801, 802, 803].map((vmid) => ({
          op: 'create',
          kind: 'qemu',
          payload: { vmid, node: 'pve1', name: `vm-${vmid}`, memory_mib: 512, storage: 'nas', disk_gb: 1 },
        }));
        assert.equal(
          await post('POST', '/intent/apply?cluster=lab&wait=false', { run_uuid: 'r', diffs }),
          202,
        );
        child.process.stdin.end();
        assert.equal((await child.ended).code, 0);
        const guests = own.world.clusters.get('lab')?.world.guests;
        assert.deepEqual(
          [801, 802, 803].map((vmid) => guests?.get(vmid)?.lock),
          [null, null, null],
        );
      } finally {
        await own.close();
      }
    });

    for (const [what, line] of [
      ['nothing', ''],
      ['text that is not JSON', 'hunter2\n'],
      ['a short key', '{"config":{"clusters":[]},"apiKey":"hunter2"}\n'],
      ['an unknown field', `{"config":{"clusters":[]},"apiKey":"${serviceKey}","hunter":"hunter2"}\n`],
      ['a broken configuration', `{"config":{"clusters":"hunter2"},"apiKey":"${serviceKey}"}\n`],
    ] as const) {
      it(`rejects ${what} on standard input without echoing it`, async () => {
        const child = start(['--embedded']);
        child.process.stdin.end(line);
        const { code, stdout, stderr } = await child.ended;
        assert.deepEqual([code, stdout], [2, '']);
        assert.ok(stderr.startsWith('aggregator: '));
        assert.ok(!stderr.includes('hunter2'));
      });
    }
  });
});
