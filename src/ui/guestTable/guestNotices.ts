import { formatAge } from '../../base/format.ts';
import type { FleetError } from '../../contract/model/fleetError.ts';
import type { Line } from '../../contract/pages/page.ts';
import { downGuestMessages, quorumLossMessages } from '../../domain/effective/displayedStateMessages.ts';
import { outagesWithoutQuorum } from '../../domain/effective/quorumLoss.ts';
import { clusterDisplayName } from '../../domain/fleet/clusterNames.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import { describeMissingSections } from '../../domain/model/missingSections.ts';
import { type Flag, needsProtectionData, undecidedQueries } from '../../domain/queries/filters.ts';
import { parseQuery } from '../../domain/queries/searchTerms.ts';
import { formatFleetError } from '../../domain/text/errorText.ts';
import { nameText } from '../../domain/text/labels.ts';
import { parseAddressQuery } from '../search/addressSearch.ts';
import type { GuestDetails } from './guestDetails.ts';
import type { GuestFilter } from './guestFilter.ts';
import { guestTableMessages as messages } from './guestTableMessages.ts';
import { type GuestView, termsOf } from './guestView.ts';

/** Explains why the guest table may be stale or incomplete. */

/** Returns a notice for each cluster whose guest list is stale, partly hidden or not loaded. */
export function clusterNotices(
  model: FleetModel,
  clusters: readonly ClusterEntry[],
  nowMs: number,
): string[] {
  return clusters.flatMap((entry) => {
    const stale = staleNotice(model, entry, nowMs);
    return (
      stale === null ? describeMissingSections(entry.record, ['status', 'haStatus', 'resources']) : [stale]
    ).map((notice) => messages.clusterNotice({ cluster: clusterDisplayName(model, entry), notice }));
  });
}

function staleNotice(
  model: FleetModel,
  { id, record, connection }: ClusterEntry,
  nowMs: number,
): string | null {
  const reason = model.staleReason(id);
  const { readAtMs } = record.sections.resources;
  if (reason === null) return null;
  if (reason === 'neverLoaded') return messages.notLoaded();
  if (reason === 'noQuorum') return outageLegend(model, id) || messages.noQuorum();
  return reason === 'stale' && readAtMs !== null
    ? messages.stale({ age: formatAge(nowMs - model.toLocalTime(connection.id, readAtMs)) })
    : messages.outOfDate();
}

const legends = [
  [downGuestMessages.down.code, messages.downLegend()],
  [quorumLossMessages.downOnNode.code, messages.downOnNodeLegend()],
  [quorumLossMessages.mayBeDown.code, messages.mayBeDownLegend()],
] as const;

/** Explains the states that occur in a cluster without quorum. Returns an empty text if no guest is affected. */
function outageLegend(model: FleetModel, clusterId: string): string {
  const codes = new Set([...outagesWithoutQuorum(model, clusterId).values()].map(({ code }) => code));
  return legends.flatMap(([code, legend]) => (codes.has(code) ? legend : [])).join(' ');
}

/** Returns a notice for each distinct reason why backups, snapshots or addresses could not be read. */
export function detailNotices(details: GuestDetails, clusters: readonly ClusterEntry[]): string[] {
  const notices = clusters.flatMap(({ id, connection }) => {
    const describe = (
      error: FleetError | null | undefined,
      unsupportedMessage: typeof messages.backupsNotSupported,
      failureMessage: typeof messages.backupsFailed,
    ): string[] => {
      if (error == null) return [];
      return error.code === 'unsupported'
        ? [unsupportedMessage({ connection: nameText(connection.name) })]
        : [failureMessage({ error: formatFleetError(error, { connectionName: connection.name }) })];
    };
    return [
      ...describe(
        details.backupSummaries.get(id)?.error,
        messages.backupsNotSupported,
        messages.backupsFailed,
      ),
      ...describe(details.addresses.get(id)?.error, messages.addressesNotSupported, messages.addressesFailed),
    ];
  });
  return [...new Set(notices)];
}

const undecidedMessages: Partial<Record<Flag, typeof messages.statesUnknown>> = {
  'backup-unknown': messages.backupsUnknown,
  'backup-job-unknown': messages.jobsUnknown,
  'snapshots-unknown': messages.snapshotsUnknown,
};

/** Whether a view filters by backups or snapshots. */
export function filtersByBackupSummary(view: GuestView): boolean {
  return needsProtectionData(termsOf(view));
}

/**
 * Returns notices that count the guests for which the data needed by the view's filter is unknown.
 *
 * @param showInput the input that applies the query of a notice's link.
 */
export function unknownGuestNotices(filter: GuestFilter, view: GuestView, showInput: string): Line[] {
  const retainedQuery = undecidedQueries(parseQuery(view.query)).length > 0 ? '' : view.query;
  const notices = undecidedQueries(termsOf(view)).flatMap(({ flag, terms }): Line[] => {
    const count = filter.count(terms);
    const format = undecidedMessages[flag] ?? messages.statesUnknown;
    const query = `is:${flag} ${retainedQuery}`.trim().slice(0, 400);
    const link = {
      link: messages.showUnknown(),
      action: { kind: 'input', name: showInput, value: query },
    } as const;
    return count === 0 ? [] : [[format({ count: count.toLocaleString('en') }), ' ', link]];
  });
  const count = parseAddressQuery(view.query) === null ? 0 : (filter.flagCounts.get('address-unknown') ?? 0);
  return count === 0
    ? notices
    : [...notices, messages.addressesUnknown({ count: count.toLocaleString('en') })];
}
