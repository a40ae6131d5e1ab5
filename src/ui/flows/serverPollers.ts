import type { Clock } from '../../base/clock.ts';
import type { NetBoxClient } from '../../client/netboxClient.ts';
import { clusterNameByKey } from '../../domain/fleet/clusterNames.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { isRejection } from '../../domain/states/freshnessStates.ts';
import { formatFleetError } from '../../domain/text/errorText.ts';
import { ChangesPoller } from '../changes/changesPoller.ts';
import { NetBoxPoller } from '../netbox/netboxPoller.ts';
import { updateNetBoxStatuses } from '../netbox/netboxStatuses.ts';
import type { PolledServer } from '../polling/serverPoller.ts';
import type { Server } from './flowServices.ts';

/** Starts the pollers for the data that the stream does not carry. They live as long as the model. */

type Servers = () => readonly (Server & { readonly netbox: NetBoxClient })[];

function availability({
  name,
  connection: { state, capabilities },
}: Server): Pick<PolledServer, 'isLive' | 'rejection'> {
  return (state.kind === 'waiting' || state.kind === 'halted') && isRejection(state.error.code)
    ? { isLive: false, rejection: formatFleetError(state.error, { connectionName: name }) }
    : { isLive: state.kind === 'live' && capabilities?.fleet === true };
}

/** Polls requests, runs and the user's permissions, and passes the permissions to the model. */
export function startChangesPoller(
  model: FleetModel,
  clock: Clock,
  servers: () => readonly Server[],
): ChangesPoller {
  const poller = new ChangesPoller({
    clock,
    connections: () =>
      servers().map((server) => ({
        ...server,
        ...availability(server),
        clusterNameOf: (key) => clusterNameByKey(model, server.id, key),
      })),
  });
  poller.onDidChange(() => {
    for (const snapshot of poller.snapshots) model.setPermissions(snapshot.connectionId, snapshot);
  });
  model.onDidChange(({ connections }) => {
    if (connections.size > 0) poller.connectionsChanged();
  });
  void poller.refresh();
  return poller;
}

/** Polls the state of the NetBox sync, and passes each record's status to the model. */
export function startNetBoxPoller(model: FleetModel, clock: Clock, servers: Servers): NetBoxPoller {
  const poller = new NetBoxPoller({
    clock,
    connections: () => servers().map((server) => ({ ...server, ...availability(server) })),
  });
  poller.onDidChange(() => updateNetBoxStatuses(model, poller.snapshots));
  // An aggregator that has just connected may have NetBox configured.
  model.onDidChange(({ connections }) => {
    if (connections.size > 0) void poller.refresh();
  });
  void poller.refresh();
  return poller;
}
