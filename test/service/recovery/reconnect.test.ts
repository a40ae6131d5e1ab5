import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { stringify } from 'yaml';
import { freePort } from '../../../scripts/lib/processes.ts';
import { openAggregator } from '../../../src/aggregator/openAggregator.ts';
import { systemClock } from '../../../src/base/clock.ts';
import { nullLogger } from '../../../src/base/logger.ts';
import { loadConfig } from '../../../src/cli/configFile.ts';
import { initVariables } from '../../../src/cli/init/initArguments.ts';
import { reconnect } from '../../../src/cli/init/reconnectCommand.ts';
import { privilegesOf } from '../../../src/contract/config/accessLevels.ts';
import { formatPveToken, placeholderToken } from '../../../src/contract/config/pveToken.ts';
import { reconnectMessages } from '../../../src/contract/config/reconnectMessages.ts';
import { type SimulatedCluster, type Simulator, startSimulator } from '../../../src/simulator/simulator.ts';
import { blockFor, pasteBlock } from '../../support/pasteBlock.ts';
import { Pveum } from '../../support/pveum.ts';
import { captureOutput, runCommand } from '../../support/runCommand.ts';

describe('reconnecting a reinstalled host', () => {
  let simulator: Simulator;
  let host: SimulatedCluster;
  let other: SimulatedCluster;
  let file: string;
  before(async () => {
    simulator = await startSimulator({
      clusters: ['new', 'other'],
      nodes: 1,
      guests: 0,
      ha: 0,
      noActivity: true,
      unauthorizedDelayMs: 0,
    });
    [host = assert.fail(), other = assert.fail()] = simulator.clusters;
  });
  after(() => simulator.close());
  beforeEach(() => {
    file = path.join(mkdtempSync(path.join(tmpdir(), 'proxbox-reconnect-')), 'aggregator.yaml');
  });
  afterEach(() => rmSync(path.dirname(file), { recursive: true }));

  const oldEndpoint = (url = host.url) => ({
    url,
    token: 'old@pve!old=secret',
    fingerprint: other.fingerprint,
  });
  function configure(endpoints: object[], ...more: object[]): string {
    const text = `# Our hosts\n${stringify({ clusters: [{ name: 'home', endpoints }, ...more] })}`;
    writeFileSync(file, text, { mode: 0o600 });
    return text;
  }
  const run = (flags: string[], token = host.token) =>
    runCommand(['reconnect', '--config', file, '--no-input', '--name', 'home', ...flags], {
      [initVariables.token]: token,
    });
  const trust = () => ['--fingerprint', host.fingerprint ?? ''];

  it('asks for the fingerprint, then for a token until one works, and keeps the rest of the configuration', async () => {
    configure([oldEndpoint()]);
    const answers = ['y', formatPveToken(placeholderToken), host.token];
    const ask = async () => answers.shift() ?? assert.fail('too many questions');
    await captureOutput(() =>
      reconnect({ config: file, access: 'full', discover: true, input: true }, { ask, askSecret: ask }),
    );
    assert.partialDeepStrictEqual(loadConfig(file).clusters, [
      { name: 'home', endpoints: [{ credential: { token: host.token }, fingerprint: null }] },
    ]);
    assert.match(readFileSync(file, 'utf8'), /^# Our hosts/);
    assert.ok(!readFileSync(file, 'utf8').includes(host.token));
    assert.equal((await run([])).code, 0);
  });

  it('says that a new token will not read logs, unless that was chosen', async () => {
    configure([oldEndpoint()]);
    const isSaid = async (...flags: string[]) =>
      (await run([...trust(), '--access', 'full', ...flags], '')).stderr.includes(
        reconnectMessages.withoutLogs(),
      );
    assert.deepEqual([await isSaid(), await isSaid('--logs')], [true, false]);
  });

  it('keeps a token that works with a changed certificate, and sends it only after the confirmation', async () => {
    configure([{ url: host.url, tokenEnv: 'HOME_TOKEN', fingerprint: other.fingerprint }]);
    writeFileSync(file, `${readFileSync(file, 'utf8')}secretsFile: secrets.env\n`);
    const secrets = `HOME_TOKEN=${host.token}\n`;
    const secretsFile = path.join(path.dirname(file), 'secrets.env');
    writeFileSync(secretsFile, secrets, { mode: 0o600 });
    const received = () => JSON.stringify(simulator.requests.get('new')?.counts);
    const before = received();
    const ask = async () => {
      assert.equal(received(), before);
      return 'y';
    };
    const { stderr } = await captureOutput(() =>
      reconnect({ config: file, discover: true, input: true }, { ask, askSecret: async () => assert.fail() }),
    );
    assert.ok(stderr.includes(reconnectMessages.tokenKept({ name: 'home' })), stderr);
    assert.doesNotMatch(stderr, /pveum|proxbox recover/);
    assert.equal(readFileSync(secretsFile, 'utf8'), secrets);
    assert.equal((await runCommand(['check', '--config', file])).code, 0);
  });

  it('replaces a working token that has less access than the options ask for', async () => {
    configure([{ ...oldEndpoint(), token: await pasteBlock(simulator, 'new', blockFor('watch')) }]);
    assert.match((await run([...trust(), '--access', 'full'], '')).stderr, /^pveum /m);
    assert.equal((await run([...trust(), '--access', 'watch'], '')).code, 0);
  });

  for (const choice of [
    { level: 'full', readsLogs: true },
    { level: 'operate', readsLogs: false },
  ] as const)
    it(`gives the new token the former access ${choice.level}, and its choice about logs`, async () => {
      const token = await pasteBlock(simulator, 'new', blockFor(choice.level, choice.readsLogs));
      const store = { sqlite: path.join(path.dirname(file), 'store.db') };
      const save = (endpoint: object) =>
        writeFileSync(file, stringify({ store, clusters: [{ name: 'home', endpoints: [endpoint] }] }));
      const watch = async () => {
        const aggregator = await openAggregator({
          config: loadConfig(file),
          clock: systemClock,
          logger: nullLogger,
          random: Math.random,
          allowedHosts: [],
        });
        await aggregator.collector.refresh('home');
        await aggregator.alarms.ensureCurrent();
        await aggregator.dispose();
      };
      save({ url: host.url, token, fingerprint: host.fingerprint });
      await watch();
      // The aggregator restarts while the host is lost.
      save(oldEndpoint());
      await watch();
      const granted = async (...flags: string[]) => {
        const { stderr } = await run([...trust(), ...flags], '');
        const id = /--tokens '([^']+)'/.exec(stderr)?.[1] ?? assert.fail(stderr);
        return new Pveum().paste(stderr, '9').permissionsOf(id)[0]?.privileges;
      };
      assert.deepEqual(await granted(), privilegesOf(choice));
      assert.deepEqual(await granted('--access', 'watch'), privilegesOf({ ...choice, level: 'watch' }));
      assert.deepEqual(await granted('--no-logs'), privilegesOf({ ...choice, readsLogs: false }));
    });

  it('changes nothing without the right fingerprint and token, even if verification was off', async () => {
    const text = configure([{ ...oldEndpoint(), fingerprint: undefined, verifyTls: false }]);
    assert.ok((await run([])).stderr.includes(host.fingerprint ?? ''));
    assert.notEqual((await run(['--fingerprint', other.fingerprint ?? ''])).code, 0);
    assert.notEqual((await run(trust(), formatPveToken(placeholderToken))).code, 0);
    assert.equal(readFileSync(file, 'utf8'), text);
  });

  it('does not leave a cluster that still runs for one reinstalled node', async () => {
    const text = configure([oldEndpoint(), oldEndpoint(other.url)]);
    assert.ok((await run(trust())).stderr.includes(other.url));
    assert.equal(readFileSync(file, 'utf8'), text);
  });

  it('takes a new address, unless another cluster has it', async () => {
    const gone = oldEndpoint(`https://127.0.0.1:${await freePort()}`);
    configure([gone], { name: 'spare', endpoints: [oldEndpoint()] });
    assert.match((await run(['--url', host.url, ...trust()])).stderr, /spare/);
    configure([gone]);
    assert.equal((await run(['--url', host.url, ...trust()])).code, 0);
    assert.deepEqual(
      loadConfig(file).clusters[0]?.endpoints.map(({ url }) => url),
      [host.url],
    );
  });
});
