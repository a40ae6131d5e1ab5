import type { ClusterEndpoint } from '../../contract/model/cluster.ts';
import type { FleetErrorCode } from '../../contract/model/fleetError.ts';
import type { Banner } from '../../contract/pages/pageElements.ts';
import { banner } from '../../domain/alarms/bannerBuilders.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import { isNodeOffline } from '../../domain/states/nodeStates.ts';
import { explainFleetError } from '../../domain/text/errorText.ts';
import { nameText } from '../../domain/text/labels.ts';
import { bannerMessages } from './bannerMessages.ts';

/** Builds the warnings about failing fallback addresses of a cluster. */

/** How long an address may be unreachable without a warning, for example while its node is being updated. */
const gracePeriodMs = 30_000;

/** A node joins its cluster before its API responds, and a failed address is retried only once a minute. */
const bootSeconds = 180;

/** Errors that `transportBanners` already reports. */
const transportErrorCodes: ReadonlySet<FleetErrorCode> = new Set(['tlsFingerprintMismatch', 'tlsUntrusted']);

/**
 * Returns warnings for fallback addresses that are failing. They would otherwise go unnoticed while the cluster is
 * read through another address. Addresses of offline nodes are skipped, because those have their own alarm.
 */
export function addressBanners(model: FleetModel, entry: ClusterEntry, nowMs: number): Banner[] {
  const { endpoints, freshness, name } = entry.record;
  if (freshness.error !== null) return [];
  const serverMs = nowMs - model.clockOffsetMs(entry.connection.id);
  return endpoints.flatMap((endpoint) => {
    const { error, endpointId, url } = endpoint;
    if (
      error === null ||
      transportErrorCodes.has(error.code) ||
      isNodeOfflineOrBooting(model, entry, endpoint)
    )
      return [];
    if (error.sinceMs !== null && serverMs - error.sinceMs < gracePeriodMs) return [];
    const {
      summary,
      cause: reason,
      nextStep,
      buttons,
    } = explainFleetError(error, {
      connectionName: entry.connection.name,
      clusterName: name,
      connectionId: entry.connection.id,
      isOnAggregator: entry.connection.kind === 'aggregator',
    });
    const endpointLabel = `${nameText(name)}/${nameText(url.replace(/^https?:\/\//, ''))}`;
    return [
      banner(
        entry,
        `endpoint/${endpointId}/fallback`,
        'warn',
        'debug-disconnect',
        bannerMessages.fallbackUnavailable({ endpoint: endpointLabel, error: summary }),
        { reason, nextStep, buttons },
      ),
    ];
  });
}

function isNodeOfflineOrBooting(
  model: FleetModel,
  entry: ClusterEntry,
  { node, url }: ClusterEndpoint,
): boolean {
  const host = url.replace(/^https?:\/\/\[?|\]?(?::\d+)?$/gi, '');
  return [...model.index(entry.id).ids.node].some((id) => {
    const member = model.node(id);
    if (member === undefined || (member.name !== node && member.ip !== host)) return false;
    return isNodeOffline(member) === true || (member.uptimeSeconds ?? bootSeconds) < bootSeconds;
  });
}
