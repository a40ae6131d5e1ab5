import type { NamedGuest } from '../../contract/guestName.ts';
import type { Tone } from '../../contract/stateView.ts';
import { isProblemTone } from '../../domain/states/states.ts';
import { accessibleText, badgeLetter, toneLabels } from '../text/rowFormatting.ts';
import {
  descriptionWidth,
  detailedFacts,
  fitDescription,
  fitGuestRow,
  joinFacts,
  type RowFact,
} from './rowDescription.ts';
import { treeMessages } from './treeMessages.ts';
import type { RowTarget, TreeRow } from './treeRow.ts';

/** Assembles a row of the Clusters tree from its parts. */

/** A tree row, and whether its text changes as time passes. */
export interface RenderedRow {
  readonly row: TreeRow;
  readonly isTimeDependent: boolean;
}

/** The parts from which a tree row is assembled. */
export interface RowParts {
  readonly id: string;
  readonly label: string;
  /** The guest that the label names. */
  readonly guest?: NamedGuest | undefined;
  readonly facts: readonly RowFact[];
  /** A fact that screen readers announce even if it does not fit in the description. */
  readonly accessibleFact?: string | null;
  readonly icon: string | null;
  readonly tone: Tone;
  readonly isStale: boolean;
  readonly alarmCount?: number;
  readonly contextValue: string;
  readonly collapsible: TreeRow['collapsible'];
  readonly kindLabel: string;
  readonly clusterName: string | null;
  readonly open: RowTarget | null;
}

/** Assembles a row, including its label for screen readers. */
export function toRow(parts: RowParts): TreeRow {
  const facts = detailedFacts(parts.facts);
  const badge = badgeLetter(parts.tone, parts.isStale);
  return {
    id: parts.id,
    label: parts.label,
    description: fitDescription(facts, descriptionWidth(parts.id, parts.label, badge !== null)),
    ...(parts.guest !== undefined && isProblemTone(parts.tone) && fitGuestRow(parts.guest, facts)),
    fullDescription: joinFacts(facts.map(({ text }) => text)),
    icon: parts.icon,
    tone: parts.tone,
    badgeLetter: badge,
    ...(parts.alarmCount ? { alarmCount: parts.alarmCount } : {}),
    contextValue: parts.contextValue,
    collapsible: parts.collapsible,
    accessibleLabel: accessibleText([
      parts.label,
      parts.kindLabel,
      ...facts.map((fact) => fact.accessibleText ?? fact.text),
      parts.accessibleFact ?? null,
      toneLabels[parts.tone],
      parts.clusterName === null ? null : treeMessages.accessibleCluster({ cluster: parts.clusterName }),
      parts.isStale ? treeMessages.accessibleStale() : null,
    ]),
    open: parts.open,
  };
}
