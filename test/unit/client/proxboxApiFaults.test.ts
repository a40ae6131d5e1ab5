import assert from 'node:assert/strict';
import { clientMessages } from '../../../src/client/clientMessages.ts';
import { placementStateMessages } from '../../../src/domain/states/placementStateMessages.ts';
import { ruleState } from '../../../src/domain/states/placementStates.ts';
import { settle } from '../../support/fakeClock.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import {
  clusterRow,
  guestRow,
  healthyResponses,
  legacyServer,
  quorumRow,
  ServerError,
  serviceRow,
  summaryPath,
} from './legacyServer.ts';

type Responses = Record<string, unknown>;
const statusPath = '/proxmox/cluster/status';
const resourcesPath = '/proxmox/cluster/resources';
const rule = {
  cluster_name: 'lab',
  rule: 'apart',
  type: 'resource-affinity',
  affinity: 'negative',
  resources: 'vm:100',
};
const base = { status: [quorumRow, serviceRow], groups: [], resources: [], rules: [rule], errors: [] };
const other = { ...guestRow, id: 'qemu/200', vmid: 200, name: 'web', hastate: null };

/** Polls once with healthy responses, then with the given ones. */
async function pollAfterHealthy(responses: Responses) {
  const server = legacyServer({
    ...healthyResponses(),
    [summaryPath]: { ...base, resources: [{ cluster_name: 'lab', sid: 'vm:100', comment: 'first' }] },
    [resourcesPath]: [{ lab: [guestRow, other] }],
  });
  server.connection.watch();
  await settle();
  Object.assign(server.responses, responses);
  await server.clock.advance(15_000);
  return reported(server);
}

async function pollOnce(responses: Responses) {
  const server = legacyServer({ ...healthyResponses(), ...responses });
  server.connection.watch();
  await settle();
  return reported(server);
}

function reported({ connection }: ReturnType<typeof legacyServer>) {
  const { store } = connection;
  const cluster = store.list('clusters').get('cluster:lab');
  return { connection, store, cluster, sections: cluster?.sections };
}

describe('a polled cluster with a failed section', () => {
  it('keeps its HA resources and rules, and reports no guest as unmanaged', async () => {
    const { store, sections, cluster } = await pollAfterHealthy({
      [summaryPath]: {
        ...base,
        status: [quorumRow],
        rules: [],
        errors: [
          { cluster_name: 'lab', section: 'resources', message: 'it timed out' },
          { cluster_name: 'lab', section: 'rules', message: 'it timed out' },
        ],
      },
    });
    assert.equal(sections?.haResources.state, 'failed');
    assert.equal(sections?.haRules.error?.message, 'it timed out');
    assert.ok(store.list('rules').has('rule:lab/apart'));
    assert.equal(store.list('resources').get('ha:lab/vm:100')?.comment, 'first');
    assert.equal(store.list('guests').get('guest:lab/200')?.haManaged, 'unknown');
    assert.equal(cluster?.quorum.state, 'quorate');
    assert.equal(cluster?.freshness.error, null);
  });

  it('keeps its guests if their list is an error row', async () => {
    const { store, sections } = await pollAfterHealthy({
      [resourcesPath]: [{ lab: [{ status: 'error: it timed out', error: 'it timed out' }] }],
    });
    assert.equal(sections?.resources.state, 'failed');
    assert.equal(sections?.resources.error?.message, 'it timed out');
    assert.equal(store.list('guests').size, 2);
  });

  it("keeps the section's last read time and the start time of the failure", async () => {
    const broken = { [statusPath]: [{ name: 'lab', error: 'it timed out' }] };
    const { sections, connection } = await pollAfterHealthy(broken);
    assert.equal(sections?.status.state, 'failed');
    const first = sections?.status;
    await connection.refresh();
    const again = connection.store.list('clusters').get('cluster:lab')?.sections.status;
    assert.deepEqual([again?.readAtMs, again?.error?.sinceMs], [first?.readAtMs, first?.error?.sinceMs]);
    assert.ok(connection.store.list('nodes').has('node:lab/pve1'));
  });

  it('treats an empty list as failed if the status failed and the server has no error entries', async () => {
    const { store, sections } = await pollAfterHealthy({
      [summaryPath]: {
        status: [{ cluster_name: 'lab', status: 'error: gone' }],
        groups: [],
        resources: [],
        rules: [],
      },
    });
    assert.equal(sections?.haRules.state, 'failed');
    assert.ok(store.list('rules').has('rule:lab/apart'));
  });

  it('counts invalid rows, and then reports no guest as unmanaged', async () => {
    const { store, sections } = await pollOnce({
      [summaryPath]: { ...base, resources: ['odd', { cluster_name: 'lab', sid: 7 }] },
      [resourcesPath]: [{ lab: [other, 'odd', { type: 'qemu', vmid: 'x' }] }],
    });
    assert.equal(sections?.haResources.droppedRows, 2);
    assert.equal(sections?.resources.droppedRows, 2);
    assert.equal(store.list('guests').get('guest:lab/200')?.haManaged, 'unknown');
  });

  it('reports HA as never used only if the status list is complete', async () => {
    const whole = await pollOnce({});
    assert.equal(whole.cluster?.master.state, 'neverUsed');
    const odd = await pollOnce({
      [summaryPath]: { ...base, status: [quorumRow, { cluster_name: 'lab', type: 7 }] },
    });
    assert.equal(odd.cluster?.master.state, 'unknown');
    assert.equal(odd.cluster?.fencing.state, 'unknown');
  });
});

