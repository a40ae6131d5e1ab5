import type { ClusterEndpoint } from '../../contract/model/cluster.ts';
import type { FleetErrorCode } from '../../contract/model/fleetError.ts';
import type { Banner } from '../../contract/panels.ts';
import { banner } from '../../domain/alarms/bannerParts.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import { isNodeLost } from '../../domain/states/nodeStates.ts';
import { explainFleetError } from '../../domain/text/errorText.ts';
import { nameText } from '../../domain/text/labels.ts';

/** An address is silent for a moment while its node is updated, milliseconds. */
const briefMs = 30_000;

/** Failures of which the cluster's banners on transport speak. */
const toldElsewhere: ReadonlySet<FleetErrorCode> = new Set(['tlsFingerprintMismatch', 'tlsUntrusted']);

/**
 * Addresses that could not take over if the answering one fell silent. Nobody would notice before it does: the cluster is read over
 * another one. Those of lost nodes are left out, as the loss is said already.
 */
export function addressBanners(model: FleetModel, entry: ClusterEntry, nowMs: number): Banner[] {
  const { endpoints, freshness, name } = entry.record;
  if (freshness.error !== null) return [];
  const serverMs = nowMs - model.clockOffsetMs(entry.connection.id);
  return endpoints.flatMap((endpoint) => {
    const { error, endpointId, url } = endpoint;
    if (error === null || toldElsewhere.has(error.code) || isOfLostNode(model, entry, endpoint)) return [];
    if (error.sinceMs !== null && serverMs - error.sinceMs < briefMs) return [];
    const { what, why, next, buttons } = explainFleetError(error, {
      connectionName: entry.connection.name,
      clusterName: name,
      connectionId: entry.connection.id,
      hasServer: entry.connection.kind === 'aggregator',
    });
    const who = `${nameText(name)}/${nameText(url.replace(/^https?:\/\//, ''))}`;
    return [
      banner(
        entry,
        `endpoint/${endpointId}/standIn`,
        'warn',
        'debug-disconnect',
        `${who} could not take over if another address failed: ${what}`,
        { why, next, buttons },
      ),
    ];
  });
}

function isOfLostNode(model: FleetModel, entry: ClusterEntry, { node, url }: ClusterEndpoint): boolean {
  const host = url.replace(/^https?:\/\/\[?|\]?(?::\d+)?$/gi, '');
  return [...model.index(entry.id).ids.node].some((id) => {
    const member = model.node(id);
    return (
      member !== undefined && (member.name === node || member.ip === host) && isNodeLost(member) === true
    );
  });
}
