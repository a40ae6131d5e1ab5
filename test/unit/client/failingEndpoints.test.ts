import assert from 'node:assert/strict';
import { settle } from '../../support/fakeClock.ts';
import { clusterRow, legacyServer, quorumRow, ServerError, summaryPath } from './legacyServer.ts';

const names = ['lab', 'prod', 'edge'];

/**
 * Simulates a proxbox-api server with three endpoints and one cluster each. It logs in to every selected endpoint and
 * forwards the first failure.
 */
function server(reportsOrigin = true) {
  const failingStatuses = new Map<number, number>();
  const respond = (rowsOf: (name: string, id: number) => unknown) => (requestedPaths: string | undefined) => {
    const ids = requestedPaths?.split(',').map(Number) ?? [1, 2, 3];
    const bad = ids.find((id) => failingStatuses.has(id));
    if (bad !== undefined)
      return new ServerError(failingStatuses.get(bad) ?? 502, {
        reason: 'proxmox_session_acquisition_failed',
        upstream_status: failingStatuses.get(bad),
      });
    return ids.map((id) => rowsOf(names[id - 1] ?? '', id));
  };
  const status = respond((name, id) => ({
    ...clusterRow,
    name,
    ...(reportsOrigin ? { db_endpoint_id: id } : {}),
  }));
  const quorum = respond((name) => ({ ...quorumRow, cluster_name: name }));
  const { connection, clock, requestedPaths, responses } = legacyServer({
    '/version': { version: '0.0.30' },
    '/proxmox/endpoints': names.map((name, index) => ({
      id: index + 1,
      name: `at-${name} (nb:${index + 7})`,
      enabled: true,
    })),
    '/proxmox/cluster/status': status,
    '/proxmox/cluster/resources': respond((name) => ({ [name]: [] })),
    [summaryPath]: (requestedPaths: string | undefined) => {
      const rows = quorum(requestedPaths);
      return rows instanceof ServerError ? rows : { status: rows, groups: [], resources: [], rules: [] };
    },
  });
  const shown = () =>
    [...connection.store.list('clusters').values()]
      .map(({ name, quorum: { state }, freshness: { error } }) => `${name} ${error?.code ?? state}`)
      .sort();
  return { connection, clock, asked: requestedPaths, answers: responses, refused: failingStatuses, shown };
}

describe('an endpoint that proxbox-api cannot log in to', () => {
  it('fails only its own cluster', async () => {
    const { connection, clock, refused: failingStatuses, shown } = server();
    connection.watch();
    await settle();
    assert.deepEqual(shown(), ['edge quorate', 'lab quorate', 'prod quorate']);
    failingStatuses.set(2, 401);
    await clock.advance(15_000);
    assert.equal(connection.state.kind, 'live');
    assert.deepEqual(shown(), ['edge quorate', 'lab quorate', 'prod unauthorized']);
    failingStatuses.set(3, 503);
    await clock.advance(15_000);
    assert.deepEqual(shown(), ['edge unreachable', 'lab quorate', 'prod unauthorized']);
    failingStatuses.clear();
    await clock.advance(30_000);
    assert.deepEqual(shown(), ['edge quorate', 'lab quorate', 'prod quorate']);
  });

  it('is excluded from polls and probed separately', async () => {
    const { connection, clock, refused: failingStatuses, asked: requestedPaths } = server();
    failingStatuses.set(2, 404);
    connection.watch();
    await settle();
    requestedPaths.length = 0;
    await clock.advance(15_000);
    assert.deepEqual(requestedPaths.filter((path) => path.includes('status')).sort(), [
      '/proxmox/cluster/status?proxmox_endpoint_ids=1%2C3',
      '/proxmox/cluster/status?proxmox_endpoint_ids=2',
    ]);
  });

  it('is shown under its own name if it never responded, even when all endpoints fail', async () => {
    const { connection, refused: failingStatuses, shown } = server();
    for (const id of [1, 2, 3]) failingStatuses.set(id, 401);
    connection.watch();
    await settle();
    assert.equal(connection.state.kind, 'live');
    assert.deepEqual(shown(), ['at-edge unauthorized', 'at-lab unauthorized', 'at-prod unauthorized']);
  });

  it('is matched with the missing cluster if the server does not report its cluster', async () => {
    const { connection, clock, refused: failingStatuses, shown } = server(false);
    connection.watch();
    await settle();
    failingStatuses.set(1, 504);
    await clock.advance(15_000);
    assert.deepEqual(shown(), ['edge quorate', 'lab timeout', 'prod quorate']);
    await clock.advance(15_000);
    assert.deepEqual(shown(), ['edge quorate', 'lab timeout', 'prod quorate']);
  });

  it('does not hide a rejection of the API key', async () => {
    const { connection, clock, refused: failingStatuses, answers: responses } = server();
    connection.watch();
    await settle();
    failingStatuses.set(1, 401);
    await clock.advance(15_000);
    responses['/proxmox/cluster/status'] = new ServerError(401, 'Invalid API key. 4 attempts remaining.');
    await clock.advance(15_000);
    assert.equal(connection.state.kind, 'halted');
  });
});
