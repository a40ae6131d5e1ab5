import { formatPercent } from '../../base/format.ts';
import type { UsageLevels } from '../../contract/model/thresholds.ts';
import type { Cell } from '../../contract/pages/pageElements.ts';
import { type StateView, type Tone, toneRank } from '../../contract/stateView.ts';
import { stateMessages } from '../../domain/states/stateMessages.ts';
import { timedLabelOf } from '../../domain/states/states.ts';
import { nameText } from '../../domain/text/labels.ts';
import { usageTone } from '../pages/usageSpans.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { withHealthyTone } from '../text/healthyState.ts';

/** Factory functions for common table cells. */

/** Creates a cell with a state's label, icon and tone, sorted by severity. */
export function stateCell(state: StateView): Cell {
  return {
    text: state.label,
    tone: state.tone,
    icon: state.icon,
    hint: [state.explanation, state.nextStep].filter((part) => part !== null).join(' '),
    sort: -toneRank[state.tone],
    ...(state.sinceMs === null ? {} : { sinceMs: state.sinceMs, timedText: timedLabelOf(state) }),
  };
}

/** Creates a state cell whose icon is green in the normal state, for a column that shows a record's health. */
export function healthCell(state: StateView): Cell {
  return { ...stateCell(state), tone: withHealthyTone(state).tone };
}

/** Creates a cell that links to the page of a record. */
export function linkCell(id: string, text: string): Cell {
  return { text, action: { kind: 'open', id } };
}

/** Creates a cell for an unknown value, with the reason as its tooltip. */
export function unknownCell(hint: string): Cell {
  return { text: commonMessages.unknown(), hint, sort: -1 };
}

/** Creates a percentage cell, which is colored once the usage reaches a threshold. */
export function ratioCell(ratio: number | null, levels: UsageLevels | null, hint: string | null): Cell {
  if (ratio === null) return unknownCell(stateMessages.notReportedExplanation());
  const tone = usageTone(ratio, levels);
  return {
    text: formatPercent(ratio),
    ratio,
    sort: ratio,
    ...(tone === null ? {} : { tone }),
    ...(hint === null ? {} : { hint }),
  };
}

/** Creates a numeric cell. Only `null` is shown as not reported; zero is a valid value. */
export function countCell(count: number | null): Cell {
  return count === null ? { text: commonMessages.unknown(), sort: -1 } : { text: String(count), sort: count };
}

/** Creates a yes or no cell. */
export function flagCell(flag: boolean | null): Cell {
  if (flag === null) return { text: commonMessages.unknown() };
  return { text: flag ? commonMessages.yes() : commonMessages.no() };
}

/** Lists the first twenty names and counts the rest. */
export function listText(names: readonly string[]): string {
  const shown = names.slice(0, 20).map(nameText).join(', ');
  return names.length > 20 ? commonMessages.listAndMore({ list: shown, count: names.length - 20 }) : shown;
}

/** Colors a cell, unless `tone` is `null`. */
export function withTone(cell: Cell, tone: Tone | null): Cell {
  return tone === null ? cell : { ...cell, tone };
}