describe('a polled server with a failing route', () => {
  const broken = { [statusPath]: new ServerError(502, 'lab'), [resourcesPath]: new ServerError(502, 'lab') };

  it('still reports quorum and HA from its summary', async () => {
    const { connection, cluster, store } = await pollOnce({
      ...broken,
      [summaryPath]: { ...base, status: [{ ...quorumRow, quorate: false }, serviceRow] },
    });
    assert.equal(connection.state.kind, 'live');
    assert.equal(cluster?.quorum.state, 'notQuorate');
    assert.equal(cluster?.sections.status.state, 'failed');
    assert.ok(store.list('resources').has('ha:lab/vm:100'));
  });

  it('keeps the previous data of the failing routes', async () => {
    const { store, cluster } = await pollAfterHealthy(broken);
    assert.ok(store.list('nodes').has('node:lab/pve1'));
    assert.equal(store.list('guests').size, 2);
    assert.equal(cluster?.freshness.consecutiveFailures, 0);
  });

  it('keeps its clusters and marks them as failing if the summary fails', async () => {
    const { cluster, store } = await pollAfterHealthy({ [summaryPath]: new ServerError(502, 'boom') });
    assert.equal(cluster?.freshness.consecutiveFailures, 1);
    assert.equal(cluster?.sections.haStatus.state, 'failed');
    assert.ok(store.list('rules').has('rule:lab/apart'));
  });

  it('fails the connection if every route fails or the key is rejected', async () => {
    const none = await pollAfterHealthy({ ...broken, [summaryPath]: new ServerError(502, 'boom') });
    assert.equal(none.connection.state.kind, 'waiting');
    assert.equal(none.store.list('guests').size, 2);
    const failingStatuses = await pollAfterHealthy({ [statusPath]: new ServerError(401, 'no') });
    assert.equal(failingStatuses.connection.state.kind, 'halted');
  });

  it('treats a response that is not a list as a failure, not as empty', async () => {
    const { store, sections } = await pollAfterHealthy({ [resourcesPath]: { detail: 'maintenance' } });
    assert.equal(sections?.resources.error?.code, 'unexpectedShape');
    assert.equal(store.list('guests').size, 2);
  });
});

