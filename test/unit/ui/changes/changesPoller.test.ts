import assert from 'node:assert/strict';
import { ServerRejectionError } from '../../../../src/client/apiCaller.ts';
import { ClientError, fleetError } from '../../../../src/client/clientError.ts';
import type { IntentClient } from '../../../../src/client/intentClient.ts';
import type { ApprovalRequest } from '../../../../src/contract/intent/approvalRequest.ts';
import type { Me } from '../../../../src/contract/intent/identity.ts';
import { ChangesPoller } from '../../../../src/ui/changes/changesPoller.ts';
import { pollingMessages } from '../../../../src/ui/polling/pollingMessages.ts';
import { FakeClock, settle } from '../../../support/fakeClock.ts';
import { meWith, requestWith } from './approvalRequestSupport.ts';

/** A server that implements the requests of the poller. */
class FakeServer {
  requestCount = 0;
  requests: ApprovalRequest[] = [];
  me: () => Promise<Me> = () => Promise.resolve(meWith());
  isLive = true;

  get connection() {
    const intent = {
      me: () => {
        this.requestCount += 1;
        return this.me();
      },
      approvalRequests: ({ states }: { readonly states: readonly string[] }) =>
        Promise.resolve({
          rows: this.requests.filter(({ state }) => states.includes(state)),
          nextBefore: null,
        }),
      rolling: { list: () => Promise.resolve([]) },
      runs: () => Promise.resolve({ rows: [], nextBefore: null }),
      audit: () => Promise.resolve({ rows: [], nextBefore: null }),
    } as unknown as IntentClient;
    return { id: 'api', name: 'prod-api', intent, clusterNameOf: (key: string) => key, isLive: this.isLive };
  }
}

describe('ChangesPoller', () => {
  let clock: FakeClock;
  let server: FakeServer;
  let poller: ChangesPoller;

  beforeEach(() => {
    clock = new FakeClock();
    server = new FakeServer();
    poller = new ChangesPoller({ clock, connections: () => [server.connection] });
  });
  afterEach(() => poller.dispose());

  it('polls slowly in the background, faster while watched, and fastest while a request executes', async () => {
    await poller.refresh();
    assert.equal(server.requestCount, 1);
    await clock.advance(29_000);
    assert.equal(server.requestCount, 1);
    await clock.advance(1_000);
    assert.equal(server.requestCount, 2);
    const watch = poller.watch();
    await settle();
    assert.equal(server.requestCount, 3);
    await clock.advance(5_000);
    assert.equal(server.requestCount, 4);
    server.requests = [requestWith({ state: 'executing' })];
    await clock.advance(5_000);
    await clock.advance(2_000);
    assert.equal(server.requestCount, 6);
    watch.dispose();
  });

  it('skips an unreachable server and keeps its last data', async () => {
    server.requests = [requestWith()];
    await poller.refresh();
    server.isLive = false;
    await poller.refresh();
    assert.equal(server.requestCount, 1);
    assert.equal(poller.request('api', 42)?.vmid, 105);
    assert.equal(
      poller.snapshot('api')?.failure,
      pollingMessages.serverUnreachable({ connection: 'prod-api' }),
    );
  });

  it('polls a server as soon as it becomes reachable', async () => {
    server.isLive = false;
    await poller.refresh();
    server.isLive = true;
    poller.connectionsChanged();
    await settle();
    assert.equal(poller.snapshot('api')?.supportsChanges, true);
    poller.connectionsChanged();
    await settle();
    assert.equal(server.requestCount, 1);
  });

  it('keeps the last snapshot along with the error when a poll fails', async () => {
    server.requests = [requestWith()];
    await poller.refresh();
    server.me = () => Promise.reject(new ClientError(fleetError('timeout', 'no answer in time')));
    await poller.refresh();
    const snapshot = poller.snapshot('api');
    assert.equal(snapshot?.requests.length, 1);
    assert.match(snapshot?.failure ?? '', /^prod-api/);
    assert.equal(snapshot?.supportsChanges, true);
  });

  it('distinguishes a read-only server from a failing one', async () => {
    server.me = () => Promise.reject(new ServerRejectionError(404, null, 'Not Found'));
    await poller.refresh();
    assert.deepEqual(
      [poller.snapshot('api')?.supportsChanges, poller.snapshot('api')?.failure],
      [false, null],
    );
    server.me = () => Promise.resolve(meWith({ intent_available: false }));
    await poller.refresh();
    assert.equal(poller.snapshot('api')?.supportsChanges, false);
  });

  it('polls once more when a refresh is requested during a poll', async () => {
    const resolvers: ((me: Me) => void)[] = [];
    server.me = () => new Promise((resolve) => resolvers.push(resolve));
    const before = poller.refresh();
    const after = [poller.refresh(), poller.refresh()];
    resolvers[0]?.(meWith({ actor: 'before' }));
    await before;
    assert.equal(poller.snapshot('api')?.me?.actor, 'before');
    await settle();
    resolvers[1]?.(meWith({ actor: 'after' }));
    await Promise.all(after);
    assert.equal(poller.snapshot('api')?.me?.actor, 'after');
    assert.equal(server.requestCount, 2);
  });

  it('discards the previous identity even if the next poll fails', async () => {
    let respond: (me: Me) => void = () => undefined;
    server.me = () =>
      new Promise((resolve) => {
        respond = resolve;
      });
    const poll = poller.refresh();
    const changed = poller.onIdentityChanged('api');
    server.me = () => Promise.reject(new ServerRejectionError(401, null, 'This key is revoked.'));
    respond(meWith({ actor: 'mira' }));
    await Promise.all([poll, changed]);
    const snapshot = poller.snapshot('api');
    assert.equal(snapshot?.me, null);
    assert.match(snapshot?.failure ?? '', /revoked/);
  });

  it('discards the requests of the previous identity', async () => {
    server.requests = [requestWith()];
    await poller.refresh();
    server.requests = [];
    await poller.onIdentityChanged('api');
    assert.equal(poller.snapshot('api')?.requests.length, 0);
  });
});
