import { Agent, request } from 'node:https';
import { text } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';

/** The acceptance suite's client for the Proxmox API. */

export type Params = Readonly<Record<string, string | number>>;
type Method = 'GET' | 'POST' | 'PUT' | 'DELETE';

/** Proxmox answered with an error status. */
class ProxmoxError extends Error {}

export interface ProxmoxOptions {
  readonly url: string;
  readonly token: string;
  readonly ca: string | undefined;
  /** Pause between two checks of a condition. */
  readonly pollMs: number;
  /** Time after which a condition that is still false fails. */
  readonly waitMs: number;
  readonly signal?: AbortSignal;
}

const callTimeoutMs = 60_000;

/** To report one VM's status, Proxmox checks all running VMs of the node, and fails if one migrates away meanwhile. */
const migrationRace = /unable to find configuration file for VM/;

/** On a busy node, pveproxy can forward a call on a connection that the daemon behind it has just closed. */
const droppedBehindProxy = /: 59[67] (Broken pipe|Connection reset|Unexpected end-of-file)/i;

/** A minimal Proxmox client. It shares no code with the product, so that a fault there cannot hide in the checks. */
export class Proxmox {
  readonly #options: ProxmoxOptions;
  /** Proxmox closes a connection after 5 idle seconds without notice, so this closes it earlier. */
  readonly #agent = new Agent({ keepAlive: true, timeout: 2_000 });

  constructor(options: ProxmoxOptions) {
    this.#options = options;
  }

  get<T>(path: string, params: Params = {}): Promise<T> {
    return this.#call<T>('GET', path, params).catch((error: unknown) => {
      // A reused connection may have been closed meanwhile.
      if (
        error instanceof ProxmoxError &&
        ![migrationRace, droppedBehindProxy].some((race) => race.test(error.message))
      )
        throw error;
      return this.#call<T>('GET', path, params);
    });
  }

  /** Sends a write and, if it starts a task, waits until that task has succeeded. */
  async write(method: Exclude<Method, 'GET'>, path: string, params: Params = {}): Promise<void> {
    const upid = await this.#call<unknown>(method, path, params);
    if (typeof upid !== 'string' || !upid.startsWith('UPID:')) return;
    const result = await this.taskResult(upid);
    if (!/^(OK|WARNINGS)/.test(result)) throw new Error(`The task of ${method} ${path} failed: ${result}`);
  }

  /** Waits for a task to end and returns its exit status. */
  taskResult(upid: string): Promise<string> {
    const path = `/nodes/${upid.split(':')[1]}/tasks/${encodeURIComponent(upid)}/status`;
    return this.until(
      `task ${upid} to end`,
      async () => (await this.get<{ exitstatus?: string }>(path)).exitstatus,
    );
  }

  /** Repeats a check until it returns a truthy value. A check that throws is repeated too. */
  async until<T>(what: string, check: () => Promise<T>): Promise<NonNullable<T>> {
    const { pollMs, waitMs, signal } = this.#options;
    const deadline = performance.now() + waitMs;
    for (;;) {
      let lastError = '';
      try {
        const value = await check();
        if (value) return value;
      } catch (error) {
        lastError = ` Last error: ${(error as Error).message}`;
      }
      if (performance.now() > deadline)
        throw new Error(`Timed out after ${waitMs / 1000}s waiting for ${what}.${lastError}`);
      await delay(pollMs, undefined, { signal });
    }
  }

  #call<T>(method: Method, path: string, params: Params): Promise<T> {
    const { url, token, ca, signal } = this.#options;
    const form = new URLSearchParams(
      Object.entries(params).map(([key, value]): [string, string] => [key, String(value)]),
    ).toString();
    const hasBody = method === 'POST' || method === 'PUT';
    const target = new URL(`/api2/json${path}`, url);
    if (!hasBody) target.search = form;
    const headers = {
      authorization: `PVEAPIToken=${token}`,
      ...(hasBody
        ? { 'content-type': 'application/x-www-form-urlencoded', 'content-length': form.length }
        : {}),
    };
    const timeout = AbortSignal.timeout(callTimeoutMs);
    return new Promise((resolve, reject) => {
      const options = {
        method,
        headers,
        ca,
        // A stalled process can reuse a connection that the server has closed, and a write must not be repeated.
        agent: method === 'GET' && this.#agent,
        signal: AbortSignal.any(signal ? [signal, timeout] : [timeout]),
      };
      const sent = request(target, options, (reply) => {
        text(reply)
          .then((body) => {
            if (reply.statusCode === 200) return (JSON.parse(body) as { data: T }).data;
            throw new ProxmoxError(
              `${method} ${path}: ${reply.statusCode} ${reply.statusMessage} ${body}`.trim(),
            );
          })
          .then(resolve, reject);
      })
        .on('error', (error: NodeJS.ErrnoException) => {
          if (sent.reusedSocket && error.code === 'ECONNRESET') resolve(this.#call(method, path, params));
          else reject(new Error(`${method} ${path}: ${error.message}`));
        })
        .end(hasBody ? form : undefined);
    });
  }
}
