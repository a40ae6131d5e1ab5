import type { IncomingMessage } from 'node:http';
import { Readable } from 'node:stream';
import { parseJson } from '../../../src/base/parseJson.ts';
import { HttpFailure } from '../../../src/http/httpFailure.ts';
import { type PveEndpoint, type PveParams, sendDestroy } from '../../../src/pve/pveClient.ts';
import type { FaultRegistry } from '../../../src/simulator/faults/fault.ts';
import type { NodeApi } from '../../../src/simulator/nodeApi.ts';

/** Returns what a caller receives for a GET. `respond` sends the request to the simulator. */
export type Interceptor = (path: string, respond: () => Promise<unknown>) => Promise<unknown>;

export interface InProcessEndpointOptions {
  readonly endpoint: string;
  /** Returns the node that receives the next request, or `undefined` if none is running. */
  readonly route: () => NodeApi | undefined;
  readonly token: string;
  readonly faults: FaultRegistry;
  /** Delays a response for the fault `slow`. */
  readonly wait?: (delayMs: number) => Promise<void>;
  readonly onRequest?: (path: string) => void;
  /** Replaces the response to a GET. */
  readonly intercept?: Interceptor | undefined;
}

/** An address of a simulated cluster that is called without sockets, so that a fake clock controls all timing. */
export class InProcessEndpoint implements PveEndpoint {
  readonly endpoint: string;
  readonly #options: InProcessEndpointOptions;

  constructor(options: InProcessEndpointOptions) {
    this.endpoint = options.endpoint;
    this.#options = options;
  }

  get(path: string): Promise<unknown> {
    const respond = () => this.#call('GET', path, {});
    return this.#options.intercept?.(path, respond) ?? respond();
  }

  write(method: 'POST' | 'PUT', path: string, params: PveParams): Promise<unknown> {
    return this.#call(method, path, params);
  }

  openUpload(): Promise<never> {
    return Promise.reject(new Error('uploads need a socket'));
  }

  openConsole(): Promise<never> {
    return Promise.reject(new Error('consoles need sockets'));
  }

  [sendDestroy](path: string): Promise<unknown> {
    return this.#call('DELETE', path, {});
  }

  dispose(): void {
    // There is no socket to close.
  }

  async #call(method: string, pathAndQuery: string, params: PveParams): Promise<unknown> {
    const { route, token, faults } = this.#options;
    const target = new URL(pathAndQuery, 'http://simulator.invalid');
    this.#options.onRequest?.(target.pathname);
    const fault = faults.findMatching(0, target.pathname);
    const api = route();
    if (api === undefined || fault?.kind === 'down')
      throw new HttpFailure('connectionRefused', this.endpoint, 'refused');
    if (fault?.kind === 'hang') throw new HttpFailure('timeout', this.endpoint, 'timeout');
    if (fault?.kind === 'slow') await this.#options.wait?.(fault.delayMs ?? 0);
    const headers = { authorization: `PVEAPIToken=${token}`, 'content-type': 'application/json' };
    const stream = method === 'GET' ? {} : Readable.from([Buffer.from(JSON.stringify(params))]);
    const request = Object.assign(stream, { headers }) as unknown as IncomingMessage;
    const { status, reason, body } = await api.handle({
      request,
      method,
      path: target.pathname,
      target,
      fault,
    });
    if (status === 200) {
      // The journal's reader can end its output early.
      const json = parseJson(body) as { data: unknown } | undefined;
      if (json == null) throw new HttpFailure('invalidJson', this.endpoint, 'not valid JSON');
      return json.data;
    }
    const code = status === 401 ? 'unauthorized' : status === 403 ? 'forbidden' : 'httpError';
    const { errors } = (parseJson(body) ?? {}) as { errors?: Record<string, string> };
    const fields = Object.entries(errors ?? {}).map(([field, text]) => `${field}: ${text.trim()}`);
    throw new HttpFailure(code, this.endpoint, [reason, ...fields].join(' '), { httpStatus: status });
  }
}
