import assert from 'node:assert/strict';
import { once } from 'node:events';
import { WebSocket } from 'ws';
import { consoleProxyMessages } from '../../../src/aggregator/changes/workflows/consoleProxy/consoleProxyMessages.ts';
import { maxConsolesPerKey } from '../../../src/aggregator/changes/workflows/consoleProxy/consoleService.ts';
import { apiErrorMessages } from '../../../src/aggregator/serve/apiErrorMessages.ts';
import { systemClock } from '../../../src/base/clock.ts';
import type { Logger } from '../../../src/base/logger.ts';
import { createConsoleClient } from '../../../src/client/consoleClient.ts';
import { createHttpTransport } from '../../../src/client/httpTransport.ts';
import { inputFrames } from '../../../src/client/terminalFrames.ts';
import { permissionMessages } from '../../../src/contract/access/permissionMessages.ts';
import { keyProtocolPrefix } from '../../../src/contract/operate/consoles.ts';
import type { SimGuest } from '../../../src/simulator/world/model.ts';
import { RfbClient } from '../../support/consoles/rfbClient.ts';
import { SocketReader, statusOf, terminalInput } from '../../support/consoles/socketReader.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { request, until } from '../harness.ts';
import {
  type ApiResponse,
  enableWrites,
  type IntentService,
  people,
  startIntentService,
} from '../intentHarness.ts';

/** A container, a VM with a graphical console, a stopped VM, and a VM that gets a serial port. */
const container = 201;
const machine = 101;
const stopped = 150;
const serial = 110;

