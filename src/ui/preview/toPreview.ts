import { formatAge, formatNameList } from '../../base/format.ts';
import { groupBy } from '../../base/groupBy.ts';
import { plainText } from '../../base/text.ts';
import { type Finding, findingKey, worstFirst } from '../../contract/operate/finding.ts';
import type { ChangePreview, FactTone, PreviewFact } from '../../contract/pages/changePreview.ts';
import { previewMessages as messages } from './previewMessages.ts';

/** Turns the findings of a change into its preview. */

const maxFacts = 4;
const maxNames = 3;
const maxTextLength = 600;

export interface PreviewOptions {
  /** The time on the server's clock. Without it, times are shown in UTC. */
  readonly nowMs?: number | undefined;
  /** The guests that the title already names. By default, that is the guest of the findings if they have only one. */
  readonly vmids?: readonly number[] | undefined;
  /** Further sentences for the details. */
  readonly notes?: readonly string[] | undefined;
}

/** Returns whether a finding is a loss or an outage. A rank that this version does not know may be either. */
export function isSevere({ rank }: Finding): boolean {
  return rank === 'loses_data' || rank === 'outage' || rank === 'unknown';
}

/** Returns whether a finding is a reason to think twice. */
export function isWarningFinding(finding: Finding): boolean {
  return isSevere(finding) || finding.rank === 'weakens_protection';
}

/** Returns whether a finding says more than a form or a plan that already lists the requested values. */
export function addsToSummary({ rank, explanation }: Finding): boolean {
  return rank !== 'information' || explanation !== undefined;
}

/** Returns whether a change loses data. */
export function losesData({ headline, facts }: ChangePreview): boolean {
  return [headline, ...facts].some((fact) => fact?.tone === 'loss');
}

/** Merges equal findings, and lays them out with the worst first. A loss, an outage or a risk is never collapsed. */
export function toPreview(findings: readonly Finding[], options: PreviewOptions = {}): ChangePreview {
  const titled = options.vmids ?? onlyGuest(findings);
  const merged = [...groupBy(worstFirst(findings), findingKey).values()].flatMap((group) => {
    const [finding] = group;
    return finding === undefined ? [] : { finding, ...toFact(finding, group, titled, options.nowMs) };
  });
  const first = merged[0]?.finding.rank === 'information' ? undefined : merged[0];
  const others = merged.slice(first === undefined ? 0 : 1);
  const shownCount = Math.max(
    maxFacts,
    others.findLastIndex(({ finding }) => isSevere(finding) || finding.risk !== undefined) + 1,
  );
  const hidden = others.slice(shownCount);
  const sentences = [
    ...worstFirst(findings).flatMap(({ explanation }) => explanation ?? []),
    ...(options.notes ?? []),
  ];
  const details = [
    ...hidden.map(({ fact }) => fact.text),
    ...merged.flatMap(({ fullList }) => fullList ?? []),
    ...sentences.map((sentence) => plainText(sentence, maxTextLength)),
  ];
  return {
    headline: first === undefined ? null : { ...first.fact, text: first.headline },
    facts: others.slice(0, shownCount).map(({ fact }) => fact),
    details: [...new Set(details)].filter((line) => line !== ''),
    detailsLabel:
      hidden.length === 0 ? messages.details() : messages.detailsWithFacts({ count: hidden.length }),
  };
}

function onlyGuest(findings: readonly Finding[]): number[] {
  const vmids = new Set(findings.flatMap(({ subject }) => subject?.vmid ?? []));
  return vmids.size === 1 ? [...vmids] : [];
}

function toFact(finding: Finding, group: readonly Finding[], titled: readonly number[], nowMs?: number) {
  const label = plainText(finding.label, 80);
  const value = plainText(valueAt(finding, nowMs), maxTextLength);
  const { subjects, allNames } = subjectsOf(group, titled, finding.rank === 'loses_data');
  const withSubjects = subjects === '' ? value : messages.labeled({ label: subjects, value });
  const labeled =
    subjects === '' ? messages.labeled({ label, value }) : messages.labeledFor({ label, value, subjects });
  // The value of a loss or an outage is a statement of its own.
  const isStatement = label === '' || isSevere(finding);
  const fact: PreviewFact = {
    tone: toneOf(finding),
    label,
    value: withSubjects,
    text: label === '' || (isStatement && subjects !== '') ? withSubjects : labeled,
  };
  return {
    fact,
    headline: isStatement ? withSubjects : labeled,
    fullList: allNames && messages.labeledFor({ label, value, subjects: allNames }),
  };
}

function valueAt({ value, timed_value: timed }: Finding, nowMs: number | undefined): string {
  if (timed === undefined || nowMs === undefined) return value;
  return `${timed.before}${formatAge(Math.max(0, nowMs - timed.at * 1000))}${timed.after}`;
}

/** Names the guests or settings of equal findings. `allNames` is set if `subjects` leaves some out. */
function subjectsOf(group: readonly Finding[], titled: readonly number[], isLoss: boolean) {
  const guests = group.flatMap(({ subject }) => (subject?.kind === 'guest' ? subject : []));
  const names = [...new Set(guests.map(({ name }) => plainText(name, 100)))];
  const isTitled = names.length === titled.length && guests.every(({ vmid }) => titled.includes(vmid ?? 0));
  if (names.length === 0 || (isTitled && names.length === 1)) {
    const settings = new Set(
      group.flatMap(({ subject, label }) => (subject?.setting === label ? [] : (subject?.setting ?? []))),
    );
    return { subjects: plainText([...settings].join(', '), maxTextLength) };
  }
  const count = messages.guestCount({ count: names.length });
  if (isTitled) return { subjects: count };
  if (names.length <= maxNames) return { subjects: names.join(', ') };
  return { subjects: isLoss ? formatNameList(names, maxNames) : count, allNames: names.join(', ') };
}

function toneOf(finding: Finding): FactTone {
  if (finding.rank === 'loses_data') return 'loss';
  if (finding.is_unchecked === true) return 'unchecked';
  if (isWarningFinding(finding)) return 'warning';
  return finding.is_reassuring === true ? 'good' : 'neutral';
}
