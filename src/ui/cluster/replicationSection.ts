import { formatAge } from '../../base/format.ts';
import { plainText } from '../../base/text.ts';
import { jobsWithProblems } from '../../contract/model/replicationOf.ts';
import type { DelayedReplication } from '../../contract/model/storage/replication.ts';
import { formatReplicationError } from '../../contract/model/storage/replicationError.ts';
import type { Block, ListRow, PageBlock } from '../../contract/pages/page.ts';
import type { StateView } from '../../contract/stateView.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { notReportedState, stateView } from '../../domain/states/states.ts';
import { markIfStale } from '../haStatus/cephCard.ts';
import { section, text } from '../pages/blocks.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { clusterPageMessages as messages } from './clusterPageMessages.ts';
import type { ClusterView } from './clusterTabView.ts';
import { guestLink, nodeLink } from './recordLinks.ts';

/** Builds the replication section of the Storage tab. */

const delayLabels: Readonly<Record<DelayedReplication['problem'], string>> = {
  stale: messages.syncStale(),
  stalled: messages.syncStalled(),
  neverCompleted: messages.syncNeverCompleted(),
  unknown: commonMessages.unknown(),
};

/** The maximum number of jobs to list. The rest are only counted. */
const maxJobs = 200;

/** Shows the age of the copies on each target node, and the jobs that fail or are late. */
export function replicationSection(model: FleetModel, { entry, nowMs }: ClusterView): PageBlock {
  const {
    failedReplications: failed,
    delayedReplications: delayed,
    replicationTargets,
    replicationError,
  } = entry.record;
  const isComplete = failed !== null && delayed !== null && replicationError === null;
  const jobs = jobsWithProblems(entry.record).filter(({ isEnabled }) => isEnabled);
  const ageText = (atMs: number | null): string =>
    atMs === null || atMs === 0
      ? messages.never()
      : commonMessages.ago({ age: formatAge(nowMs - model.toLocalTime(entry.connection.id, atMs)) });
  const targets = replicationTargets.map(({ target, oldestSyncMs }): ListRow => {
    const count = jobs.filter((job) => job.target === target).length;
    const isKnown = isComplete && oldestSyncMs !== null && !model.isOffline(entry.id, target);
    return {
      id: target,
      cells: [
        [nodeLink(model, entry.id, target)],
        [{ state: markIfStale(model, entry.id, targetState(count, isKnown, oldestSyncMs === 0)) }],
        oldestSyncMs === null ? commonMessages.unknown() : ageText(oldestSyncMs),
      ],
    };
  });
  const problems = jobs.slice(0, maxJobs).map(
    ({ jobId: id, vmid, target, delay, error, cause = error, lastSyncMs }): ListRow => ({
      id,
      tone: 'warn',
      cells: [
        guestLink(model, entry.id, vmid),
        [nodeLink(model, entry.id, target)],
        [
          { coloredText: delay === null ? messages.syncFailed() : delayLabels[delay], tone: 'warn' },
          ...(cause === undefined ? [] : [{ note: formatReplicationError(cause) }]),
        ],
        ageText(lastSyncMs),
      ],
    }),
  );
  const notice =
    replicationError === null
      ? messages.replicationNotReported()
      : messages.replicationFailed({ error: plainText(replicationError, 300) });
  return section(
    'replication',
    messages.replication(),
    isComplete ? null : text([{ muted: notice }]),
    isComplete && targets.length + jobs.length === 0 ? text([{ muted: messages.noReplication() }]) : null,
    list(messages.replication(), [messages.target(), commonMessages.state(), messages.oldestSync()], targets),
    list(
      messages.jobsWithProblems({ count: jobs.length }),
      [commonMessages.guest(), messages.target(), messages.problem(), messages.lastSync()],
      problems,
    ),
    jobs.length > maxJobs ? text(commonMessages.andMore({ count: jobs.length - maxJobs })) : null,
  );
}

function targetState(problemCount: number, isKnown: boolean, isFirstSyncPending: boolean): StateView {
  if (problemCount > 0)
    return stateView(messages.jobsWithProblems.message({ count: problemCount }), 'warn', 'warning', '');
  if (!isKnown) return notReportedState(messages.replicationNotReported());
  return isFirstSyncPending
    ? stateView(messages.firstSyncPending, 'busy', 'sync', messages.upToDateExplanation())
    : stateView(messages.upToDate, 'ok', 'pass', messages.upToDateExplanation());
}

function list(caption: string, titles: readonly string[], rows: readonly ListRow[]): Block | null {
  const columns = titles.map((title) => ({ title, isTitleRequired: true }));
  return rows.length === 0 ? null : { kind: 'list', caption, columns, rows };
}
