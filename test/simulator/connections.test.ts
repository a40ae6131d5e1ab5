import assert from 'node:assert/strict';
import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { Agent, get } from 'node:https';
import type { Socket } from 'node:net';
import { connect, type TLSSocket } from 'node:tls';
import { type SimulatedCluster, type Simulator, startSimulator } from '../../src/simulator/simulator.ts';
import { FakeClock } from '../support/fakeClock.ts';
import { type CallResult, call } from './support/call.ts';

describe('connections to simulated nodes', () => {
  const clock = new FakeClock();
  let simulator: Simulator;
  let cluster: SimulatedCluster;
  before(async () => {
    simulator = await startSimulator({ clock, noActivity: true, clusters: ['lab'], perNodeAddresses: true });
    cluster = simulator.clusters[0]!;
  });
  after(() => simulator.close());

  const headers = (): Record<string, string> => ({ authorization: `PVEAPIToken=${cluster.token}` });
  const handshake = async (url: string, servername?: string): Promise<TLSSocket> => {
    const { hostname, port } = new URL(url);
    const socket = connect({ host: hostname, port: Number(port), ca: String(cluster.authority), servername });
    await once(socket, 'secureConnect');
    return socket;
  };

  it("present a different certificate at each address, signed by the cluster's CA", async () => {
    const seen = new Set<string>();
    for (const { url, node, fingerprint } of cluster.endpoints) {
      const socket = await handshake(url);
      assert.ok(socket.authorized, 'good for the address');
      assert.equal(socket.getPeerCertificate().fingerprint256, fingerprint);
      socket.destroy();
      const byName = await handshake(url, node);
      assert.ok(byName.authorized, 'good for the name');
      byName.destroy();
      seen.add(String(fingerprint));
    }
    assert.equal(seen.size, 3);
  });

  it('report the certificates and addresses of all nodes at any node', async () => {
    const ask = (path: string): Promise<CallResult> =>
      call(`${cluster.url}/api2/json${path}`, { headers: headers() });
    const join = (await ask('/cluster/config/join')).json().data;
    const nodes = (join as { nodelist: Record<string, string>[] }).nodelist;
    assert.deepEqual(
      nodes.map(({ name, pve_addr, pve_fp }) => [name, pve_addr, pve_fp]),
      cluster.endpoints.map(({ url, node, fingerprint }) => [node, new URL(url).hostname, fingerprint]),
    );
    assert.ok(nodes.every((node) => node.node === undefined));
    for (const { node, fingerprint } of cluster.endpoints) {
      const [authority = {}, own = {}] = (await ask(`/nodes/${node}/certificates/info`)).rows();
      assert.deepEqual([authority.filename, authority.pem], ['pve-root-ca.pem', cluster.authority]);
      assert.deepEqual([own.filename, own.fingerprint], ['pve-ssl.pem', fingerprint]);
      assert.equal(own.issuer, authority.subject);
      assert.ok((own.san as string[]).includes(node));
    }
  });

  it('are closed without notice after five idle seconds', async () => {
    const agent = new Agent({ keepAlive: true, rejectUnauthorized: false });
    const ask = async (): Promise<{ readonly socket: Socket; readonly announced: unknown }> => {
      const [response] = (await once(
        get(`${cluster.url}/api2/json/version`, { agent, headers: headers() }),
        'response',
      )) as [IncomingMessage];
      const { socket, headers: reported } = response;
      response.resume();
      await once(response, 'end');
      return { socket, announced: reported['keep-alive'] };
    };
    const first = await ask();
    assert.equal(first.announced, undefined);
    await clock.advance(4_900);
    const second = await ask();
    assert.equal(second.socket, first.socket, 'still the same connection');
    const closed = once(second.socket, 'close');
    await clock.advance(5_000);
    await closed;
    agent.destroy();
  });

  it('stay open after forwarding a response with "close"', async () => {
    const socket = (await handshake(cluster.url)).setEncoding('latin1');
    const ask = async (): Promise<string> => {
      const path = '/api2/json/cluster/status';
      socket.write(`GET ${path} HTTP/1.1\r\nHost: lab\r\nAuthorization: ${headers().authorization}\r\n\r\n`);
      return String((await once(socket, 'data'))[0]);
    };
    for (const answer of [await ask(), await ask()])
      assert.match(answer, /^HTTP\/1.1 200 [\s\S]*Connection: close\r\nConnection: Keep-Alive\r\n/);
    socket.destroy();
  });

  it('are closed if no request is ever sent', async () => {
    const socket = await handshake(cluster.url);
    const closed = once(socket.resume(), 'close');
    await clock.advance(5_000);
    await closed;
  });
});
