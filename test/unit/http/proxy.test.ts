import assert from 'node:assert/strict';
import dns from 'node:dns';
import https from 'node:https';
import type { AddressInfo } from 'node:net';
import { mock } from 'node:test';
import { WebSocketServer } from 'ws';
import { HttpConnection } from '../../../src/http/httpConnection.ts';
import type { HttpFailure } from '../../../src/http/httpFailure.ts';
import { httpMessages } from '../../../src/http/httpMessages.ts';
import { bypassesProxy, type ProxyVariables } from '../../../src/http/proxySettings.ts';
import type { TlsTrust } from '../../../src/http/tlsConnect.ts';
import { openWebSocket } from '../../../src/http/webSocket.ts';
import { createCa, createNodeCertificate } from '../../../src/simulator/certificate.ts';
import { TunnelProxy } from '../../support/tunnelProxy.ts';

/** Mocks DNS lookups with these results in turn, repeating the last one. `null` makes a lookup fail. */
function mockDns(...results: readonly (string | null)[]): void {
  let asked = 0;
  mock.method(
    dns,
    'lookup',
    (name: string, options: dns.LookupOptions, done: (...result: unknown[]) => void) => {
      const address = name === '127.0.0.1' ? name : (results[Math.min(asked++, results.length - 1)] ?? null);
      if (address === null)
        process.nextTick(done, Object.assign(new Error('not known'), { code: 'ENOTFOUND' }));
      else process.nextTick(done, null, options.all === true ? [{ address, family: 4 }] : address, 4);
    },
  );
}

describe('bypassing the proxy', () => {
  afterEach(() => mock.restoreAll());

  it('applies to private addresses, including resolved names', async () => {
    for (const host of ['127.0.0.1', '10.1.2.3', '172.31.0.1', '192.168.1.5', '100.64.0.9', '::1', 'fd00::5'])
      assert.equal(await bypassesProxy(host, 8006, {}), true, host);
    for (const host of ['172.32.0.1', '203.0.113.7', '2001:db8::5'])
      assert.equal(await bypassesProxy(host, 8006, {}), false, host);
    mockDns('10.1.2.3', '203.0.113.7', null);
    for (const isDirect of [true, false, false])
      assert.equal(await bypassesProxy('pve.corp.test', 8006, {}), isDirect);
  });

  it('follows NO_PROXY', async () => {
    mockDns('203.0.113.7');
    const isDirect = (host: string, list: string) => bypassesProxy(host, 8006, { no_proxy: list });
    const matching = [
      '*',
      'corp.test',
      '.corp.test',
      '*.Corp.test',
      'a, pve.corp.test:8006',
      '203.0.113.0/24',
      '203.0.113.7',
    ];
    for (const list of matching) assert.equal(await isDirect('pve.corp.test', list), true, list);
    for (const list of [
      ',',
      '.',
      'orp.test',
      'corp.test:443',
      '203.0.114.0/24',
      '203.0.113.7/99',
      '203.0.113.8/',
    ])
      assert.equal(await isDirect('pve.corp.test', list), false, list);
    for (const list of ['2001:db8::5', '[2001:db8::5]:8006', '2001:db8::/32'])
      assert.equal(await isDirect('2001:db8::5', list), true, list);
    assert.equal(await isDirect('203.0.113.7', '113.7'), false);
  });
});

