import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { PassThrough } from 'node:stream';
import { freePort } from '../../../scripts/lib/processes.ts';
import { matchesDigest } from '../../../src/aggregator/store/accounts/keyFormat.ts';
import type { CheckResult } from '../../../src/cli/check/checkResult.ts';
import { loadConfig } from '../../../src/cli/configFile.ts';
import { initVariables } from '../../../src/cli/init/initArguments.ts';
import { initialize } from '../../../src/cli/init/initCommand.ts';
import { initMessages } from '../../../src/cli/init/initMessages.ts';
import { openTerminalPrompter } from '../../../src/cli/init/prompter.ts';
import { readServiceAddress } from '../../../src/cli/service/serviceAddress.ts';
import { withStore } from '../../../src/cli/withStore.ts';
import { ownerPermissions } from '../../../src/contract/access/rolePermissions.ts';
import { placeholderToken } from '../../../src/contract/config/pveToken.ts';
import { uniqueVmidsCommand } from '../../../src/contract/config/pveumCommands.ts';
import { enableWritesPhrase } from '../../../src/contract/intent/settings.ts';
import { HttpConnection } from '../../../src/http/httpConnection.ts';
import type { TlsTrust } from '../../../src/http/tlsConnect.ts';
import { type SimulatedCluster, type Simulator, startSimulator } from '../../../src/simulator/simulator.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { blockFor, pasteBlock } from '../../support/pasteBlock.ts';
import { aggregatorBundle, startProgram } from '../../support/processes.ts';
import { captureOutput, runCommand } from '../../support/runCommand.ts';

