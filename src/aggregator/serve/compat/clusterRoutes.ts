import { routes } from '../../../contract/fleet/routes.ts';
import { fleetError } from '../../../contract/model/createFleetError.ts';
import { apiErrorMessages } from '../apiErrorMessages.ts';
import { failureOf, joinRows, malformedCount, malformedEntriesText, rowsOf } from '../queryClusters.ts';
import type { RouteRegistrar } from '../routeRegistrar.ts';
import {
  resourceTypesByFilter,
  toClusterResourceError,
  toClusterResources,
  toClusterStatus,
  toClusterStatusError,
  toWireNodeError,
  toWireNodes,
} from './clusterRows.ts';
import { rejectIfAllFailed } from './unreachableClusters.ts';

/** The HTTP handlers for cluster status, resources and nodes in the format of proxbox-api. */

/** The error for a missing cluster status. It is never returned in practice, because all Proxmox versions have one. */
const noStatus = fleetError('unsupported', apiErrorMessages.noClusterStatus());

/**
 * Registers the proxbox-api-compatible cluster and node routes. An unreadable cluster gets an error row, whereas
 * proxbox-api fails the whole request.
 */
export function registerClusterRoutes(registrar: RouteRegistrar): void {
  registrar.proxboxApiRoute(routes.clusterStatus, ['status'], (responses) => {
    rejectIfAllFailed(responses, 'status');
    return responses.map(({ clusterName, reader, results: { status } }) =>
      status.state === 'read'
        ? toClusterStatus(clusterName, status, reader)
        : toClusterStatusError(clusterName, failureOf(status) ?? noStatus, reader),
    );
  });
  registrar.proxboxApiRoute(routes.clusterResources, ['resources'], (responses, _params, { type }) => {
    rejectIfAllFailed(responses, 'resources');
    const allowedTypes: readonly string[] | null = type === undefined ? null : resourceTypesByFilter[type];
    return joinRows(responses, ({ clusterName, results }) => {
      const failure = failureOf(results.resources);
      if (failure !== null) return [{ [clusterName]: [toClusterResourceError(failure.message)] }];
      const rows = toClusterResources(rowsOf(results.resources));
      const filtered =
        allowedTypes === null
          ? rows
          : rows.filter((row) => row.type !== null && allowedTypes.includes(row.type));
      const malformed = malformedCount(results.resources);
      // Mark an incomplete list, so that a missing guest is not mistaken for a deleted one.
      const errorRows = malformed === 0 ? [] : [toClusterResourceError(malformedEntriesText(malformed))];
      return [{ [clusterName]: [...filtered, ...errorRows] }];
    });
  });
  registrar.proxboxApiRoute(routes.nodes, ['nodes'], (responses) => {
    rejectIfAllFailed(responses, 'nodes');
    return responses.flatMap(({ clusterName, results }) => {
      const failure = failureOf(results.nodes);
      const nodes =
        failure === null ? toWireNodes(rowsOf(results.nodes)) : [toWireNodeError(failure.message)];
      return nodes.map((node) => ({ [clusterName]: node }));
    });
  });
}
