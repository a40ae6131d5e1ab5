import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import type { LocalFile } from '../../../src/client/localFile.ts';
import { approvalRequestSchema } from '../../../src/contract/intent/approvalRequest.ts';
import { type IntentRun, type RunItem, runSchema } from '../../../src/contract/intent/run.ts';
import type { OperationStep } from '../../../src/contract/operate/operationRoutes.ts';
import { toWireStep } from '../../../src/contract/operate/operationRoutes.ts';
import type { Upload, UploadRequest } from '../../../src/contract/operate/uploads.ts';
import { parseResponse } from '../../support/parseResponse.ts';
import { uploadTo } from '../../support/uploads.ts';
import type { Proxmox } from './proxmox.ts';

/** The acceptance suite's client for the aggregator. */

/** The roles of the two API keys, for actions that need a second person's approval. */
export type Person = 'requester' | 'approver';

export interface Reply {
  readonly status: number;
  readonly body: unknown;
}

export interface AggregatorAccess {
  readonly url: string;
  readonly keys: Readonly<Record<Person, string>>;
  readonly cluster: string;
}

interface RunOptions {
  readonly at_once?: number;
  readonly drain_node?: string;
}

interface Dependencies {
  readonly pve: Proxmox;
  readonly signal: AbortSignal;
  readonly ownsGuest: (vmid: number) => boolean;
}

/** The aggregator's HTTP API, as a script would use it. */
export class AggregatorApi {
  readonly cluster: string;
  /** Operations that have succeeded at least once. */
  readonly succeeded = new Set<string>();
  readonly #access: AggregatorAccess;
  readonly #dependencies: Dependencies;

  constructor(access: AggregatorAccess, dependencies: Dependencies) {
    this.cluster = access.cluster;
    this.#access = access;
    this.#dependencies = dependencies;
  }

  async send(method: string, route: string, body?: object, person: Person = 'requester'): Promise<Reply> {
    const reply = await fetch(this.#access.url + route, {
      method,
      headers: { 'x-proxbox-api-key': this.#access.keys[person], 'content-type': 'application/json' },
      signal: AbortSignal.any([this.#dependencies.signal, AbortSignal.timeout(120_000)]),
      ...(body === undefined ? {} : { body: JSON.stringify(body) }),
    });
    return { status: reply.status, body: await reply.json() };
  }

  /** Sends a request that must be accepted, and returns the body of the reply. */
  async ok(method: string, route: string, body?: object, person?: Person): Promise<unknown> {
    const reply = await this.send(method, route, body, person);
    assert.ok(reply.status < 300, `${method} ${route}: ${reply.status} ${JSON.stringify(reply.body)}`);
    return reply.body;
  }

  /** Uploads a file, and returns the final state, whatever it is. */
  upload(
    file: LocalFile,
    request: Omit<UploadRequest, 'cluster' | 'size_bytes'>,
    cancelAtBytes?: number,
  ): Promise<Upload> {
    const { url, keys, cluster } = this.#access;
    return uploadTo(url, keys.requester, file, { ...request, cluster }, cancelAtBytes);
  }

  /** Waits for a run to end. */
  async waitForRun(uuid: string): Promise<IntentRun> {
    let progress = '';
    const run = await this.#dependencies.pve
      .until(`run ${uuid} to end`, async () => {
        const current = parseResponse(runSchema, await this.ok('GET', `/intent/runs/${uuid}`));
        progress = current.results.map(describeItem).join('\n');
        return current.state === 'done' ? current : null;
      })
      .catch((error: Error) => assert.fail(`${error.message}\n${progress}`));
    for (const { op, status } of run.results) if (status === 'succeeded') this.succeeded.add(op);
    return run;
  }

  /** Runs steps and returns the ended run, whatever its results are. */
  async run(steps: readonly OperationStep[], options: RunOptions = {}): Promise<IntentRun> {
    const request = this.#request(steps, options);
    await this.ok('POST', '/operate', request);
    return this.waitForRun(request.run_uuid);
  }

  /** Runs one step and returns its result, whatever it is. */
  async attempt(step: OperationStep): Promise<RunItem> {
    const [item] = (await this.run([step])).results;
    assert.ok(item);
    return item;
  }

  /** Runs steps that must all succeed. */
  async expectSuccess(
    steps: OperationStep | readonly OperationStep[],
    options: RunOptions = {},
  ): Promise<IntentRun> {
    const list = [steps].flat();
    const run = await this.run(list, options);
    assert.equal(run.results.length, list.length);
    assertSucceeded(run.results);
    return run;
  }

  /** Runs a step that must be refused, as a request or as a step, without a task in Proxmox. */
  async expectRejected(step: OperationStep): Promise<void> {
    const request = this.#request([step]);
    const { status, body } = await this.send('POST', '/operate', request);
    if (status === 409 || status === 422) return;
    assert.ok(status < 300, `POST /operate: ${status} ${JSON.stringify(body)}`);
    const [item] = (await this.waitForRun(request.run_uuid)).results;
    assert.ok(item);
    // A step that was never sent has no outcome.
    assert.deepEqual(
      { status: item.status, outcome: item.outcome ?? 'refused', upid: item.proxmox_upid },
      { status: 'failed', outcome: 'refused', upid: null },
      describeItem(item),
    );
  }

  /** Checks that the requester alone cannot get a request executed, and then has the second person approve it. */
  async approveAndExecute(
    id: number | null | undefined,
    target: object,
    assertUnchanged: () => Promise<void>,
  ): Promise<void> {
    const route = `/intent/deletion-requests/${id}`;
    const read = async () => parseResponse(approvalRequestSchema, await this.ok('GET', route));
    assert.equal((await this.send('POST', `${route}/approve`, target)).status, 403);
    assert.equal((await this.send('POST', `${route}/execute`, target)).status, 409);
    assert.equal((await read()).state, 'pending');
    await this.ok('POST', `${route}/approve`, target, 'approver');
    await assertUnchanged();
    await this.ok('POST', `${route}/execute`, target);
    const ended = await this.#dependencies.pve.until(`request ${id} to end`, async () => {
      const request = await read();
      return request.state === 'executing' || (request.state === 'approved' && request.error === null)
        ? null
        : request;
    });
    assert.equal(ended.state, 'succeeded', ended.error ?? undefined);
  }

  #request(steps: readonly OperationStep[], options: RunOptions = {}) {
    for (const { vmid } of steps)
      assert.ok(
        vmid === undefined || this.#dependencies.ownsGuest(vmid),
        `guest ${vmid} was not created by this run`,
      );
    return { run_uuid: randomUUID(), cluster: this.cluster, steps: steps.map(toWireStep), ...options };
  }
}

export function describeItem({ op, vmid, status, outcome, reason, message }: RunItem): string {
  return `${op} ${vmid ?? ''}: ${status} (${outcome}, ${reason}) ${message}`;
}

export function assertSucceeded(results: readonly RunItem[]): void {
  assert.ok(
    results.length > 0 && results.every(({ status }) => status === 'succeeded'),
    results.map(describeItem).join('\n'),
  );
}
