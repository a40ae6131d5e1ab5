import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import https from 'node:https';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { json } from 'node:stream/consumers';
import { WebSocket } from 'ws';
import { ConfigError } from '../../../src/aggregator/config/parseConfig.ts';
import { createCa, createNodeCertificate } from '../../../src/simulator/certificate.ts';
import { serviceKey } from '../harness.ts';
import { startTwoClusters, type TwoClusterService } from '../recovery/twoClusterHarness.ts';

describe('an aggregator with certificate files', () => {
  let folder: string;
  let service: TwoClusterService;
  let ca: string;
  const files = () => ({ certFile: path.join(folder, 'cert.pem'), keyFile: path.join(folder, 'key.pem') });
  const headers = { 'x-proxbox-api-key': serviceKey };

  const renew = async (): Promise<void> => {
    const authority = await createCa('test');
    const { cert, key } = await createNodeCertificate(authority, 'localhost', ['127.0.0.1']);
    ca = authority.cert;
    writeFileSync(files().certFile, cert);
    writeFileSync(files().keyFile, key);
  };
  const send = async (route: string, body?: object, more = {}): Promise<IncomingMessage> => {
    const request = https.request(`${service.url}${route}`, {
      method: body ? 'POST' : 'GET',
      ca,
      agent: false,
      headers: { ...headers, ...more },
    });
    return (await once(request.end(JSON.stringify(body)), 'response'))[0];
  };

  before(async () => {
    folder = mkdtempSync(path.join(tmpdir(), 'proxbox-tls-'));
    await renew();
    service = await startTwoClusters({ tls: files() });
  });
  after(async () => {
    await service.stop();
    rmSync(folder, { recursive: true });
  });

  it('serves requests, secure cookies and consoles over TLS', async () => {
    assert.equal((await send('/me', undefined, { connection: 'upgrade', upgrade: 'h2c' })).statusCode, 200);
    assert.match(
      String((await send('/auth/session', { key: serviceKey })).headers['set-cookie']),
      /^__Host-.*Secure/,
    );
    const opened = (await json(await send('/consoles', { cluster: 'ours', node: 'ours-n01' }))) as {
      console_id: string;
    };
    await once(
      new WebSocket(`${service.url}/consoles/${opened.console_id}`, 'binary', { ca, headers }),
      'open',
    );
  });

  it('uses a renewed certificate after a reload, and refuses a key that does not match', async () => {
    await renew();
    await assert.rejects(send('/me'));
    assert.deepEqual((await service.reload({})).changed, ['tls']);
    for (const cert of [ca, '']) {
      writeFileSync(files().certFile, cert);
      assert.throws(() => service.reload({}), ConfigError);
    }
    assert.deepEqual((await service.reload({ tls: undefined })).restartRequired, ['tls']);
    assert.equal((await send('/me')).statusCode, 200);
  });
});
