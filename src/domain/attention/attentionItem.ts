import { type AttentionItem, attentionKinds } from '../../contract/attentionRoutes.ts';

/** The items that need attention, their dismissal and their order. */

export const dismissalMs = 30 * 86_400_000;

/** An item before its dismissal is applied. */
export interface FoundItem extends Omit<AttentionItem, 'cluster' | 'dismissed'> {
  /** What makes up the problem. An item with a subject that its dismissal lacks has become worse. */
  readonly subjects: readonly string[];
  /** Orders the items of one kind, lowest first. */
  readonly rank: number;
}

/** The result of one check. `notChecked` has a sentence for each part that it could not read. */
export interface CheckResult {
  readonly items: readonly FoundItem[];
  readonly notChecked: readonly string[];
}

export interface Dismissal {
  readonly cluster: string;
  readonly id: string;
  readonly subjects: readonly string[];
  readonly by: string;
  readonly untilMs: number;
}

type ItemFields = Pick<FoundItem, 'kind' | 'severity' | 'text'> & Partial<FoundItem>;

/** Creates an item. By default its ID is its kind, and its subjects are its guests and nodes. */
export function foundItem(fields: ItemFields): FoundItem {
  const { kind, vmids = [], nodes = [] } = fields;
  const subjects = [...vmids.map(String), ...nodes];
  return { id: kind, detail: null, storage: null, query: null, rank: 0, vmids, nodes, subjects, ...fields };
}

/** Applies the dismissals, and sorts the items of several clusters. */
export function listItems(
  found: readonly (FoundItem & { readonly cluster: string })[],
  dismissals: readonly Dismissal[],
  nowMs: number,
): AttentionItem[] {
  const byId = new Map(dismissals.map((dismissal) => [`${dismissal.cluster} ${dismissal.id}`, dismissal]));
  return found
    .toSorted((a, b) => kindRank(a) - kindRank(b) || a.rank - b.rank)
    .map(({ subjects, rank: _rank, ...item }): AttentionItem => {
      const dismissal = byId.get(`${item.cluster} ${item.id}`);
      const known = new Set(dismissal?.subjects);
      const isDismissed =
        dismissal !== undefined &&
        dismissal.untilMs > nowMs &&
        subjects.every((subject) => known.has(subject));
      return { ...item, dismissed: isDismissed ? { by: dismissal.by, untilMs: dismissal.untilMs } : null };
    })
    .sort(compareItems);
}

/** Orders items by dismissal, severity and kind. Clients use it to merge the lists of several servers. */
export function compareItems(a: AttentionItem, b: AttentionItem): number {
  return (
    Number(a.dismissed !== null) - Number(b.dismissed !== null) ||
    Number(a.severity !== 'warning') - Number(b.severity !== 'warning') ||
    kindRank(a) - kindRank(b)
  );
}

function kindRank({ kind }: Pick<AttentionItem, 'kind'>): number {
  return kind === 'unknown' ? attentionKinds.length : attentionKinds.indexOf(kind);
}
