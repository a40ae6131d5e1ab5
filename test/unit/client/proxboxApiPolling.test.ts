import assert from 'node:assert/strict';
import { toFleetError } from '../../../src/client/clientError.ts';
import { routes } from '../../../src/contract/fleet/routes.ts';
import { settle } from '../../support/fakeClock.ts';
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

describe('a server without fleet routes', () => {
  it('is polled, and its responses become records', async () => {
    const { connection } = legacyServer(healthyResponses());
    connection.watch();
    await settle();
    assert.deepEqual(connection.state, { kind: 'live', via: 'polling', intervalMs: 15_000 });
    assert.deepEqual(connection.capabilities, { version: '0.0.11', fleet: false, ha: true });
    const { store } = connection;
    const cluster = store.list('clusters').get('cluster:lab');
    assert.equal(cluster?.quorum.state, 'quorate');
    assert.equal(cluster?.quorum.votes, null, 'proxbox-api does not report votes');
    assert.equal(store.list('nodes').get('node:lab/pve1')?.lrm?.state, 'maintenance');
    assert.equal(store.list('resources').get('ha:lab/vm:100')?.maxRestart, 0, 'zero stays zero');
    assert.equal(store.list('guests').get('guest:lab/100')?.haManaged, 'managed');
  });

  it('keeps the times when HA was first seen disarmed and a node offline', async () => {
    const responses = healthyResponses();
    const { connection, clock } = legacyServer(responses);
    connection.watch();
    await settle();
    const readMs = clock.now();
    responses[summaryPath].status.push({
      ...quorumRow,
      id: 'fencing',
      type: 'fencing',
      status: 'disarmed (resource mode: freeze)',
    });
    responses['/proxmox/cluster/status'] = [
      { ...clusterRow, node_list: [{ name: 'pve1', online: false, local: true, nodeid: 1 }] },
    ];
    await clock.advance(60_000);
    const { fencing } = connection.store.list('clusters').get('cluster:lab') ?? {};
    assert.deepEqual([fencing?.state, fencing?.sinceMs], ['disarmed', readMs + 15_000]);
    const node = connection.store.list('nodes').get('node:lab/pve1');
    assert.deepEqual([node?.offlineSinceMs, node?.lastOnlineMs], [readMs + 15_000, readMs]);
  });

  it('is polled at the interval, and only while watched', async () => {
    const { connection, clock, requestedPaths } = legacyServer(healthyResponses());
    const watch = connection.watch();
    await settle();
    const perPoll = requestedPaths.length;
    await clock.advance(15_000);
    assert.equal(requestedPaths.length, 2 * perPoll);
    watch.dispose();
    await clock.advance(120_000);
    assert.equal(requestedPaths.length, 2 * perPoll);
  });

  it('does not report quorum without a quorum row, regardless of the cluster status', async () => {
    const responses = healthyResponses();
    responses[summaryPath] = {
      ...responses[summaryPath],
      status: [serviceRow],
    } as (typeof responses)[typeof summaryPath];
    const { connection } = legacyServer(responses);
    connection.watch();
    await settle();
    assert.equal(connection.store.list('clusters').get('cluster:lab')?.quorum.state, 'unknown');
  });

  it('keeps the data of a cluster that becomes an error row, with the error', async () => {
    const { connection, clock, responses } = legacyServer(healthyResponses());
    connection.watch();
    await settle();
    responses[summaryPath] = {
      status: [{ cluster_name: 'lab', status: 'error: it timed out' }],
      groups: [],
      resources: [],
      rules: [],
    };
    responses['/proxmox/cluster/resources'] = [];
    await clock.advance(15_000);
    const { store } = connection;
    assert.ok(store.list('guests').has('guest:lab/100'));
    assert.ok(store.list('resources').has('ha:lab/vm:100'));
    assert.equal(store.list('clusters').get('cluster:lab')?.freshness.error?.message, 'it timed out');
  });

  it('detects an offline node from the resource rows while the member list is unavailable', async () => {
    const nodeRow = (status: string) => ({ id: 'node/pve1', type: 'node', node: 'pve1', status });
    const responses: Record<string, unknown> = healthyResponses();
    responses['/proxmox/cluster/resources'] = [{ lab: [nodeRow('online'), guestRow] }];
    const { connection, clock } = legacyServer(responses);
    connection.watch();
    await settle();
    responses['/proxmox/cluster/status'] = new ServerError(500, 'it timed out');
    responses['/proxmox/cluster/resources'] = [{ lab: [nodeRow('offline'), guestRow] }];
    await clock.advance(15_000);
    const node = connection.store.list('nodes').get('node:lab/pve1');
    assert.deepEqual([node?.online, node?.status, node?.offlineSinceMs], [null, 'offline', clock.now()]);
    await clock.advance(15_000);
    const later = connection.store.list('nodes').get('node:lab/pve1');
    assert.equal(later?.offlineSinceMs, clock.now() - 15_000);
  });

  it('shows guests and nodes without the HA routes, and reports HA as unsupported', async () => {
    const responses: Record<string, unknown> = healthyResponses();
    delete responses[summaryPath];
    const { connection } = legacyServer(responses);
    connection.watch();
    await settle();
    assert.equal(connection.capabilities?.ha, false);
    assert.ok(connection.store.list('guests').has('guest:lab/100'));
    assert.equal(connection.store.list('clusters').get('cluster:lab')?.quorum.state, 'unknown');
  });

  it('does not request the routes that only an aggregator has', async () => {
    const { connection, requestedPaths: asked } = legacyServer(healthyResponses());
    connection.watch();
    await settle();
    const count = asked.length;
    for (const request of [() => connection.read(routes.tasks), () => connection.events({})])
      await assert.rejects(request, (error) => toFleetError(error).code === 'unsupported');
    assert.equal(asked.length, count);
  });

  it('returns the known details of a guest and marks the rest as unsupported', async () => {
    const { connection } = legacyServer(healthyResponses());
    connection.watch();
    await settle();
    const detail = await connection.guestDetail('lab', 100, 'hour');
    assert.equal(detail.guest?.name, 'db');
    assert.equal(detail.configError?.code, 'unsupported');
  });
});
