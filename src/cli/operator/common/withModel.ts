import { systemClock } from '../../../base/clock.ts';
import { longTimeoutMs } from '../../../client/apiCaller.ts';
import { routes } from '../../../contract/fleet/routes.ts';
import { type ClusterEntry, FleetModel, toFleetId } from '../../../domain/fleet/fleetModel.ts';
import type { FleetSource } from '../../../domain/store/fleetSource.ts';
import { FleetStore } from '../../../domain/store/fleetStore.ts';
import { CommandError } from '../../commandLine.ts';
import type { ServerConnection } from '../../serverConnection.ts';
import { operatorMessages as messages } from './operatorMessages.ts';

/** Loads the fleet once, so that a command can use the code behind a page. */
export async function withModel<Result>(
  server: ServerConnection,
  cluster: string,
  use: (model: FleetModel, entry: ClusterEntry) => Result | Promise<Result>,
): Promise<Result> {
  const store = new FleetStore();
  store.applySnapshot(await server.call(routes.fleet, { timeoutMs: longTimeoutMs }), systemClock.now());
  const connection: FleetSource = {
    store,
    state: { kind: 'live', via: 'stream', intervalMs: 0 },
    capabilities: { version: null, fleet: true, ha: true },
    onDidChangeState: () => ({ dispose: () => undefined }),
  };
  const model = new FleetModel(systemClock);
  try {
    model.setConnections([{ id: 'cli', name: cluster, kind: 'aggregator', tls: null, connection }]);
    const entry = model.clusterEntry(toFleetId('cli', `cluster:${cluster}`));
    if (entry === undefined) throw new CommandError(messages.notFound({ name: cluster }));
    return await use(model, entry);
  } finally {
    model.dispose();
  }
}
