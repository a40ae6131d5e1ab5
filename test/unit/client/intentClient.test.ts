import assert from 'node:assert/strict';
import { ServerRejectionError } from '../../../src/client/apiCaller.ts';
import { ClientError } from '../../../src/client/clientError.ts';
import type { HttpClient, HttpReply, HttpRequest, StreamHandlers } from '../../../src/client/httpClient.ts';
import { createIntentClient } from '../../../src/client/intentClient.ts';

class FakeHttp implements HttpClient {
  readonly requests: HttpRequest[] = [];
  readonly streams: { path: string; headers: Readonly<Record<string, string>>; handlers: StreamHandlers }[] =
    [];
  reply: { status: number; body: unknown } = { status: 200, body: {} };

  async request(request: HttpRequest): Promise<HttpReply> {
    this.requests.push(request);
    const { status, body } = this.reply;
    const text = typeof body === 'string' ? body : JSON.stringify(body);
    return { status, headers: {}, contentType: 'application/json', body: text };
  }

  stream(path: string, headers: Readonly<Record<string, string>>, handlers: StreamHandlers) {
    this.streams.push({ path, headers, handlers });
    return { dispose: () => undefined };
  }

  openSocket(): Promise<never> {
    return Promise.reject(new Error('no websocket expected'));
  }

  dispose(): void {}
}

describe('the intent client', () => {
  let http: FakeHttp;
  let client: ReturnType<typeof createIntentClient>;
  beforeEach(() => {
    http = new FakeHttp();
    client = createIntentClient(() => Promise.resolve(http));
  });

  it('starts a run with its plan hash, without waiting for it to finish', async () => {
    http.reply = { status: 202, body: { run_uuid: 'r 1', state: 'running' } };
    const run = await client.apply('lab', { runUuid: 'r 1', diffs: [], planHash: 'h' });
    assert.equal(run.state, 'running');
    const [sent] = http.requests;
    assert.deepEqual([sent?.method, sent?.path], ['POST', '/intent/apply']);
    assert.deepEqual(sent?.query, { cluster: 'lab', wait: 'false' });
    assert.deepEqual(JSON.parse(sent?.body ?? ''), { run_uuid: 'r 1', diffs: [], plan_hash: 'h' });
    await client.cancelRun('r 1/x');
    assert.equal(http.requests[1]?.path, '/intent/runs/r%201%2Fx/cancel');
  });

  it('treats missing fields and unknown permissions as not granted', async () => {
    http.reply = { status: 200, body: { actor: 'mira', permissions: ['view', 'of tomorrow'] } };
    const me = await client.me();
    assert.deepEqual(me.permissions, ['view']);
    assert.deepEqual([me.four_eyes, me.intent_available, me.writes_enabled], [false, false, null]);
  });

  it('reports a rejection with its reason and message', async () => {
    http.reply = { status: 409, body: { reason: 'target_mismatch', detail: 'Not that guest.' } };
    await assert.rejects(client.approveRequest(1, { vmid: 1, node: 'a', kind: 'qemu' }), (error: Error) => {
      assert.ok(error instanceof ServerRejectionError);
      assert.deepEqual(
        [error.status, error.reason, error.message],
        [409, 'target_mismatch', 'Not that guest.'],
      );
      return true;
    });
    http.reply = {
      status: 422,
      body: { detail: [{ loc: ['body', 'diffs', 0, 'op'], msg: 'unknown field' }] },
    };
    await assert.rejects(client.plan('lab', []), /diffs\.0\.op: unknown field/);
    http.reply = { status: 503, body: { message: 'The store cannot be used', detail: 'Look first.' } };
    await assert.rejects(client.settings(), /The store cannot be used\. Look first\./);
  });

  it('reports a wrong key and an invalid response as connection failures', async () => {
    for (const reply of [
      { status: 401, body: { detail: 'Invalid API key' } },
      { status: 200, body: 'no json' },
      { status: 502, body: '<html>' },
    ]) {
      http.reply = reply;
      await assert.rejects(client.me(), (error) => error instanceof ClientError);
    }
  });

  it('distinguishes an unknown run from a server failure', async () => {
    http.reply = { status: 404, body: { reason: 'run_unknown', detail: 'no run' } };
    assert.equal(await client.run('r-1'), null);
    http.reply = { status: 500, body: '' };
    await assert.rejects(client.run('r-1'));
  });

  it('follows a run and resumes from the last event', async () => {
    const seen: string[] = [];
    const listeners = {
      onRun: ({ state }: { state: string }) => seen.push(`run ${state}`),
      onItem: ({ status }: { status: string }) => seen.push(`item ${status}`),
      onEnd: (error: unknown) => seen.push(error === null ? 'end' : 'broken'),
      onId: (id: string) => seen.push(id),
    };
    client.followRun('r-1', '', listeners);
    await Promise.resolve();
    const [stream] = http.streams;
    assert.deepEqual([stream?.path, stream?.headers], ['/intent/runs/r-1/events', {}]);
    const run = JSON.stringify({ run: { run_uuid: 'r-1', state: 'running' } });
    const item = JSON.stringify({ run_uuid: 'r-1', item: { index: 0, status: 'running' } });
    void stream?.handlers.onText(
      `id: 1\nevent: plan_summary\ndata: ${run}\n\nid: 2\nevent: apply_progress\nda`,
    );
    void stream?.handlers.onText(`ta: ${item}\n\n`);
    stream?.handlers.onEnd(null);
    assert.deepEqual(seen, ['run running', '1', 'item running', '2', 'end']);
    client.followRun('r-1', '2', listeners);
    await Promise.resolve();
    assert.deepEqual(http.streams[1]?.headers, { 'last-event-id': '2' });
    void http.streams[1]?.handlers.onText('id: 3\nevent: done\ndata: no json\n\n');
    assert.equal(seen.at(-1), 'broken');
  });

  for (const [version, hasBaseline] of [
    ['0.6.3', false],
    ['0.7.0', true],
    ['0.10.0', true],
    ['1.0.0', true],
    ['unknown', true],
  ] as const)
    it(`${hasBaseline ? 'asks' : 'does not ask'} version ${version} for the baseline of an export`, async () => {
      const server = new FakeHttp();
      server.reply.body = { version, text: 'version: 1' };
      assert.equal(await createIntentClient(async () => server).exportDocument('lab', {}), 'version: 1');
      assert.equal(server.requests.at(-1)?.query?.baseline === 'true', hasBaseline);
    });
});
