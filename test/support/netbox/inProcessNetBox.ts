import { NetBoxClient, NetBoxRejectionError } from '../../../src/aggregator/netbox/netboxClient.ts';
import type { ResolvedNetBox } from '../../../src/aggregator/netbox/resolveNetBox.ts';
import { handleRequest } from './netboxStandIn.ts';
import { NetBoxTables } from './netboxTables.ts';
import { createAccess, type NetBoxUnderTest } from './netboxUnderTest.ts';

/** Creates a NetBox stand-in that is called without sockets, for tests that run thousands of syncs. */
export function inProcessNetBox(): NetBoxUnderTest {
  const tables = new NetBoxTables('4.7');
  const call = async (method: string, target: string, requestBody: unknown = null): Promise<unknown> => {
    const [path = '', query = ''] = target.split('?');
    const request = {
      method,
      path,
      query,
      body: JSON.parse(JSON.stringify(requestBody)),
      branch: null,
      connection: tables,
    };
    const { status, body } = handleRequest(request, new URLSearchParams(query), tables, '4.7', {});
    if (status >= 400) throw new NetBoxRejectionError(status, body);
    return body;
  };
  return {
    ...createAccess(call),
    url: 'http://127.0.0.1:1',
    token: 'unused',
    standIn: null,
    openClient: (config) => new DirectClient(config, call),
    stop: async () => undefined,
  };
}

type Call = Parameters<typeof createAccess>[0];

class DirectClient extends NetBoxClient {
  readonly #call: Call;

  constructor({ url, token }: ResolvedNetBox, call: Call) {
    super({ url, token, trust: { mode: 'verified' }, timeoutMs: 1_000, maxConcurrency: 1 });
    this.#call = call;
  }

  override get(path: string): Promise<unknown> {
    this.requestCounts.reads += 1;
    return this.#call('GET', path);
  }

  override send(method: string, path: string, objects: readonly object[]): Promise<unknown> {
    this.requestCounts.writes += 1;
    return this.#call(method, path, objects);
  }
}
