import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import https from 'node:https';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { WebSocket } from 'ws';
import { rootDir } from '../../../scripts/lib/base.mjs';
import { findProxy } from '../../../scripts/lib/proxies.mjs';
import { permissions } from '../../../src/contract/intent/permissions.ts';
import { enableWritesPhrase } from '../../../src/contract/intent/settings.ts';
import { maxUploadPartBytes } from '../../../src/contract/operate/uploads.ts';
import { type Certificate, createCa, createNodeCertificate } from '../../../src/simulator/certificate.ts';
import { type Simulator, startSimulator } from '../../../src/simulator/simulator.ts';
import { SocketReader } from '../../support/consoles/socketReader.ts';
import {
  aggregatorBundle,
  freePort,
  type OwnedProcess,
  startOwned,
  startProgram,
  waitUntil,
} from '../../support/processes.ts';
import { configFor } from '../harness.ts';

const name = 'aggregator.example.net';
const key = 'a-key-of-at-least-thirty-two-characters';

/** Returns a proxy's example configuration from the manual. */
function exampleOf(program: string): string {
  const manual = readFileSync(path.join(rootDir, 'docs', 'admin', 'tls.md'), 'utf8');
  const example = manual.split(`\`\`\`${program}\n`)[1]?.split('```')[0];
  assert.ok(example, `docs/admin/tls.md has an example for ${program}`);
  return example;
}

function programOf(name: string): string {
  const file = findProxy(name);
  assert.ok(file, `${name} is not set up on this machine. Run: npm run setup proxies`);
  return file;
}

/** Substitutes this machine's paths and ports into an example. Fails if the example lacks one of the originals. */
function adapted(example: string, changes: Readonly<Record<string, string>>): string {
  return Object.entries(changes).reduce((text, [from, to]) => {
    assert.ok(text.includes(from), `the example says "${from}"`);
    return text.replaceAll(from, to);
  }, example);
}

interface ProxySetup {
  readonly folder: string;
  readonly port: number;
  /** Where the aggregator listens. */
  readonly upstream: string;
}

/** Starts each proxy with its example from the manual. */
const proxies: Readonly<Record<string, (place: ProxySetup) => OwnedProcess>> = {
  nginx({ folder, port, upstream }) {
    const server = adapted(exampleOf('nginx'), {
      'listen 443 ssl': `listen 127.0.0.1:${port} ssl`,
      '/etc/ssl/certs/aggregator.pem': path.join(folder, 'cert.pem'),
      '/etc/ssl/private/aggregator.key': path.join(folder, 'key.pem'),
      '127.0.0.1:8800': upstream,
    });
    // It has no worker processes, which would run as a user who cannot buffer large requests in this folder.
    const file = path.join(folder, 'nginx.conf');
    const temporary = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
      (kind) => `${kind}_temp_path ${path.join(folder, kind)};`,
    );
    writeFileSync(
      file,
      `daemon off; master_process off; pid ${path.join(folder, 'pid')}; error_log stderr; events {}
       http { access_log off; ${temporary.join(' ')} ${server} }`,
    );
    return startOwned(programOf('nginx'), ['-p', folder, '-c', file]);
  },
  caddy({ folder, port, upstream }) {
    const site = adapted(exampleOf('caddy'), {
      [`${name} {`]: `https://${name}:${port} {\nbind 127.0.0.1\ntls ${path.join(folder, 'cert.pem')} ${path.join(folder, 'key.pem')}`,
      '127.0.0.1:8800': upstream,
    });
    const file = path.join(folder, 'Caddyfile');
    writeFileSync(file, `{\nadmin off\nauto_https disable_redirects\n}\n${site}`);
    return startOwned(programOf('caddy'), ['run', '--config', file, '--adapter', 'caddyfile'], {
      env: { HOME: folder, XDG_CONFIG_HOME: folder, XDG_DATA_HOME: folder },
    });
  },
};

