import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import https from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import { createCa, createNodeCertificate } from '../../../src/simulator/certificate.ts';

/** Runs in a child process, because a process loads the system CAs only once. */
const childScript = `
  const { HttpConnection } = await import('${new URL('../../../src/http/httpConnection.ts', import.meta.url)}');
  const http = new HttpConnection({ origin: process.argv[1], trust: { mode: 'verified' }, maxSockets: 1, maxBodyBytes: 100 });
  const reply = http.request({ method: 'GET', path: '/', headers: {}, timeoutMs: 20000 });
  process.stdout.write(await reply.then(({ body }) => body, ({ code }) => code));
  http.dispose();`;

describe('a corporate CA', () => {
  it('is trusted only if the system trusts it', async () => {
    const [company, other] = await Promise.all([createCa('company'), createCa('other')]);
    const server = https.createServer(
      await createNodeCertificate(company, 'pve1', []),
      (_request, response) => response.end('answered'),
    );
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const folder = mkdtempSync(path.join(tmpdir(), 'authorities-'));
    const resultWith = async (name: string, pem: string): Promise<string> => {
      const file = path.join(folder, name);
      writeFileSync(file, pem);
      const origin = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
      const args = ['--use-bundled-ca', '--input-type=module', '-e', childScript, origin];
      return (await promisify(execFile)(process.execPath, args, { env: { SSL_CERT_FILE: file } })).stdout;
    };
    try {
      const results = await Promise.all([
        resultWith('company.pem', company.cert),
        resultWith('other.pem', other.cert),
      ]);
      assert.deepEqual(results, ['answered', 'tlsUntrusted']);
    } finally {
      server.close();
      rmSync(folder, { recursive: true });
    }
  });
});