describe('unrecognized states from a polled server', () => {
  it('are unknown, even if they match an object prototype key', async () => {
    const row = (type: string, word: string) => ({
      cluster_name: 'lab',
      type,
      node: 'pve1',
      status: `pve1 (${word}, watchdog active, x)`,
    });
    for (const word of ['constructor', '__proto__', 'toString', 'hasOwnProperty']) {
      const { cluster, store } = await pollOnce({
        [summaryPath]: { ...base, status: [quorumRow, row('master', word), row('lrm', word)] },
      });
      assert.equal(cluster?.master.state, 'unknown');
      assert.equal(store.list('nodes').get('node:lab/pve1')?.lrm?.state, 'unknown');
    }
  });
});

describe('data that proxbox-api does not report', () => {
  it('does not show a rule as active while its conflicts are unknown', async () => {
    const { store } = await pollOnce({ [summaryPath]: base });
    const polled = store.list('rules').get('rule:lab/apart');
    assert.ok(polled !== undefined);
    assert.equal(ruleState(polled).tone, 'unknown');
    assert.equal(ruleState({ ...polled, disabled: true }).code, placementStateMessages.disabled.code);
    assert.equal(ruleState({ ...polled, reportsConflicts: true }).code, placementStateMessages.active.code);
  });

  it('keeps the disarm time across polls', async () => {
    const fencing = { cluster_name: 'lab', type: 'fencing', status: 'disarmed, resource mode: freeze (x)' };
    const server = legacyServer({
      ...healthyResponses(),
      [summaryPath]: { ...base, status: [quorumRow, fencing] },
    });
    server.connection.watch();
    await settle();
    const since = (): number | null | undefined => reported(server).cluster?.fencing.sinceMs;
    const first = since();
    assert.equal(first, server.clock.now());
    await server.clock.advance(45_000);
    assert.equal(since(), first);
    Object.assign(server.responses, { [summaryPath]: base });
    await server.clock.advance(15_000);
    assert.equal(since(), null);
  });
});

describe('polled clusters with the same name', () => {
  const lone = { ...clusterRow, mode: 'standalone' };

  it('are reported as failing instead of being merged', async () => {
    for (const responses of [
      { [summaryPath]: { ...base, status: [quorumRow, { ...quorumRow, quorate: false }] } },
      { [statusPath]: [lone, lone] },
      { [resourcesPath]: [{ lab: [guestRow] }, { lab: [other] }] },
    ]) {
      const { cluster, store } = await pollOnce(responses);
      assert.equal(cluster?.quorum.state, 'unknown');
      assert.match(
        cluster?.freshness.error?.message ?? '',
        messagePattern(clientMessages.ambiguousCluster, { name: 'lab' }),
      );
      assert.equal(store.list('guests').size, 0);
      const later = await pollAfterHealthy(responses);
      assert.equal(later.cluster?.quorum.state, 'unknown');
    }
  });

  it('are one cluster if every response lists it once', async () => {
    const { cluster } = await pollOnce({});
    assert.equal(cluster?.quorum.state, 'quorate');
  });
});

describe('a polled single node', () => {
  const lone = { ...clusterRow, mode: 'standalone' };

  it('is standalone unless HA reports a loss of quorum', async () => {
    assert.equal((await pollOnce({ [statusPath]: [lone] })).cluster?.quorum.state, 'standalone');
    const lost = { ...base, status: [{ ...quorumRow, quorate: false }] };
    assert.equal(
      (await pollOnce({ [statusPath]: [lone], [summaryPath]: lost })).cluster?.quorum.state,
      'notQuorate',
    );
  });

  it('does not replace a known cluster after one unexpected response', async () => {
    const { cluster } = await pollAfterHealthy({
      [statusPath]: [lone],
      [summaryPath]: { ...base, status: [serviceRow] },
    });
    assert.deepEqual([cluster?.mode, cluster?.quorum.state], ['undefined', 'unknown']);
  });
});
