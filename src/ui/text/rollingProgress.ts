import type { Cluster } from '../../contract/model/cluster.ts';
import type { Span } from '../../contract/pages/page.ts';
import type { ClusterEntry } from '../../domain/fleet/fleetModel.ts';
import { clusterLabelMessages as messages } from './clusterLabelMessages.ts';

/** Formats the progress of a cluster's rolling update: "Rolling reboot, 1 of 3". `null` if none is in progress. */
export function rollingProgressText(cluster: Cluster | undefined): string | null {
  const run = cluster?.rollingUpdate;
  return run === undefined
    ? null
    : (run.mode === 'reboot' ? messages.rollingReboot : messages.rollingUpdate)(run);
}

/** Returns a badge that opens a cluster's rolling update, if one is in progress. */
export function rollingBadge({ id, record }: ClusterEntry, name?: string): Span[] {
  const text = rollingProgressText(record);
  return text === null
    ? []
    : [
        {
          badge: name === undefined ? text : `${name}: ${text}`,
          tone: 'busy',
          action: { kind: 'rollingUpdate', id },
        },
        ' ',
      ];
}