describe('consoles of guests and nodes', () => {
  const logged: string[] = [];
  const log = (message: string, data?: unknown): void =>
    void logged.push(message, JSON.stringify(data) ?? '');
  const logger: Logger = { trace: log, debug: log, info: log, warn: log, error: log };
  let service: IntentService;
  before(async () => {
    service = await startIntentService({ logger, clusters: ['lab', 'edge'] });
  });
  after(() => service.stop());

  const open = (body: object): Promise<ApiResponse> =>
    service.request('mira', 'POST', '/consoles', { cluster: 'lab', ...body });
  const join = (id: unknown, headers: Record<string, string> = { 'x-proxbox-api-key': people.mira }) =>
    new WebSocket(`${service.urls[0]?.replace('http', 'ws')}/consoles/${id}`, 'binary', { headers });
  const enter = async (body: object): Promise<{ response: ApiResponse; reader: SocketReader }> => {
    const response = await open(body);
    assert.equal(response.status, 200, response.text);
    return { response, reader: await new SocketReader(join(response.body.console_id)).opened() };
  };
  const guest = (vmid: number): SimGuest => {
    const found = service.simulator.world.cluster('lab').world.guests.get(vmid);
    assert.ok(found !== undefined);
    return found;
  };
  interface Entry {
    readonly action: string;
    readonly target: string;
    readonly result: string;
    readonly actor: string;
    readonly message: string | null;
  }
  const journal = async (): Promise<Entry[]> => {
    const { body } = await service.request('mira', 'GET', '/audit?limit=500');
    return (body.entries as unknown as Entry[]).filter(({ action }) => action.startsWith('console_'));
  };
  /** Waits until the newest console entry records a closed session. */
  const closing = async (): Promise<Entry> => {
    for (;;) {
      const [newest] = await journal();
      if (newest?.action === 'console_close') return newest;
    }
  };

  it('opens no console while writes are disabled', async () => {
    const { status, body } = await open({ vmid: container });
    assert.deepEqual([status, body.reason], [403, 'writes_disabled']);
    await enableWrites(service, ['lab', 'edge']);
  });

  it('opens a container terminal, and journals its start and end but no input', async () => {
    const { response, reader } = await enter({ vmid: container, name: 'dns' });
    assert.equal(response.body.display, 'terminal');
    assert.equal(response.body.password, null);
    await reader.until('dns login: ');
    reader.socket.send(terminalInput('mira\r'));
    await reader.until('Password: ');
    reader.socket.send(terminalInput('hunter2hunter2\r'));
    await reader.until('$ ');
    reader.socket.send(`1:132:43:${terminalInput('stty size\r')}`);
    assert.match(await reader.until('$ '), /43 132/);
    reader.socket.close();
    const closed = await closing();
    assert.equal(closed.target, 'lxc/201');
    assert.match(
      closed.message ?? '',
      messagePattern(consoleProxyMessages.sessionEnded, {
        reason: consoleProxyMessages.closedByUser(),
        duration: /\d+s/,
      }),
    );
    const entries = await journal();
    assert.deepEqual(
      entries.map(({ action, result, actor }) => [action, result, actor]),
      [
        ['console_close', 'succeeded', 'mira'],
        ['console_open', 'succeeded', 'mira'],
      ],
    );
    const { text } = await service.request('mira', 'GET', '/audit/export?format=json');
    assert.doesNotMatch(`${text}${logged.join()}`, /hunter2|stty|PVEVNC/);
  });

  it("opens a VM's graphical console", async () => {
    const { response, reader } = await enter({ vmid: machine });
    assert.equal(response.body.display, 'screen');
    const vncClient = new RfbClient(reader);
    assert.equal(await vncClient.authenticate(String(response.body.password)), 0);
    assert.equal(vncClient.name, 'web-1');
    assert.ok((await vncClient.requestUpdate(false)).pixels.length > 100_000);
    reader.socket.close();
  });

  it("opens a VM's serial terminal, by default if that is its display", async () => {
    guest(serial).config.set('serial0', 'socket');
    const screen = await enter({ vmid: serial });
    assert.deepEqual([screen.response.body.display, screen.response.body.has_terminal], ['screen', true]);
    screen.reader.socket.close();
    const terminal = await enter({ vmid: serial, display: 'terminal' });
    await terminal.reader.until('ci-runner-1 login: ');
    terminal.reader.socket.close();
    guest(serial).config.set('vga', 'serial0');
    const byItself = await enter({ vmid: serial });
    assert.equal(byItself.response.body.display, 'terminal');
    byItself.reader.socket.close();
    const none = await open({ vmid: serial, display: 'screen' });
    assert.deepEqual([none.status, none.body.reason], [409, 'no_screen']);
  });

  it('opens the shell of a node other than the connected one', async () => {
    const node = [...service.simulator.world.cluster('edge').world.nodes.keys()].at(-1);
    const { response, reader } = await enter({ cluster: 'edge', node });
    assert.equal(response.body.node, node);
    await reader.until(`${node} login: `);
    reader.socket.close();
  });

  it('names the version that a node shell requires when Proxmox VE 8 rejects the token', async () => {
    const { status, body } = await open({ node: 'pve3' });
    assert.deepEqual([status, body.reason], [403, 'token_not_allowed']);
    assert.match(String(body.detail), messagePattern(consoleProxyMessages.nodeShellVersion));
    assert.match(String(body.detail), messagePattern(consoleProxyMessages.upgradeNode));
  });

  it('names the version that a container terminal needs when Proxmox VE 9.1.1 closes it', async () => {
    const guests = [...service.simulator.world.cluster('edge').world.guests.values()];
    const { vmid } = guests.find((one) => one.type === 'lxc' && one.startedAtMs !== null) ?? assert.fail();
    const { status, body } = await open({ cluster: 'edge', vmid });
    assert.deepEqual([status, body.reason], [502, 'console_failed']);
    assert.match(String(body.detail), messagePattern(consoleProxyMessages.containerTerminalVersion));
    assert.match(String(body.detail), messagePattern(consoleProxyMessages.upgradeNodeIfOlder));
  });

  it('explains why a console is not available', async () => {
    const scratch = consoleProxyMessages.guestInCluster({ guest: 'VM 150 (scratch)', cluster: 'lab' });
    const cases: readonly (readonly [object, number, string, RegExp])[] = [
      [
        { vmid: stopped },
        409,
        'guest_stopped',
        messagePattern(consoleProxyMessages.guestStopped, { guest: scratch }),
      ],
      [{ vmid: 999 }, 404, 'guest_unknown', messagePattern(consoleProxyMessages.guestUnknown, { vmid: 999 })],
      [
        { vmid: machine, name: 'mail' },
        409,
        'guest_replaced',
        messagePattern(consoleProxyMessages.guestReplaced, { name: 'mail' }),
      ],
      [
        { vmid: machine, display: 'terminal' },
        409,
        'no_serial_port',
        messagePattern(consoleProxyMessages.noSerialPortUseGraphicalConsole),
      ],
      [
        { node: 'pve9' },
        404,
        'node_unknown',
        messagePattern(consoleProxyMessages.nodeUnknown, { node: 'pve9' }),
      ],
      [{ cluster: 'moon', vmid: 1 }, 403, 'endpoint_not_found', /moon/],
    ];
    for (const [body, status, reason, pattern] of cases) {
      const response = await open(body);
      assert.deepEqual([response.status, response.body.reason], [status, reason], response.text);
      assert.match(String(response.body.detail), pattern);
    }
    for (const body of [{}, { vmid: 101, node: 'pve1' }, { vmid: 101, display: 'hologram' }, { vmid: -1 }])
      assert.equal((await open(body)).status, 422, JSON.stringify(body));
  });

  it('reports and journals a Proxmox error', async () => {
    service.simulator.faults.get('lab')?.set({ kind: '500', path: '/nodes/pve1/qemu/101/vncproxy' });
    const { status, body } = await open({ vmid: machine });
    service.simulator.faults.get('lab')?.set({ kind: 'none' });
    assert.deepEqual([status, body.reason], [502, 'console_failed']);
    const [entry] = await journal();
    assert.deepEqual([entry?.action, entry?.result], ['console_open', 'failed']);
  });

  it('accepts one connection, and only with the key that opened it', async () => {
    const { body } = await open({ vmid: container });
    const asTom = join(body.console_id, { 'x-proxbox-api-key': people.tom });
    assert.equal(await statusOf(asTom), 404);
    assert.equal(await statusOf(join(body.console_id, {})), 401);
    assert.equal(await statusOf(join(body.console_id, { 'x-proxbox-api-key': 'x'.repeat(40) })), 401);
    const plain = await request(`${service.urls[0]}/consoles/${body.console_id}`, { key: people.mira });
    assert.equal(plain.status, 426);
    const first = join(body.console_id);
    assert.equal(await statusOf(first), 101);
    assert.equal(await statusOf(join(body.console_id)), 404);
    first.close();
  });

  it('accepts the key as a subprotocol, because browsers cannot set headers', async () => {
    const { body } = await open({ vmid: container });
    const key = `${keyProtocolPrefix}${Buffer.from(people.mira).toString('base64url')}`;
    const socket = new WebSocket(`${service.urls[0]?.replace('http', 'ws')}/consoles/${body.console_id}`, [
      'binary',
      key,
    ]);
    assert.equal(await statusOf(socket), 101);
    assert.equal(socket.protocol, 'binary');
    socket.close();
    const foreign = join(body.console_id, {
      'x-proxbox-api-key': people.mira,
      origin: 'https://evil.example',
    });
    assert.equal(await statusOf(foreign), 403);
  });

  it('relays large output with backpressure', async () => {
    const { reader } = await enter({ vmid: container });
    reader.socket.send(terminalInput('root\r\r'));
    await reader.until('# ');
    reader.socket.pause();
    for (let round = 0; round < 6; round += 1) reader.socket.send(terminalInput('seq 100000\r'));
    reader.socket.send(terminalInput('echo the-end\r'));
    reader.socket.resume();
    const text = await reader.until('\nthe-end\r\n');
    assert.equal(text.match(/\n100000\r/g)?.length, 6);
    reader.socket.close();
  });

  it('closes the consoles of a revoked key', async () => {
    const created = await service.request('mira', 'POST', '/auth/keys', {
      actor: 'ann',
      permissions: ['view', 'open_console'],
    });
    const headers = { 'x-proxbox-api-key': String(created.body.raw_key) };
    const reply = await fetch(`${service.urls[0]}/consoles`, {
      method: 'POST',
      headers,
      body: JSON.stringify({ cluster: 'lab', vmid: container }),
    });
    const { console_id: id } = (await reply.json()) as { console_id: string };
    const socket = join(id, headers);
    assert.equal(await statusOf(socket), 101);
    const closed = once(socket, 'close');
    await service.request('mira', 'DELETE', `/auth/keys/${created.body.id}`);
    const [code, reason] = (await closed) as [number, Buffer];
    assert.deepEqual([code, String(reason)], [4001, consoleProxyMessages.keyRevoked()]);
    const { actor, message } = await closing();
    assert.equal(actor, 'ann');
    assert.match(
      message ?? '',
      messagePattern(consoleProxyMessages.sessionEnded, { reason: consoleProxyMessages.keyRevoked() }),
    );
  });

  it('requires the open_console permission', async () => {
    const created = await service.request('mira', 'POST', '/auth/keys', {
      actor: 'bo',
      permissions: ['view'],
    });
    const reply = await fetch(`${service.urls[0]}/consoles`, {
      method: 'POST',
      headers: { 'x-proxbox-api-key': String(created.body.raw_key) },
      body: JSON.stringify({ cluster: 'lab', vmid: container }),
    });
    assert.equal(reply.status, 403);
    assert.match(
      await reply.text(),
      messagePattern(apiErrorMessages.permissionMissing, { action: permissionMessages.open_console() }),
    );
  });

  it('limits the number of consoles per key', async () => {
    const responses = await Promise.all(
      Array.from({ length: maxConsolesPerKey + 5 }, () => open({ vmid: container })),
    );
    const rejected = responses.filter(({ status }) => status === 503);
    assert.ok(rejected.length >= 5, `${rejected.length} refused`);
    assert.equal(rejected[0]?.body.reason, 'too_many_consoles');
    const sockets = responses.flatMap(({ status, body }) => (status === 200 ? [join(body.console_id)] : []));
    await Promise.all(sockets.map((socket) => once(socket, 'open')));
    await Promise.all(
      sockets.map((socket) => {
        socket.close();
        return once(socket, 'close');
      }),
    );
  });

  it("works with the extension's client without blocking its other requests", async () => {
    const http = createHttpTransport({
      baseUrl: String(service.urls[0]),
      apiKey: async () => people.mira,
      tls: { verify: true, fingerprint: null, caFile: null },
      clock: systemClock,
      logger,
    });
    const client = createConsoleClient(async () => http);
    const texts: string[] = [];
    const ends: string[] = [];
    // More consoles than the client has pooled connections.
    const consoles = await Promise.all(
      Array.from({ length: 8 }, () => client.open({ cluster: 'lab', vmid: container })),
    );
    for (const [at, console] of consoles.entries())
      console.listen({
        onBytes: (bytes) => {
          texts[at] = `${texts[at] ?? ''}${Buffer.from(bytes)}`;
        },
        onEnd: (reason) => ends.push(reason),
      });
    assert.equal((await http.request({ method: 'GET', path: '/version', timeoutMs: 5_000 })).status, 200);
    for (const frame of inputFrames('mira\r')) consoles[7]?.send(frame);
    await until(() => texts[7]?.includes('Password: ') === true);
    assert.ok(!texts[0]?.includes('Password: '));
    consoles[6]?.close();
    for (const console of consoles.slice(0, 6)) console.close();
    consoles[7]?.send(Buffer.from('nonsense'));
    await until(() => ends.length > 0);
    assert.deepEqual(ends, [consoleProxyMessages.closedByProxmox()]);
    http.dispose();
  });

  it('serves a request that offers an HTTP/2 upgrade normally', async () => {
    const reply = await new Promise<string>((resolve, reject) => {
      const { hostname, port } = new URL(service.urls[0] ?? '');
      import('node:net').then(({ connect }) => {
        const socket = connect({ host: hostname, port: Number(port) });
        const body = JSON.stringify({ cluster: 'lab', vmid: 999 });
        socket.write(
          `POST /consoles HTTP/1.1\r\nHost: ${hostname}\r\nConnection: Upgrade, HTTP2-Settings\r\nUpgrade: h2c\r\nHTTP2-Settings: AAMAAABkAAQAAP__\r\nX-Proxbox-API-Key: ${people.mira}\r\nContent-Length: ${body.length}\r\n\r\n`,
        );
        socket.write(body);
        socket.once('data', (data) => {
          socket.destroy();
          resolve(String(data));
        });
        socket.once('error', reject);
      }, reject);
    });
    assert.match(reply, /^HTTP\/1\.1 404 .*guest_unknown/s);
  });
});
