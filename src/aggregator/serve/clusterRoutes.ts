import { fleetError } from '../../contract/model/plainFleetError.ts';
import { routes } from '../../contract/routes.ts';
import { apiErrorMessages } from './apiErrorMessages.ts';
import { failureOf, malformedOf, notUnderstood, rowsOf } from './askClusters.ts';
import {
  resourceTypesByFilter,
  toClusterResourceError,
  toClusterResources,
  toClusterStatus,
  toClusterStatusError,
  toWireNodeError,
  toWireNodes,
} from './clusterRows.ts';
import { rejectIfAllFailed } from './outage.ts';
import type { RouteRegistrar } from './routeRegistrar.ts';
import { rowsOfEach } from './rowsOfEach.ts';

/** Never returned in practice, because all Proxmox versions have a cluster status. */
const noStatus = fleetError('notOffered', apiErrorMessages.noClusterStatus());

/**
 * Registers the proxbox-api-compatible cluster and node routes. An unreadable cluster gets an error row, whereas
 * proxbox-api fails the whole request.
 */
export function registerClusterRoutes(registrar: RouteRegistrar): void {
  registrar.reference(routes.clusterStatus, ['status'], (answers) => {
    rejectIfAllFailed(answers, 'status');
    return answers.map(({ clusterName, reader, results: { status } }) =>
      status.state === 'read'
        ? toClusterStatus(clusterName, status, reader)
        : toClusterStatusError(clusterName, failureOf(status) ?? noStatus, reader),
    );
  });
  registrar.reference(routes.clusterResources, ['resources'], (answers, _params, { type }) => {
    rejectIfAllFailed(answers, 'resources');
    const allowedTypes: readonly string[] | null = type === undefined ? null : resourceTypesByFilter[type];
    return rowsOfEach(answers, ({ clusterName, results: readings }) => {
      const failure = failureOf(readings.resources);
      if (failure !== null) return [{ [clusterName]: [toClusterResourceError(failure.message)] }];
      const rows = toClusterResources(rowsOf(readings.resources));
      const chosen =
        allowedTypes === null ? rows : rows.filter((row) => row.type !== null && allowedTypes.includes(row.type));
      const malformed = malformedOf(readings.resources);
      // Mark an incomplete list, so that a missing guest is not mistaken for a deleted one.
      const gap = malformed === 0 ? [] : [toClusterResourceError(notUnderstood(malformed))];
      return [{ [clusterName]: [...chosen, ...gap] }];
    });
  });
  registrar.reference(routes.nodes, ['nodes'], (answers) => {
    rejectIfAllFailed(answers, 'nodes');
    return answers.flatMap(({ clusterName, results: readings }) => {
      const failure = failureOf(readings.nodes);
      const nodes =
        failure === null ? toWireNodes(rowsOf(readings.nodes)) : [toWireNodeError(failure.message)];
      return nodes.map((node) => ({ [clusterName]: node }));
    });
  });
}