describe('setting up an aggregator', () => {
  let simulator: Simulator;
  let first: SimulatedCluster;
  let second: SimulatedCluster;
  let folder: string;
  let file: string;
  before(async () => {
    simulator = await startSimulator({
      clusters: ['north', 'south'],
      nodes: 3,
      guests: 4,
      ha: 1,
      noActivity: true,
      unauthorizedDelayMs: 0,
      perNodeAddresses: process.platform === 'linux',
    });
    [first = assert.fail(), second = assert.fail()] = simulator.clusters;
  });
  after(() => simulator.close());
  beforeEach(() => {
    folder = mkdtempSync(path.join(tmpdir(), 'proxbox-setup-'));
    file = path.join(folder, 'aggregator.yaml');
  });
  afterEach(() => rmSync(folder, { recursive: true }));

  const check = async (...more: string[]) => {
    const { code, stdout } = await runCommand(['check', '--config', file, '--json', ...more]);
    const { checks } = JSON.parse(stdout) as { checks: CheckResult[] };
    return {
      code,
      stdout,
      failed: checks.filter(({ state }) => state === 'failed').map(({ subject }) => subject),
    };
  };

  describe('init', () => {
    const init = (more: readonly string[], environment: Record<string, string> = {}) =>
      runCommand(['init', '--config', file, '--no-input', '--url', first.url, ...more], {
        [initVariables.token]: first.token,
        ...environment,
      });
    const trust = (): string[] => ['--fingerprint', first.fingerprint ?? ''];

    /** Answers the questions in order. */
    const answering = (answers: string[], hidden: string[] = []) => ({
      ask: async () => answers.shift() ?? assert.fail('too many questions'),
      askSecret: async () => hidden.shift() ?? assert.fail('too many questions'),
    });

    it('creates a working configuration without secrets, and prints only the key', async () => {
      const hook = "https://chat.example.net/hooks/a#b'c";
      const { code, stdout, stderr } = await init([...trust(), '--channel', 'webhook'], {
        [initVariables.channelUrl]: hook,
      });
      assert.equal(code, 0, stderr);
      for (const secret of [first.token.split('=')[1] ?? '', hook, stdout.trim()])
        assert.ok(!`${readFileSync(file, 'utf8')}${stderr}`.includes(secret));
      for (const name of readdirSync(folder))
        assert.equal(statSync(path.join(folder, name)).mode & 0o077, 0, name);
      const config = loadConfig(file);
      assert.partialDeepStrictEqual(config.notifications.channels, [
        { type: 'webhook', target: { url: hook } },
      ]);
      const [key] = await withStore(config, ({ keys }) => keys.list());
      assert.ok(matchesDigest(stdout.trim(), key?.digest ?? ''));
      const { name, endpoints = [] } = config.clusters[0] ?? {};
      assert.deepEqual([name, endpoints.length], ['north', process.platform === 'linux' ? 3 : 1]);
      assert.ok(endpoints.every(({ fingerprint, clusterCa }) => fingerprint === null && clusterCa !== null));
      assert.partialDeepStrictEqual(await check(), { code: 0 });
    });

    it('asks for everything in a terminal, and asks again after an invalid answer', async () => {
      const [id = '', secret = ''] = first.token.split('=');
      const port = await freePort();
      const answers = [
        'root',
        '',
        '',
        'not a host',
        `${first.url}/#v1:0:18`,
        id,
        'y',
        'pager',
        'email',
        'me@example.net',
        'ops@example.net',
        'y',
        'http://proxbox.example.net',
        `proxbox.example.net:${port}`,
      ];
      const prompter = answering(answers, [secret, 'smtp://me:p%23ss@mail.example.net:2525']);
      await captureOutput(() => initialize({ config: file, discover: false, input: true }, prompter));
      assert.partialDeepStrictEqual(loadConfig(file).notifications.channels, [
        {
          target: { port: 2525, login: { username: 'me', password: 'p#ss' }, to: ['ops@example.net'] },
        },
      ]);
      assert.equal(loadConfig(file).publicUrl, `https://proxbox.example.net:${port}`);
    });

    it('asks again after a wrong secret, with the same commands and no second comparison of fingerprints', async () => {
      const [id = '', secret = ''] = first.token.split('=');
      const options = {
        config: file,
        url: [first.url],
        access: 'watch',
        logs: false,
        channel: 'none',
        https: 'none',
      } as const;
      const { stderr } = await captureOutput(() =>
        initialize(
          { ...options, discover: false, input: true },
          answering([id, 'y', id], [placeholderToken.secret, secret]),
        ),
      );
      assert.equal(stderr.match(/^pveum user add/gm)?.length, 1);
      assert.equal((await check()).code, 0);
    });

    it('does not ask for another token if the address does not respond', async () => {
      const url = `https://127.0.0.1:${await freePort()}`;
      await assert.rejects(
        captureOutput(() =>
          initialize({ config: file, discover: false, input: true }, answering(['', '', url, first.token])),
        ),
        ({ message }: Error) => message.startsWith(url),
      );
    });

    it('stays on loopback without a question if a script in a terminal gives all values', async () => {
      const options = {
        config: file,
        url: [first.url],
        fingerprint: first.fingerprint ?? '',
        channel: 'none',
      };
      await captureOutput(() =>
        initialize({ ...options, discover: false, input: true }, answering([first.token])),
      );
      const { listen, tls, publicUrl } = loadConfig(file);
      assert.deepEqual([listen, tls, publicUrl], [{}, null, null]);
    });

    it('serves HTTPS with the certificate whose fingerprint it printed, and leads browsers to the console', async () => {
      const port = await freePort();
      const { code, stderr } = await init([...trust(), '--https', `localhost:${port}`]);
      assert.equal(code, 0, stderr);
      assert.ok(stderr.includes(`https://localhost:${port}/ui/`), stderr);
      assert.equal(statSync(path.join(folder, 'aggregator.key.pem')).mode & 0o077, 0);
      const fingerprint = /(?:[0-9A-F]{2}:){31}[0-9A-F]{2}/.exec(stderr)?.[0] ?? assert.fail(stderr);
      const caPem = readFileSync(path.join(folder, 'aggregator.cert.pem'), 'utf8');
      const get = (host: string, trust: TlsTrust, accept: string) => {
        const http = new HttpConnection({
          origin: `https://${host}:${port}`,
          trust,
          maxSockets: 1,
          maxBodyBytes: 10_000,
        });
        return http
          .request({ method: 'GET', path: '/', headers: { accept }, timeoutMs: 30_000 })
          .finally(() => http.dispose());
      };
      const aggregator = await startProgram(aggregatorBundle, ['--config', file], {
        env: { RUNTIME_DIRECTORY: folder },
      });
      try {
        const page = await get('localhost', { mode: 'pinned', fingerprint }, 'text/html,*/*;q=0.8');
        assert.deepEqual([page.status, page.headers.location], [302, 'ui/']);
        const identity = await get('127.0.0.1', { mode: 'customCa', caPem }, '*/*');
        assert.match(JSON.parse(identity.body).message, /^Proxbox Backend/);
        assert.partialDeepStrictEqual(readServiceAddress(folder), {
          fingerprint,
          publicUrl: `https://localhost:${port}`,
        });
      } finally {
        await aggregator.stop();
      }
    });

    it('creates nothing for an unusable HTTPS address or a port that is in use', async () => {
      const taken = `localhost:${new URL(simulator.admin.url).port}`;
      for (const address of [
        '',
        'a b',
        'http://a',
        'https://a/path',
        'me:pw@a',
        'a:0',
        'a:70000',
        '0.0.0.0',
        '*.a',
        taken,
      ])
        assert.equal((await init([...trust(), '--https', address])).code, 2, address);
      assert.deepEqual(readdirSync(folder), []);
    });

    const typing = (keys: string) =>
      captureOutput(() => {
        const input = new PassThrough();
        const terminal = openTerminalPrompter(input);
        const ask = (question: string) => {
          if (input.writable) input.end(`\n\n${keys}`);
          return terminal.ask(question);
        };
        return initialize(
          { config: file, url: [first.url], discover: false, input: true },
          { ...terminal, ask },
        );
      });

    for (const [name, paste] of Object.entries({
      'a table':
        '┌─┬─┐\n│ key │ value │\n╞═╪═╡\n│ full-tokenid │ ID │\n│ info │ {} │\n│ value │ SECRET │\n└─┴─┘',
      'an ASCII table': '+-+-+\r\n| full-tokenid | ID |\r\n+=+=+\r\n| value | SECRET |\r\n+-+-+\r\n',
      'one line': 'ID=SECRET\n',
      'two values with borders': '│ ID │\nSECRET│\n',
    }))
      it(`accepts a token pasted as ${name}, without showing its secret`, async () => {
        const [id = '', secret = ''] = first.token.split('=');
        const { stderr } = await typing(`${paste.replace('ID', id).replace('SECRET', secret)}y\nnone\nn\n`);
        assert.ok(!stderr.includes(secret));
        assert.equal((await check()).code, 0);
      });

    it('creates nothing after Ctrl+C, even if all questions were answered', async () => {
      await assert.rejects(typing(`${first.token}\ny\nnone\nn\n\x03`), { message: initMessages.canceled() });
      assert.deepEqual(readdirSync(folder), []);
    });

    it('does not send the token to a certificate that was not accepted', async () => {
      const received = () => JSON.stringify(simulator.requests.get('north')?.counts);
      const before = received();
      const unconfirmed = await init([]);
      assert.equal(unconfirmed.code, 2);
      assert.ok(unconfirmed.stderr.includes(first.fingerprint ?? assert.fail()));
      assert.equal((await init(['--fingerprint', second.fingerprint ?? ''])).code, 2);
      await assert.rejects(
        captureOutput(() =>
          initialize(
            { config: file, discover: false, input: true },
            answering(['', '', first.url, first.token, '']),
          ),
        ),
        { message: initMessages.notTrusted() },
      );
      assert.equal(received(), before);
      assert.deepEqual(readdirSync(folder), []);
    });

    it('reports an unusable store before it asks anything', async () => {
      const url = `postgres://ops@${encodeURIComponent(folder)}/none`;
      const { stderr } = await runCommand(['init', '--config', file, '--no-input'], {
        [initVariables.storeUrl]: url,
      });
      assert.ok(stderr.includes(initVariables.storeUrl), stderr);
    });

    const addCluster = ({ url, fingerprint, token }: SimulatedCluster, ...more: string[]) =>
      runCommand(
        [
          'add-cluster',
          '--config',
          file,
          '--no-input',
          '--url',
          url,
          '--fingerprint',
          fingerprint ?? '',
          ...more,
        ],
        { [initVariables.token]: token },
      );

    const readAccess = () =>
      withStore(loadConfig(file), async ({ keys, settings }) => {
        const current = await settings.read();
        return {
          permissions: (await keys.list())[0]?.permissions,
          writable: current.endpoints.flatMap((row) =>
            current.netbox_to_proxmox_enabled && row.allow_writes ? row.cluster : [],
          ),
          selfApproval: current.intent_apply_authorization_self_approve_allowed,
        };
      });

    it('gives an unchanged script the released key, and no write access', async () => {
      await init(trust());
      assert.deepEqual(await readAccess(), {
        permissions: ['view', 'admin'],
        writable: [],
        selfApproval: false,
      });
    });

    it('enables writes only with the phrase, and only for the cluster that it adds', async () => {
      for (const more of [
        ['--access', 'root'],
        ['--access', 'full', '--enable-writes', 'yes'],
        ['--enable-writes', enableWritesPhrase],
      ])
        assert.notEqual((await init([...trust(), ...more])).code, 0);
      await init([...trust(), '--access', 'full']);
      assert.deepEqual(await readAccess(), {
        permissions: ownerPermissions,
        writable: [],
        selfApproval: false,
      });
      await addCluster(second, '--access', 'operate', '--enable-writes', enableWritesPhrase);
      assert.deepEqual((await readAccess()).writable, ['south']);
    });

    it('offers unique VMIDs, write access and self-approval after a level that can make changes', async () => {
      const token = await pasteBlock(simulator, first.name, blockFor('operate'));
      const answers = ['Full', 'y', 'y', first.url, token, 'y', 'yes', enableWritesPhrase, 'y', 'none', 'n'];
      const { stderr } = await captureOutput(() =>
        initialize({ config: file, discover: false, input: true }, answering(answers)),
      );
      assert.match(stderr, /^pveum role modify .*Sys\.Modify.*Sys\.Syslog/m);
      assert.ok(stderr.includes(uniqueVmidsCommand));
      assert.match(stderr, messagePattern(initMessages.tokenIncomplete));
      assert.deepEqual(await readAccess(), {
        permissions: ownerPermissions,
        writable: ['north'],
        selfApproval: true,
      });
    });

    it('is extended by a cluster, and keeps its comments', async () => {
      await init(trust());
      writeFileSync(file, `# ours\n${readFileSync(file, 'utf8')}`);
      assert.equal((await addCluster(second)).code, 0);
      assert.deepEqual(
        loadConfig(file).clusters.map(({ name }) => name),
        ['north', 'south'],
      );
      assert.match(readFileSync(file, 'utf8'), /^# ours/);
      assert.equal((await check()).code, 0);
    });

    it('refuses a cluster or a name that is already configured', async () => {
      await init([...trust(), '--no-discover']);
      const before = readFileSync(file, 'utf8');
      assert.equal((await addCluster(first, '--name', 'again')).code, 2);
      const otherNode = { ...first, ...first.endpoints.at(-1) };
      assert.equal((await addCluster(otherNode, '--name', 'again', '--no-discover')).code, 2);
      assert.equal((await addCluster(second, '--name', 'North')).code, 2);
      assert.equal(readFileSync(file, 'utf8'), before);
    });

    const addWebhook = () =>
      runCommand(['add-channel', '--config', file, '--no-input', '--channel', 'webhook'], {
        [initVariables.channelUrl]: 'https://chat.example.net/hook',
      });

    it('adds a channel to a section that has only comments, in a file from Windows', async () => {
      writeFileSync(file, '\ufeffnotifications: # später\r\n  # channels: []\r\nclusters: []\r\n', 'utf16le');
      assert.equal((await addWebhook()).code, 0);
      assert.equal(loadConfig(file).notifications.channels.length, 1);
      assert.match(readFileSync(file, 'utf8'), /# später.*# channels/s);
    });

    it('does not rewrite a secrets file that it cannot decode', async () => {
      const secrets = path.join(folder, 'secrets');
      writeFileSync(file, 'clusters: []\nsecretsFile: secrets');
      writeFileSync(secrets, 'OLD=grün', 'latin1');
      assert.equal((await addWebhook()).code, 2);
      assert.equal(readFileSync(secrets, 'latin1'), 'OLD=grün');
    });

    it('sends advisories through an added channel only on request', async () => {
      writeFileSync(file, 'clusters: []\n');
      await addWebhook();
      await runCommand(['add-channel', '--config', file, '--channel', 'ntfy', '--advisories'], {
        [initVariables.channelUrl]: 'https://ntfy.example.net/topic',
      });
      assert.deepEqual(
        loadConfig(file).notifications.channels.map(({ advisories }) => advisories),
        [undefined, true],
      );
    });

    it('gives two added channels of one type their own secrets', async () => {
      file = path.join(folder, 'own.json');
      writeFileSync(file, '{"$schema": "schema.json", "clusters": []}');
      const channels = ['a', 'b'].map((name) => ({
        name,
        target: { url: `https://chat.example.net/${name}` },
      }));
      for (const { name, target } of channels)
        await runCommand(
          ['add-channel', '--config', file, '--no-input', '--channel', 'webhook', '--name', name],
          { [initVariables.channelUrl]: target.url },
        );
      assert.partialDeepStrictEqual(loadConfig(file).notifications.channels, channels);
      const { secretsFile } = JSON.parse(readFileSync(file, 'utf8'));
      assert.equal(statSync(path.join(folder, secretsFile)).mode & 0o077, 0);
    });

    it('changes nothing if one of its files exists', async () => {
      for (const name of ['aggregator.yaml', 'aggregator.secrets.env', 'aggregator.db']) {
        writeFileSync(path.join(folder, name), 'precious');
        assert.equal((await init(trust())).code, 2);
        assert.deepEqual(readdirSync(folder), [name]);
        assert.equal(readFileSync(path.join(folder, name), 'utf8'), 'precious');
        rmSync(path.join(folder, name));
      }
    });

    it('leaves no file behind if the token or the store fails', async () => {
      const noServer = `postgres://ops:pass-word@${encodeURIComponent(folder)}/none`;
      const environments: Record<string, string>[] = [
        { [initVariables.token]: 'root@pam!x=wrong-secret' },
        { [initVariables.storeUrl]: noServer },
      ];
      for (const environment of environments) {
        const { code, stdout, stderr } = await init(trust(), environment);
        assert.deepEqual([code, stdout, readdirSync(folder)], [2, '', []]);
        assert.doesNotMatch(stderr, /wrong-secret|pass-word/);
      }
    });
  });

  describe('check', () => {
    const endpointOf = ({ url, fingerprint, token }: SimulatedCluster) => ({ url, fingerprint, token });
    const write = (endpoints: readonly object[], more: object = {}): void =>
      writeFileSync(
        file,
        JSON.stringify({ clusters: [{ name: 'main', endpoints }], callDeadlineMs: 60_000, ...more }),
      );

    it('warns about a comment after a secret, but not about a quoted value', async () => {
      write([endpointOf(first)], { secretsFile: 'secrets' });
      writeFileSync(
        path.join(folder, 'secrets'),
        "ONE=a # old\nTWO='a # b'\nTHREE='a' # old\nFOUR=a#b\n# note\n",
      );
      assert.deepEqual((await check('--offline')).stdout.match(/\b(ONE|TWO|THREE|FOUR)\b/g), [
        'ONE',
        'THREE',
      ]);
    });

    it('tests every endpoint, although the first one works', async () => {
      const { url, fingerprint } = first.endpoints.at(-1) ?? assert.fail();
      write([endpointOf(first), { url, fingerprint, token: 'root@pam!old=expired-secret' }]);
      const { code, failed, stdout } = await check();
      assert.deepEqual([code, failed], [1, [`main ${url}`]]);
      assert.doesNotMatch(stdout, /expired-secret/);
      assert.equal((await check('--offline')).code, 0);
    });

    it('fails for endpoints of different clusters', async () => {
      write([endpointOf(first), endpointOf(second)]);
      assert.deepEqual((await check()).failed, ['main']);
    });

    it('names a missing privilege', async () => {
      const reply = await fetch(`${simulator.admin.url}/clusters/north/tokens`, {
        method: 'POST',
        headers: { authorization: `Bearer ${simulator.admin.token}` },
        body: JSON.stringify({
          action: 'set',
          id: `${first.token.split('=')[0]}-2`,
          permissions: [{ path: '/', privileges: ['Sys.Audit'] }],
        }),
      });
      write([{ ...endpointOf(first), token: ((await reply.json()) as { token: string }).token }]);
      const { code, stdout } = await check();
      assert.equal(code, 1);
      assert.match(stdout, /VM\.Audit/);
    });

    it('never creates the store, and fails for one that cannot be used', async () => {
      const sqlite = path.join(folder, 'store.db');
      write([endpointOf(first)], { store: { sqlite } });
      assert.deepEqual([(await check()).code, existsSync(sqlite)], [0, false]);
      write([endpointOf(first)], { store: { sqlite, mustExist: true } });
      assert.deepEqual((await check()).failed, ['store']);
      writeFileSync(sqlite, 'this is not a database, but it is long enough to look like one');
      write([endpointOf(first)], { store: { sqlite } });
      assert.deepEqual((await check()).failed, ['store']);
    });

    it('exits with 2 for an invalid configuration or secrets file', async () => {
      write([endpointOf(first)], { apiKeys: [{ key: 'k'.repeat(32), clusters: ['mian'] }] });
      assert.partialDeepStrictEqual(await check(), { code: 2, failed: ['configuration'] });
      writeFileSync(path.join(folder, 'secrets.env'), '# comment\na-secret-without-a-name\n');
      write([endpointOf(first)], { secretsFile: 'secrets.env' });
      const { code, stdout } = await check();
      assert.equal(code, 2);
      assert.doesNotMatch(stdout, /a-secret/);
    });
  });
});
