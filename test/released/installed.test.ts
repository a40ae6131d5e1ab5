import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { cacheDir, cleanNpmEnv } from '../../scripts/lib/base.mjs';
import { setUpNode } from '../../scripts/lib/node.mjs';
import { buildNpmArchive } from '../../scripts/lib/npmArchive.ts';
import type { GuestQueryResult } from '../../src/contract/model/fleetQueries.ts';
import { copyAsRepository } from '../support/copyAsRepository.ts';
import { callTool, connectMcp } from '../support/mcpClient.ts';
import { type PostgresServer, startPostgres } from '../support/postgresServer.ts';
import { startProgram } from '../support/processes.ts';

const {
  dependencies: _runtime,
  bundleDependencies: _bundled,
  devDependencies: _tools,
  ...manifest
} = createRequire(import.meta.url)('../../package.json');
const { version } = manifest;

function run(command: string, args: readonly string[], cwd: string, env: NodeJS.ProcessEnv = {}): string {
  const result = spawnSync(command, args, { cwd, env: { ...cleanNpmEnv(), ...env }, encoding: 'utf8' });
  assert.equal(result.status, 0, result.stderr);
  return result.stdout;
}

const commandIn = (folder: string, name: string): string => path.join(folder, 'node_modules', '.bin', name);

/** Returns the source and test files in an installation, of which there should be none. */
function sourceIn(folder: string): readonly string[] {
  const files = readdirSync(path.join(folder, 'node_modules'), { recursive: true, encoding: 'utf8' });
  return files.filter((name) => /\.ts$|\btest\b|\bextension\b/.test(name));
}

async function assertClientsAgree(folder: string, url: string, key: string): Promise<void> {
  const client = await connectMcp(url, key);
  const { result } = JSON.parse(await callTool(client, 'search_guests').finally(() => client.close()));
  const listed = run(process.execPath, [commandIn(folder, 'proxbox'), 'guests', '--json'], folder, {
    PROXBOX_URL: url,
    PROXBOX_API_KEY: key,
  });
  const states = ({ guests }: GuestQueryResult) => guests.map(({ vmid, state }) => [vmid, state]);
  assert.ok(result.total > 0);
  assert.deepEqual(states(JSON.parse(listed)), states(result));
}

/** Runs the installed simulator and aggregator, creates a key, and returns the quorum state that the API reports. */
async function quorumReadIn(
  folder: string,
  store: object,
  node = process.execPath,
): Promise<boolean | undefined> {
  const simulator = await startProgram(commandIn(folder, 'proxbox-simulator'), [
    '--clusters',
    'lab',
    '--calm',
  ]);
  const { clusters } = simulator.ready as {
    clusters: { url: string; token: string; fingerprint: string }[];
  };
  const config = path.join(folder, 'aggregator.json');
  const endpoints = clusters.map(({ url, token, fingerprint }) => ({ url, token, fingerprint }));
  writeFileSync(config, JSON.stringify({ clusters: [{ name: 'lab', endpoints }], store }));
  const created = spawnSync(
    process.execPath,
    [commandIn(folder, 'proxbox-aggregator'), 'keys', 'bootstrap', '--config', config, '--actor', 'nils'],
    { encoding: 'utf8' },
  );
  assert.match(created.stdout, /^pbx_\S+\n$/, created.stderr);
  const aggregator = await startProgram(
    commandIn(folder, 'proxbox-aggregator'),
    ['--config', config, '--port', '0'],
    { node },
  );
  try {
    const { url } = aggregator.ready as { url: string };
    const response = await fetch(`${url}/proxmox/cluster/ha/status`, {
      headers: { 'x-proxbox-api-key': created.stdout.trim() },
    });
    const rows = (await response.json()) as { type: string; quorate: boolean }[];
    const script = await fetch(`${url}/ui/main.js`, { headers: { 'accept-encoding': 'br' } });
    const file = path.join(folder, 'node_modules', manifest.name, 'dist/programs/web/main.js');
    assert.ok((await script.text()) === readFileSync(file, 'utf8'));
    assert.equal(Number(script.headers.get('content-length')), readFileSync(`${file}.br`).length);
    await assertClientsAgree(folder, url, created.stdout.trim());
    return rows.find(({ type }) => type === 'quorum')?.quorate;
  } finally {
    await aggregator.stop();
    await simulator.stop();
  }
}

