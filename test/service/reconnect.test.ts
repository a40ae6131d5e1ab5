import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { stringify } from 'yaml';
import { freePort } from '../../scripts/lib/processes.ts';
import { loadConfig } from '../../src/cli/configFile.ts';
import { initVariables } from '../../src/cli/init/initArguments.ts';
import { reconnect } from '../../src/cli/init/reconnectCommand.ts';
import { formatPveToken, placeholderToken } from '../../src/contract/config/pveToken.ts';
import { reconnectMessages } from '../../src/contract/config/reconnectMessages.ts';
import { type SimulatedCluster, type Simulator, startSimulator } from '../../src/simulator/simulator.ts';
import { captureOutput, runCommand } from '../support/runCommand.ts';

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