describe('an aggregator behind a TLS proxy that is configured as in the manual', () => {
  let folder: string;
  let certificate: Certificate;
  let trusted: string;
  let aggregator: Awaited<ReturnType<typeof startProgram>>;
  let upstream: string;
  let simulator: Simulator;

  before(async () => {
    folder = mkdtempSync(path.join(tmpdir(), 'proxbox-proxy-'));
    const authority = await createCa('proxy');
    trusted = authority.cert;
    certificate = await createNodeCertificate(authority, name, []);
    const config = path.join(folder, 'config.json');
    simulator = await startSimulator({ noActivity: true, clusters: ['lab'] });
    const all = configFor(simulator.clusters, {
      apiKeys: [{ key, actor: 'mira', permissions: [...permissions] }],
      publicUrl: `https://${name}`,
      callDeadlineMs: 5_000,
      store: { sqlite: path.join(folder, 'store.db') },
    });
    writeFileSync(config, JSON.stringify(all));
    aggregator = await startProgram(aggregatorBundle, ['--config', config, '--port', '0']);
    const { url } = aggregator.ready as { url: string };
    upstream = new URL(url).host;
    const switched = await fetch(`${url}/intent/settings`, {
      method: 'PATCH',
      headers: { 'x-proxbox-api-key': key },
      body: JSON.stringify({
        netbox_to_proxmox_enabled: true,
        netbox_to_proxmox_typed_confirmation: enableWritesPhrase,
        endpoints: [{ cluster: 'lab', allow_writes: true }],
      }),
    });
    assert.equal(switched.status, 200);
  });
  after(async () => {
    await aggregator.stop();
    await simulator.close();
    rmSync(folder, { recursive: true, force: true });
  });

  for (const [program, start] of Object.entries(proxies))
    it(`serves requests, the stream, consoles and uploads through ${program}`, async function () {
      if (findProxy(program) === undefined) this.skip();
      const own = path.join(folder, program);
      mkdirSync(own);
      writeFileSync(path.join(own, 'cert.pem'), certificate.cert);
      writeFileSync(path.join(own, 'key.pem'), certificate.key);
      const port = await freePort();
      const proxy = start({ folder: own, port, upstream });
      const headers = { host: name, origin: `https://${name}`, 'x-proxbox-api-key': key };
      const send = (
        route: string,
        { isStream = false, body }: { isStream?: boolean; body?: object } = {},
      ): Promise<{ status: number; text: string }> =>
        new Promise((resolve, reject) => {
          const sent = https.request(
            {
              host: '127.0.0.1',
              port,
              path: route,
              method: body === undefined ? 'GET' : Buffer.isBuffer(body) ? 'PUT' : 'POST',
              servername: name,
              ca: trusted,
              agent: false,
              headers,
            },
            (reply) => {
              let text = '';
              const end = () => resolve({ status: reply.statusCode ?? 0, text });
              reply.setEncoding('utf8').on('data', (chunk: string) => {
                text += chunk;
                if (!isStream || !text.includes('event: snapshot')) return;
                end();
                sent.destroy();
              });
              reply.on('end', end);
            },
          );
          sent.on('error', reject).end(Buffer.isBuffer(body) ? body : JSON.stringify(body));
        });
      try {
        await waitUntil(`${program} to answer`, () => send('/health'), 20_000).catch((error: unknown) =>
          assert.fail(`${error}\n${proxy.output()}`),
        );
        assert.deepEqual((await send('/version')).status, 200);
        assert.match((await send('/fleet/stream', { isStream: true })).text, /event: snapshot/);
        const opened = await send('/consoles', { body: { cluster: 'lab', vmid: 201 } });
        assert.equal(opened.status, 200, opened.text);
        const { console_id: id } = JSON.parse(opened.text) as { console_id: string };
        const options = { headers, ca: trusted, servername: name };
        const socket = new WebSocket(`wss://127.0.0.1:${port}/consoles/${id}`, 'binary', options);
        await new SocketReader(socket).until('dns login: ');
        socket.close();
        const file = { storage: 'nas', filename: `${program}.iso`, size_bytes: 5 * maxUploadPartBytes };
        const started = await send('/uploads', { body: { cluster: 'lab', ...file } });
        const upload = `/uploads/${JSON.parse(started.text).upload_id}`;
        for (let offset = 0; offset < file.size_bytes; offset += maxUploadPartBytes)
          await send(`${upload}?offset=${offset}`, { body: Buffer.alloc(maxUploadPartBytes) });
        assert.equal(JSON.parse((await send(upload)).text).received_bytes, file.size_bytes);
      } finally {
        await proxy.stop();
      }
    });
});
