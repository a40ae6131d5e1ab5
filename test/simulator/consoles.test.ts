import assert from 'node:assert/strict';
import { once } from 'node:events';
import { WebSocket } from 'ws';
import { type SimulatedCluster, type Simulator, startSimulator } from '../../src/simulator/simulator.ts';
import { RfbClient } from '../support/consoles/rfbClient.ts';
import { SocketReader, statusOf, terminalInput } from '../support/consoles/socketReader.ts';
import { FakeClock } from '../support/fakeClock.ts';
import { type CallResult, call } from './support/call.ts';
import { testlab } from './support/testlab.ts';

interface Offered {
  readonly user: string;
  readonly ticket: string;
  readonly port: string;
  readonly upid: string;
  readonly password?: string;
}

describe('simulated consoles', () => {
  const clock = new FakeClock();
  let simulator: Simulator;
  let cluster: SimulatedCluster;
  const guest = '/nodes/pve2/qemu/101';
  before(async () => {
    simulator = await startSimulator({ clock, noActivity: true, specs: [testlab], listenersPerCluster: 3 });
    [cluster] = simulator.clusters as [SimulatedCluster];
  });
  after(() => simulator.close());

  const ask = (path: string, { endpoint = 1, token = cluster.token } = {}): Promise<CallResult> =>
    call(`${cluster.endpoints[endpoint]?.url}/api2/json${path}`, {
      method: 'POST',
      headers: { authorization: `PVEAPIToken=${token}` },
    });
  const offer = async (path: string, endpoint = 1): Promise<Offered> => {
    const answer = await ask(path, { endpoint });
    assert.equal(answer.status, 200, answer.reason);
    return answer.json().data as Offered;
  };
  const connect = (
    { port, ticket }: Pick<Offered, 'port' | 'ticket'>,
    { path = guest, endpoint = 1, token = cluster.token as string | null } = {},
  ): WebSocket => {
    const query = new URLSearchParams({ port, vncticket: ticket });
    return new WebSocket(
      `${cluster.endpoints[endpoint]?.url.replace('http', 'ws')}/api2/json${path}/vncwebsocket?${query}`,
      'binary',
      {
        rejectUnauthorized: false,
        headers: token === null ? {} : { authorization: `PVEAPIToken=${token}` },
      },
    );
  };
  const restricted = async (privilege: string): Promise<string> => {
    const { url, token } = simulator.admin;
    const created = await call(`${url}/clusters/testlab/tokens`, {
      method: 'POST',
      headers: { authorization: `Bearer ${token}` },
      body: JSON.stringify({
        action: 'set',
        id: 'auditor@pve!read',
        permissions: [{ path: '/', privileges: [privilege] }],
      }),
    });
    return (JSON.parse(created.body) as { token: string }).token;
  };

  it('accept any terminal client with the ticket and echo its input', async () => {
    const offered = await offer('/nodes/pve1/termproxy');
    assert.match(
      offered.upid,
      /^UPID:pve2:.*:vncshell::root@pam!console:$/,
      'the node that was asked does it',
    );
    const reader = await new SocketReader(connect(offered, { path: '/nodes/pve1' })).opened();
    reader.socket.send(`${offered.user}:${offered.ticket}\n`);
    assert.equal((await reader.take(2)).toString(), 'OK');
    await reader.until('pve1 login: ');
    reader.socket.send(terminalInput('root\r'));
    await reader.until('Password: ');
    reader.socket.send(`1:100:40:${terminalInput('secret\r')}2`);
    await reader.until('root@pve1:~# ');
    for (const part of ['0:1', '0:stty', ' size\r']) reader.socket.send(part);
    assert.equal(await reader.until('# '), 'stty size\r\n40 100\r\nroot@pve1:~# ');
    reader.socket.send('nonsense');
    await once(reader.socket, 'close');
    const task = simulator.world.cluster('testlab').world.tasks.byUpid(offered.upid);
    assert.equal(task?.status, 'OK');
  });

  it('close a terminal whose first line is wrong', async () => {
    const offered = await offer('/nodes/pve1/termproxy');
    const reader = await new SocketReader(connect(offered, { path: '/nodes/pve1' })).opened();
    reader.socket.send('root@pam:nonsense\n');
    await once(reader.socket, 'close');
  });

  it("show a VM's screen and accept keys with the right password", async () => {
    const offered = await offer(`${guest}/vncproxy`);
    assert.ok(offered.ticket.startsWith(`${offered.password}:PVEVNC:`));
    const viewer = new RfbClient(await new SocketReader(connect(offered)).opened());
    assert.equal(await viewer.authenticate(offered.password ?? ''), 0);
    assert.equal(viewer.name, 'web-2');
    const all = await viewer.requestUpdate(false);
    assert.equal(all.pixels.length, viewer.width * viewer.height * 4);
    const changes = viewer.requestUpdate(true);
    viewer.press('r'.charCodeAt(0));
    const { top, pixels } = await changes;
    const before = all.pixels.subarray(top * viewer.width * 4, top * viewer.width * 4 + pixels.length);
    assert.ok(pixels.length > 0 && !pixels.equals(before), 'the letter shows');
    viewer.press(0xffe3, 0xffe9, 0xffff);
    assert.equal((await viewer.requestUpdate(true)).pixels.length, all.pixels.length, 'it starts anew');
  });

  it('reject a wrong VNC password', async () => {
    const viewer = new RfbClient(await new SocketReader(connect(await offer(`${guest}/vncproxy`))).opened());
    assert.equal(await viewer.authenticate('wrong'), 1);
  });

  it('open for a stopped VM and close immediately', async () => {
    const path = '/nodes/pve1/qemu/100';
    const socket = connect(await offer(`${path}/vncproxy`, 0), { path, endpoint: 0 });
    assert.equal(await statusOf(socket), 101);
    if (socket.readyState !== WebSocket.CLOSED) await once(socket, 'close');
  });

  it('return the error messages of Proxmox', async () => {
    const auditor = await restricted('VM.Audit');
    const answers = await Promise.all([
      ask(`${guest}/vncproxy`, { token: auditor }),
      ask('/nodes/pve1/termproxy', { token: auditor }),
      ask('/nodes/pve1/qemu/999/vncproxy'),
      ask('/nodes/pve1/qemu/101/vncproxy'),
      ask('/nodes/pve1/vncshell'),
      ask('/nodes/pve1/spiceshell'),
    ]);
    assert.deepEqual(
      answers.map(({ status, reason }) => `${status} ${reason}`),
      [
        '403 Permission check failed (/vms/101, VM.Console)',
        '403 Permission check failed (/nodes/pve1, Sys.Console)',
        "500 Configuration file 'nodes/pve1/qemu-server/999.conf' does not exist",
        "500 Configuration file 'nodes/pve1/qemu-server/101.conf' does not exist",
        "500 value 'root@pam!console' does not look like a valid user name",
        "500 value 'root@pam!console' does not look like a valid user name",
      ],
    );
  });

  it('accept a ticket once, and only for its user, guest and node', async () => {
    const offered = await offer(`${guest}/vncproxy`);
    const other = await restricted('VM.Console');
    const wrong: readonly [string, Promise<number>][] = [
      ['no credentials', statusOf(connect(offered, { token: null }))],
      ['another user', statusOf(connect(offered, { token: other }))],
      ['another guest', statusOf(connect(offered, { path: '/nodes/pve1/qemu/100' }))],
      ['another port', statusOf(connect({ ...offered, port: '5950' }))],
      ['another ticket', statusOf(connect({ ...offered, ticket: 'PVEVNC:6B25C1A5::SIGNATURE' }))],
      ['no port', statusOf(connect({ ...offered, port: '' }))],
      ['another node', statusOf(connect(offered, { endpoint: 0 }))],
    ];
    const seen = await Promise.all(wrong.map(async ([what, status]) => [what, await status]));
    assert.deepEqual(Object.fromEntries(seen), {
      'no credentials': 401,
      'another user': 401,
      'another guest': 401,
      'another port': 401,
      'another ticket': 401,
      'no port': 400,
      'another node': 0,
    });
    const good = connect(offered);
    assert.equal(await statusOf(good), 101);
    assert.equal(await statusOf(connect(offered)), 0, 'a second time');
    good.close();
  });

  it('wait ten seconds for a client and expire the ticket after forty', async () => {
    const offered = await offer(`${guest}/termproxy`);
    await clock.advance(12_000);
    assert.equal(await statusOf(connect(offered)), 0);
    const { tasks } = simulator.world.cluster('testlab').world;
    assert.equal(tasks.byUpid(offered.upid)?.status, 'connection timed out');
    await clock.advance(33_000);
    assert.equal(await statusOf(connect(offered)), 401);
  });

  it('close when the VM stops', async () => {
    const socket = connect(await offer(`${guest}/termproxy`));
    assert.equal(await statusOf(socket), 101);
    await ask(`${guest}/status/stop`);
    const closed = once(socket, 'close');
    await clock.advance(20_000);
    await closed;
  });
});
