import { plainText } from '../../base/text.ts';
import { guestTitle, type NamedGuest } from '../../contract/guestName.ts';

/** Fits the description of a tree row into the default width of the side bar. */

/** One part of a row's description, with shorter and longer variants. */
export interface DetailedFact {
  /** The text in the row; empty for a fact that only screen readers announce. */
  readonly text: string;
  /** The text for screen readers. It can be longer, but must not change every second. Default: `text`. */
  readonly accessibleText?: string;
  /** Replacements for `text`, longest first. They are used if the fact leads the description and does not fit. */
  readonly shorterTexts?: readonly string[];
  /** Whether the fact is omitted to make room for the facts that follow it. */
  readonly isOptional?: boolean;
}

/** One part of a row's description; `null` is skipped. */
export type RowFact = string | null | DetailedFact;

const guestWidth = 24;

/**
 * The available width in characters, by the prefix of the row id. `total` is for the label and the description of a row
 * with a badge; nested rows have less. `minimum` is reserved for the description.
 */
const widths: Readonly<Record<string, { readonly total: number; readonly minimum: number }>> = {
  cluster: { total: 32, minimum: 16 },
  connection: { total: 32, minimum: 16 },
  cat: { total: 28, minimum: 12 },
  guest: { total: guestWidth, minimum: 12 },
  list: { total: 32, minimum: 12 },
  storage: { total: 26, minimum: 8 },
};
const memberWidth = { total: 26, minimum: 12 };
const badgeWidth = 2;
const minGuestNameLength = 10;
/** Similar names usually differ at the end, as in `web-01` and `web-02`. */
const guestNameSuffixLength = 3;

/** Returns the number of characters that a row has for its description. */
export function descriptionWidth(rowId: string, label: string, hasBadge: boolean): number {
  const { total, minimum } = widths[rowId.slice(0, rowId.indexOf(':'))] ?? memberWidth;
  return Math.max(minimum, total + (hasBadge ? 0 : badgeWidth) - label.length);
}

/** Joins the non-empty texts of a description. */
export function joinFacts(texts: readonly (string | null)[]): string {
  return texts.filter((text) => text !== null && text !== '').join(' · ');
}

/** Returns the facts that are not `null`, in their detailed form. */
export function detailedFacts(facts: readonly RowFact[]): DetailedFact[] {
  return facts
    .filter((fact) => fact !== null)
    .map((fact) => (typeof fact === 'string' ? { text: fact } : fact));
}

/**
 * Joins as many facts as fit into `width` characters. Optional facts are omitted first, and then those at the end. The
 * leading fact is shortened if necessary, but never omitted.
 */
export function fitDescription(facts: readonly RowFact[], width: number): string {
  const visibleFacts = detailedFacts(facts).filter(({ text }) => text !== '');
  const joined = (): string => joinFacts(visibleFacts.map(({ text }) => text));
  while (visibleFacts.length > 1 && joined().length > width) {
    const optional = visibleFacts.findLastIndex(({ isOptional }) => isOptional === true);
    visibleFacts.splice(optional === -1 ? visibleFacts.length - 1 : optional, 1);
  }
  const text = joined();
  if (text.length <= width) return text;
  const shorterTexts = visibleFacts[0]?.shorterTexts ?? [];
  return shorterTexts.find(({ length }) => length <= width) ?? shorterTexts.at(-1) ?? text;
}

/** Shortens a guest's description, and then its name, until its state is visible. */
export function fitGuestRow(
  guest: NamedGuest,
  facts: readonly RowFact[],
): { readonly description: string; readonly shortLabel?: string } {
  const width = guestWidth - guestTitle(guest).length;
  const description = fitDescription(facts, width);
  const name = plainText(guest.name ?? '', 60);
  const length = Math.max(minGuestNameLength, name.length + width - description.length);
  if (name.length <= length + 1) return { description };
  // An ellipsis is as wide as two letters.
  const shortName = `${name.slice(0, length - guestNameSuffixLength - 2)}…${name.slice(-guestNameSuffixLength)}`;
  return { description, shortLabel: guestTitle({ ...guest, name: shortName }) };
}

/** Returns a list view row's fitted description, and a tooltip that starts with the full text of the row. */
export function descriptionAndTooltip(
  label: string,
  facts: readonly RowFact[],
  details: string,
): { readonly description: string; readonly fullDescription: string; readonly tooltip: string } {
  const fullText = joinFacts(detailedFacts(facts).map(({ text }) => text));
  return {
    description: fitDescription(facts, descriptionWidth('list:', label, false)),
    fullDescription: fullText,
    tooltip: [label, fullText, details].filter((line) => line !== '').join('\n'),
  };
}