describe('a server behind a proxy', () => {
  const key = 'the-key-that-must-not-leak';
  let server: https.Server;
  let port: number;
  let trust: TlsTrust;
  let proxy: TunnelProxy;
  let proxyAddress: string;

  before(async () => {
    const authority = await createCa('test');
    const certificate = await createNodeCertificate(authority, 'pve.test', []);
    trust = { mode: 'customCa', caPem: authority.cert };
    server = https.createServer(certificate, ({ headers }, response) =>
      response.end(JSON.stringify([headers['x-key'], headers['proxy-authorization']])),
    );
    new WebSocketServer({ server }).on('connection', (socket) =>
      socket.on('message', (data) => socket.send(data)),
    );
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    port = (server.address() as AddressInfo).port;
  });
  after(() => {
    server.close();
    server.closeAllConnections();
  });
  beforeEach(async () => {
    proxy = new TunnelProxy();
    proxyAddress = await proxy.start();
  });
  afterEach(async () => {
    mock.restoreAll();
    await proxy.stop();
  });

  const send = async (variables: ProxyVariables, origin = `https://pve.test:${port}`): Promise<string> => {
    const http = new HttpConnection({ origin, trust, proxy: variables, maxSockets: 1, maxBodyBytes: 1_000 });
    try {
      return (await http.request({ method: 'GET', path: '/', headers: { 'x-key': key }, timeoutMs: 8_000 }))
        .body;
    } finally {
      http.dispose();
    }
  };
  const expectedBody = JSON.stringify([key, null]);

  it('is reached through a tunnel, and neither side sees the credential of the other', async () => {
    mockDns(null);
    assert.equal(await send({ HTTPS_PROXY: `http://mira:p%40ss@${proxyAddress}` }), expectedBody);
    assert.deepEqual(proxy.requests, [
      { target: `pve.test:${port}`, authorization: `Basic ${btoa('mira:p@ss')}` },
    ]);
    assert.ok(proxy.tunneledData.length > 0 && !proxy.tunneledData.includes(key));
  });

  it('must still have a certificate for its name', async () => {
    mockDns(null);
    await assert.rejects(send({ https_proxy: proxyAddress }, `https://other.test:${port}`), {
      code: 'tlsUntrusted',
    });
  });

  it('is reached directly with a private address, or by NO_PROXY', async () => {
    mockDns('127.0.0.1');
    assert.equal(await send({ HTTPS_PROXY: proxyAddress }), expectedBody);
    mock.restoreAll();
    mockDns(null);
    await assert.rejects(send({ HTTPS_PROXY: proxyAddress, NO_PROXY: 'pve.test' }), { code: 'hostNotFound' });
    assert.deepEqual(proxy.requests, []);
  });

  it('is never sent plain HTTP through the proxy', async () => {
    mockDns(null);
    await assert.rejects(send({ HTTPS_PROXY: proxyAddress }, `http://pve.test:${port}`), {
      code: 'hostNotFound',
    });
    assert.deepEqual(proxy.requests, []);
  });

  it('is reached directly when the proxy refuses its port', async () => {
    mockDns(null, '127.0.0.1');
    proxy.rejection = 'HTTP/1.1 403 Forbidden\r\n\r\n';
    assert.equal(await send({ HTTPS_PROXY: proxyAddress }), expectedBody);
    assert.equal(proxy.requests.length, 1);
  });

  it("fails with the proxy's error but not its password if both routes fail", async () => {
    mockDns(null);
    const failureOf = (url: string) =>
      send({ HTTPS_PROXY: url }).then(assert.fail, ({ code, message }: HttpFailure) => `${code}: ${message}`);
    const expected = (proxyError: string) =>
      `unreachable: ${httpMessages.proxyAndDirectFailed({ proxyError, reason: httpMessages.hostNotFound({ endpoint: `pve.test:${port}` }) })}`;
    for (const [refusal, proxyError] of [
      ['HTTP/1.1 407 Who\r\n\r\n', httpMessages.proxyRequiresLogin({ proxy: proxyAddress })],
      [
        'HTTP/1.0 503 No\r\nvia: squid\r\n\r\n<html>',
        httpMessages.proxyRejected({ proxy: proxyAddress, status: 503 }),
      ],
      ['HTTP/1.1 200 Cut off', httpMessages.proxyInvalidResponse({ proxy: proxyAddress })],
      ['x'.repeat(100_000), httpMessages.proxyInvalidResponse({ proxy: proxyAddress })],
    ] as const) {
      proxy.rejection = refusal;
      assert.equal(await failureOf(`http://mira:secret@${proxyAddress}`), expected(proxyError));
    }
    assert.equal(
      await failureOf(`socks5://mira:secret@${proxyAddress}`),
      expected(httpMessages.proxyInvalidUrl()),
    );
    await proxy.stop();
    assert.equal(
      await failureOf(proxyAddress),
      expected(
        httpMessages.proxyUnreachable({
          proxy: proxyAddress,
          reason: httpMessages.connectionRefused({ endpoint: proxyAddress }),
        }),
      ),
    );
  });

  it("is reached by WebSocket through the proxy from the process's environment", async () => {
    mockDns(null);
    const { env } = process;
    process.env = { HTTPS_PROXY: proxyAddress };
    const opening = openWebSocket({
      origin: `https://pve.test:${port}`,
      trust,
      path: '/',
      headers: {},
      protocol: 'binary',
      timeoutMs: 8_000,
      maxMessageBytes: 100,
    });
    process.env = env;
    const socket = await opening;
    socket.send('ls');
    assert.equal(String(await new Promise((resolve) => socket.once('message', resolve))), 'ls');
    socket.terminate();
    assert.equal(proxy.requests.length, 1);
  });
});
