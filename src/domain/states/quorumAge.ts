import type { Cluster, Section } from '../../contract/model/cluster.ts';
import {
  type ConnectionStatus,
  classifyAge,
  type DataAge,
  dataAge,
  isRejection,
  lastingFailure,
} from './freshnessStates.ts';

/**
 * Classifies the age of the quorum status, which can be newer than the rest of the data because other lists may fail
 * independently. For a loss of quorum, it uses the newer of the cluster status and the HA status, because either can
 * report it. For a healthy quorum, it uses the one that reported it.
 */
export function quorumAge(cluster: Cluster, connection: ConnectionStatus, nowMs: number): DataAge {
  const { quorum, sections } = cluster;
  const times = [sections.status, sections.haStatus].flatMap((section) => reportedAtMs(section) ?? []);
  if (times.length === 0) return dataAge(cluster, connection, nowMs);
  switch (quorum.state) {
    case 'notQuorate':
      return ageAt(Math.max(...times));
    case 'split':
      return ageAt(Math.max(...times, ...quorum.views.flatMap(({ atMs }) => atMs ?? [])));
    case 'quorate': {
      const { quorate } = quorum.provenance;
      if (quorate === null) return ageAt(Math.min(...times));
      return sectionAge(quorate.includes('/ha/') ? sections.haStatus : sections.status);
    }
    case 'standalone':
      return sectionAge(sections.status);
    case 'unknown':
      return dataAge(cluster, connection, nowMs);
  }

  function ageAt(readAtMs: number): DataAge {
    return classifyAge(readAtMs + connection.clockOffsetMs, cluster, connection, nowMs);
  }

  function sectionAge(section: Section): DataAge {
    const readAtMs = reportedAtMs(section);
    return readAtMs === null ? dataAge(cluster, connection, nowMs) : ageAt(readAtMs);
  }
}

/**
 * Whether a loss of quorum or a split was reported recently. This takes precedence even if the rest of the data is
 * stale, but not while the server that reported it is unreachable.
 */
export function isQuorumFailureCurrent(
  cluster: Cluster,
  connection: ConnectionStatus,
  nowMs: number,
): boolean {
  const { state } = cluster.quorum;
  if (state !== 'notQuorate' && state !== 'split') return false;
  const failure = lastingFailure(connection.state, nowMs);
  if (failure !== null && !isRejection(failure.code)) return false;
  const age = quorumAge(cluster, connection, nowMs);
  return age === 'live' || age === 'delayed';
}

/** Returns when a section last returned data, on the server's clock. */
function reportedAtMs({ state, readAtMs }: Section): number | null {
  return state === 'read' || state === 'failed' ? readAtMs : null;
}
