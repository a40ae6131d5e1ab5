import { lastArmedMs } from '../contract/model/changeTime.ts';
import type {
  Cluster,
  HaFencing,
  HaMaster,
  Quorum,
  Section,
  SectionName,
} from '../contract/model/cluster.ts';
import { sectionNames } from '../contract/model/sectionNames.ts';
import { defaultThresholds } from '../contract/model/usageLevel.ts';
import type { HaStatusItem } from '../contract/wire/ha.ts';
import { parseHaStatusText } from '../contract/wire/haStatusText.ts';
import { badTimestampStates } from './proxboxApiNodes.ts';
import { type ProxboxApiSections, rowsOrEmpty, toSection } from './proxboxApiSections.ts';

/**
 * Builds a cluster record from proxbox-api responses. Votes and the quorum device are unknown, and quorum comes from
 * the HA quorum row.
 *
 * @param previous the previous record, which supplies the parts that failed to load.
 */
export function toCluster(
  name: string,
  apiSections: ProxboxApiSections,
  previous: Cluster | undefined,
  nowMs: number,
): Cluster {
  const { status, haStatus } = apiSections;
  const sectionOf = (section: SectionName): Section => {
    if (section === 'configNodes' || section === 'qdevice' || section === 'managerStatus')
      return { state: 'unsupported', readAtMs: nowMs, error: null, droppedRows: 0 };
    return toSection(apiSections[section], previous?.sections[section], nowMs);
  };
  const sections = Object.fromEntries(
    sectionNames.map((section) => [section, sectionOf(section)]),
  ) as Cluster['sections'];
  const mode = inferClusterMode(apiSections, previous);
  const ha = rowsOrEmpty(haStatus);
  const isHaComplete = haStatus.state === 'read' && haStatus.dropped === 0;
  const isHaFailed = haStatus.state === 'failed';
  const fencing = toFencing(
    ha.find((row) => row.type === 'fencing'),
    previous,
    nowMs,
  );
  return {
    id: `cluster:${name}`,
    key: name,
    name,
    mode,
    pveVersion: null,
    pveMajor: null,
    configVersion: status.state === 'read' ? status.value.version : (previous?.configVersion ?? null),
    freshness: computeFreshness(
      haStatus.state === 'unsupported' ? sections.status : sections.haStatus,
      previous,
      nowMs,
    ),
    sections,
    quorum: apiSections.isAmbiguous
      ? unreportedQuorum
      : isHaFailed
        ? (previous?.quorum ?? unreportedQuorum)
        : toQuorum(ha, mode),
    master: isHaFailed
      ? (previous?.master ?? unreportedMaster)
      : toMaster(
          ha.find((row) => row.type === 'master'),
          isHaComplete,
        ),
    fencing: isHaFailed
      ? (previous?.fencing ?? { ...fencing, state: 'unknown' })
      : haStatus.state === 'read' && !isHaComplete && fencing.state === 'unsupported'
        ? { ...fencing, state: 'unknown' }
        : fencing,
    placementModel: 'unknown',
    endpoints: [],
    duplicateOf: null,
    caFingerprint: null,
    missingReadPrivileges: null,
    missingPrivileges: [],
    failedBackups: null,
    backups: null,
    unexpectedStops: [],
    unexplainedStops: [],
    taskListError: null,
    missedStarts: [],
    ceph: null,
    failedReplications: null,
    delayedReplications: null,
    replicationTargets: [],
    replicationError: null,
    certificateExpiryMs: null,
    certificateNode: null,
    thresholds: defaultThresholds,
    acknowledgements: [],
    silences: [],
    intentionallyOff: [],
  };
}

/** Returns the cluster mode. A known cluster that suddenly looks standalone is reported as `undefined` instead. */
function inferClusterMode({ status }: ProxboxApiSections, previous: Cluster | undefined): Cluster['mode'] {
  if (status.state !== 'read') return previous?.mode ?? 'undefined';
  const { mode, node_list } = status.value;
  if (mode === 'cluster') return 'cluster';
  if (mode !== 'standalone' || node_list.length !== 1 || status.dropped > 0) return 'undefined';
  return previous?.mode === 'cluster' ? 'undefined' : 'standalone';
}