describe('the npm package, installed in an empty folder', () => {
  let folder: string;
  let server: PostgresServer;

  before(async () => {
    folder = mkdtempSync(path.join(tmpdir(), 'proxbox-installed-'));
    const archive = path.basename(await buildNpmArchive(folder));
    writeFileSync(path.join(folder, 'package.json'), '{}');
    run('npm', ['install', '--offline', '--ignore-scripts', '--silent', `./${archive}`], folder);
    server = await startPostgres();
  });
  after(async () => {
    await server.stop();
    rmSync(folder, { recursive: true, force: true });
  });

  it('contains only built programs and has no dependencies', () => {
    assert.deepEqual(sourceIn(folder), []);
    assert.deepEqual(
      readdirSync(path.join(folder, 'node_modules')).filter((name) => !name.startsWith('.')),
      ['proxbox-operator-console'],
    );
  });

  it('keeps the server out of the proxbox command', () => {
    const programs = path.join(folder, 'node_modules', manifest.name, 'dist', 'programs');
    const hasServer = (name: string) =>
      /fastify|kysely/.test(readFileSync(path.join(programs, name), 'utf8'));
    assert.deepEqual(['aggregator.js', 'proxbox.js'].map(hasServer), [true, false]);
  });

  it('includes the service unit, the schema, and the notices of the server, the browser console and its font', () => {
    const read = (file: string) =>
      readFileSync(path.join(folder, 'node_modules', manifest.name, file), 'utf8');
    assert.match(read('deploy/proxbox-aggregator.service'), /^ExecStart=/m);
    assert.ok(read('deploy/Containerfile').includes(`VERSION=${version}\n`));
    assert.deepEqual(JSON.parse(read('schemas/proxbox-aggregator.schema.json')).required, ['clusters']);
    for (const name of ['fastify', 'pg', '@modelcontextprotocol/server', '@novnc/novnc', '@vscode/codicons'])
      assert.match(read('dist/programs/THIRD-PARTY-NOTICES.txt'), new RegExp(`^${name} \\d`, 'm'));
  });

  it('bundles only libraries that a production audit sees', () => {
    const { packages } = createRequire(import.meta.url)('../../package-lock.json');
    const audited = Object.entries<{ version: string; dev?: boolean }>(packages)
      .filter(([, entry]) => entry.dev !== true)
      .map(([location, entry]) => `${location.split('node_modules/').at(-1)} ${entry.version}`);
    const notices = path.join(folder, 'node_modules', manifest.name, 'dist/programs/THIRD-PARTY-NOTICES.txt');
    const bundled = readFileSync(notices, 'utf8').match(/(?<=^=+\n)\S+ \d\S*(?=\nLicense: )/gm) ?? [];
    assert.ok(bundled.length > 0);
    assert.deepEqual(
      bundled.filter((library) => !audited.includes(library)),
      [],
    );
  });

  it('runs on the oldest supported Node', async () => {
    const { node } = await setUpNode(Number(/\d+/.exec(manifest.engines.node)));
    assert.equal(await quorumReadIn(folder, { postgres: await server.createDatabase() }, node), true);
  });

  it('prints its version', () => {
    for (const name of ['proxbox', 'proxbox-aggregator', 'proxbox-simulator']) {
      const { stdout } = spawnSync(process.execPath, [commandIn(folder, name), '--version'], {
        encoding: 'utf8',
      });
      assert.equal(stdout, `${version}\n`);
    }
  });

  for (const kind of ['sqlite', 'postgres'])
    it(`reads a simulated cluster with a key from its ${kind} store`, async () => {
      const store =
        kind === 'sqlite'
          ? { sqlite: path.join(folder, 'store.db') }
          : { postgres: await server.createDatabase() };
      assert.equal(await quorumReadIn(folder, store), true);
    });

  it('reports the required Node version on an older one', () => {
    const old = `Object.defineProperty(process, 'versions', { value: { ...process.versions, node: '14.21.3' } });`;
    for (const name of ['proxbox', 'aggregator', 'simulator']) {
      const file = path.join(folder, 'node_modules', 'proxbox-operator-console', 'bin', `${name}.cjs`);
      const result = spawnSync(process.execPath, ['-e', `${old} require(${JSON.stringify(file)})`], {
        encoding: 'utf8',
      });
      assert.equal(result.status, 1);
      assert.match(
        result.stderr,
        /^This program requires Node \d+\.\d+\.\d+ or later, but .+ is Node 14\.21\.3\. .+\n$/,
      );
    }
  });
});

describe('the npm package, installed from a Git repository', () => {
  let folder: string;
  /** npm builds in its cache. A cache inside this project lets it find the build tools without downloading them. */
  const npmCache = path.join(cacheDir, 'git-install');

  before(() => {
    folder = mkdtempSync(path.join(tmpdir(), 'proxbox-from-git-'));
    const url = copyAsRepository(path.join(folder, 'repository'), manifest);
    const installDir = path.join(folder, 'place');
    mkdirSync(installDir);
    writeFileSync(path.join(installDir, 'package.json'), '{}');
    run('npm', ['install', '--offline', '--silent', url], installDir, {
      npm_config_cache: npmCache,
      // Required by npm 12.
      npm_config_allow_git: 'root',
    });
  });
  after(() => {
    for (const created of [folder, npmCache]) rmSync(created, { recursive: true, force: true });
  });

  it('is built during installation and reads a simulated cluster', async () => {
    const installDir = path.join(folder, 'place');
    assert.deepEqual(sourceIn(installDir), []);
    assert.equal(await quorumReadIn(installDir, { sqlite: path.join(installDir, 'store.db') }), true);
  });
});
