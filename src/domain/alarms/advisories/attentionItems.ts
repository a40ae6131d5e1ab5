import { plainText } from '../../../base/text.ts';
import {
  type Attention,
  type AttentionItem,
  attentionKinds,
} from '../../../contract/alarms/attentionRoutes.ts';
import type { Dismissal } from '../../../contract/model/alarms/acknowledgement.ts';
import { explainHiddenData } from '../../../ha/checks/missingPrivileges.ts';
import type { ClusterEntry } from '../../model/fleetRecordLookup.ts';
import { type Alarm, severityOf } from '../alarm.ts';
import type { AlarmSource } from '../alarmSource.ts';
import { type FutileAttempt, withoutFutileRemedies } from '../futileRemedies.ts';
import { vmidOf } from '../guestNames.ts';
import { isAdvisoryKind } from '../kinds/advisoryKinds.ts';
import { remediesFieldOf } from '../remedies.ts';
import { describeKnownBackups } from '../rules/lostGuestAlarms.ts';
import { lostGuestMessages } from '../rules/lostGuestMessages.ts';
import { findDismissal } from '../suppression/dismissals.ts';
import { type Advisory, advisory } from './advisory.ts';
import { canBeChecked } from './advisoryAlarms.ts';
import { advisoryMessages as messages } from './advisoryMessages.ts';
import { checkRecords } from './recordChecks.ts';

/** Converts between the alarms and the items of `/fleet/attention`, which is a released view of them. */

/** How long a dismissal lasts unless its request says otherwise. */
export const dismissalMs = 30 * 86_400_000;

/** An item with the fields that decide its order and its dismissal. */
export type RankedItem = AttentionItem & Pick<Advisory, 'subjects' | 'rank'>;

/** Returns the advisories and the lost guests of a cluster as items. This view has none while the data is stale. */
export function attentionItems(
  model: AlarmSource & { readonly alarms: { raised(clusterId: string): readonly Alarm[] } },
  entry: ClusterEntry,
  dismissals: readonly Dismissal[],
  nowMs: number,
  futileAttempts: readonly FutileAttempt[] = [],
): RankedItem[] {
  if (!canBeChecked(model, entry)) return [];
  return model.alarms.raised(entry.id).flatMap((alarm) => {
    const fields = alarm.kind === 'guestsLost' ? lostGuestFields(entry) : advisoryFields(alarm);
    if (fields === undefined) return [];
    const dismissal = findDismissal(dismissals, fields, nowMs) ?? silenceOfKind(entry, alarm, nowMs);
    return {
      ...fields,
      cluster: entry.record.key,
      kind: attentionKinds.find((kind) => kind === alarm.kind) ?? 'unknown',
      // Release 0.7.0 gave an unsaved disk this severity, although it colors its cluster.
      severity: severityOf(alarm) === 'info' || alarm.kind === 'unsavedDisks' ? 'info' : 'warning',
      ...remediesFieldOf(entry, withoutFutileRemedies(model, entry, alarm, futileAttempts)),
      dismissed: dismissal === undefined ? null : { by: dismissal.by, untilMs: dismissal.untilMs },
    };
  });
}

function advisoryFields({ advisory: fields, condition, guests }: Alarm) {
  return (
    fields && {
      ...fields,
      nodes: [...fields.nodes],
      text: `${condition}.`,
      vmids: guests.map(({ id }) => vmidOf(id)),
    }
  );
}

function lostGuestFields({ record }: ClusterEntry) {
  const lost = record.checks?.lostGuests ?? [];
  return {
    id: 'guestsLost',
    text: lostGuestMessages.explanation({ count: lost.length }),
    detail: describeKnownBackups(lost),
    subjects: lost.map(({ vmid, name }) => plainText(name ?? String(vmid), 60)),
    vmids: [],
    nodes: [],
    storage: null,
    query: null,
    rank: 0,
  };
}

/** A silence of all kinds does not count, because it did not hide an item in earlier releases. */
function silenceOfKind({ record }: ClusterEntry, { advisory, acknowledged }: Alarm, nowMs: number) {
  const silence = record.silences.find(({ id, kind }) => id === acknowledged?.silenceId && kind !== null);
  return advisory && silence && { by: silence.by, untilMs: silence.expiresAtMs ?? nowMs + dismissalMs };
}

/** Sorts the items of several clusters, and omits the kinds that the view does not have. */
export function listItems(items: readonly RankedItem[]): AttentionItem[] {
  const kindRank = ({ kind }: RankedItem): number => (kind === 'unknown' ? -1 : attentionKinds.indexOf(kind));
  return items
    .filter(({ kind }) => kind !== 'unknown')
    .sort(
      (a, b) =>
        Number(a.dismissed !== null) - Number(b.dismissed !== null) ||
        Number(a.severity !== 'warning') - Number(b.severity !== 'warning') ||
        kindRank(a) - kindRank(b) ||
        a.rank - b.rank,
    )
    .map(({ subjects: _subjects, rank: _rank, ...item }) => item);
}

/** Returns what the checks for advisories could not read in these clusters. */
export function describeGaps(model: AlarmSource, entries: readonly ClusterEntry[]): Omit<Attention, 'items'> {
  const reasonsOf = (entry: ClusterEntry): string[] => {
    if (!canBeChecked(model, entry)) return [messages.dataNotCurrent()];
    const parts = entry.record.onlyMyGuests ? (['guests'] as const) : (['guests', 'storages'] as const);
    return [
      ...parts.flatMap((part) => explainHiddenData(entry.record, part) ?? []),
      ...checkRecords(model, entry, []).notChecked,
      ...(model.advisoryChecks(entry.id)?.notChecked ?? []),
    ];
  };
  return {
    notChecked: entries.flatMap((entry) =>
      reasonsOf(entry).map((reason) => ({ cluster: entry.record.key, reason })),
    ),
    isLoading: entries.some(({ id }) => model.advisoryChecks(id)?.isLoading === true),
  };
}

/** Converts the items of a server before 0.8.0, which does not report advisories with its alarms. */
export function toAdvisories(items: readonly AttentionItem[]): Advisory[] {
  return items.flatMap(({ id, kind, text, detail, vmids, nodes, storage, query, dismissed }, rank) =>
    isAdvisoryKind(kind)
      ? advisory({
          id,
          kind,
          message: { code: kind, params: {}, text },
          detail,
          vmids,
          nodes,
          storage,
          query,
          dismissed,
          rank,
        })
      : [],
  );
}