/**
 * Derives freshness from the section that health depends on: the HA status, or the cluster status on servers without HA
 * routes.
 */
function computeFreshness(
  section: Section,
  previous: Cluster | undefined,
  nowMs: number,
): Cluster['freshness'] {
  const before = previous?.freshness;
  return section.state === 'failed'
    ? {
        lastSuccessMs: before?.lastSuccessMs ?? null,
        lastAttemptMs: nowMs,
        consecutiveFailures: (before?.consecutiveFailures ?? 0) + 1,
        intervalMs: null,
        error: section.error,
      }
    : { lastSuccessMs: nowMs, lastAttemptMs: nowMs, consecutiveFailures: 0, intervalMs: null, error: null };
}

const unreportedQuorum: Quorum = {
  state: 'unknown',
  votes: null,
  expectedVotes: null,
  neededVotes: null,
  margin: null,
  approximate: true,
  device: { state: 'unknown', votes: null, algorithm: null, host: null, rawState: null },
  respondingNode: null,
  provenance: { quorate: null, expectedVotes: null, votes: null, device: null },
  views: [],
};

const unreportedMaster: HaMaster = {
  node: null,
  state: 'unknown',
  scheduler: 'unknown',
  timestampSeconds: null,
  rawStatus: null,
};

/**
 * Reads quorum from the quorum row. A standalone node has no votes, but a reported loss of quorum takes precedence
 * even there.
 */
function toQuorum(ha: readonly HaStatusItem[], mode: Cluster['mode']): Quorum {
  const row = ha.find(({ type }) => type === 'quorum');
  const provenance = {
    ...unreportedQuorum.provenance,
    quorate: row === undefined ? null : '/cluster/ha/status/current',
  };
  const reported = { ...unreportedQuorum, respondingNode: row?.node ?? null, provenance };
  if (row?.quorate === false) return { ...reported, state: 'notQuorate' };
  if (mode === 'standalone')
    return { ...reported, state: 'standalone', provenance: { ...provenance, quorate: '/cluster/status' } };
  return row?.quorate === true ? { ...reported, state: 'quorate' } : reported;
}

/** A missing master row means that HA was never used, but only if the list is complete. */
function toMaster(row: HaStatusItem | undefined, isComplete: boolean): HaMaster {
  if (row === undefined) return isComplete ? { ...unreportedMaster, state: 'neverUsed' } : unreportedMaster;
  const text = parseHaStatusText(row.status ?? '');
  const keyword = text?.state ?? '';
  const method = /(static|dynamic) load CRS/.exec(text?.suffix ?? '')?.[1];
  return {
    node: row.node,
    state:
      keyword === 'active' || keyword === 'idle' ? keyword : (badTimestampStates.get(keyword) ?? 'unknown'),
    scheduler: method === 'static' || method === 'dynamic' ? method : text === null ? 'unknown' : 'basic',
    timestampSeconds: row.timestamp,
    rawStatus: row.status,
  };
}

/** proxbox-api omits the armed state, but the row's status text starts with it. */
function toFencing(row: HaStatusItem | undefined, previous: Cluster | undefined, nowMs: number): HaFencing {
  if (row === undefined)
    return { state: 'unsupported', resourceMode: null, rawStatus: null, sinceMs: null, lastArmedMs: null };
  const keyword = row.armed_state ?? /^\w+/.exec(row.status ?? '')?.[0] ?? '';
  const state =
    (['armed', 'standby', 'disarming', 'disarmed'] as const).find((candidate) => candidate === keyword) ??
    'unknown';
  const mode = row.resource_mode ?? /resource mode: (\w+)/.exec(row.status ?? '')?.[1] ?? null;
  return {
    state,
    resourceMode: mode === 'freeze' || mode === 'ignore' ? mode : mode === null ? null : 'unknown',
    rawStatus: row.status,
    sinceMs: state === 'disarmed' || state === 'disarming' ? (previous?.fencing.sinceMs ?? nowMs) : null,
    lastArmedMs: state === 'disarmed' || state === 'disarming' ? lastArmedMs(previous) : null,
  };
}
