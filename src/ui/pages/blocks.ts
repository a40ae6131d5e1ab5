import { type LoadTimeframe, loadTimeframes } from '../../contract/model/loadTimeframe.ts';
import type {
  Block,
  ButtonsBlock,
  ChoicesBlock,
  ColumnsBlock,
  Line,
  LinesBlock,
  ListRow,
  PageBlock,
  PageHead,
  SectionBlock,
  Span,
  TextBlock,
  Tile,
  TilesBlock,
} from '../../contract/pages/page.ts';
import type { ActionButton, Banner } from '../../contract/pages/pageElements.ts';
import type { StateView, Tone } from '../../contract/stateView.ts';
import { isProblemTone } from '../../domain/states/states.ts';
import { commonMessages } from '../text/commonMessages.ts';
import type { LiveTable, TableSource } from './pageController.ts';

/** Factory functions for common page blocks. */

/** Creates a paragraph. */
export function text(line: Line): TextBlock {
  return { kind: 'text', line };
}

/** Creates a paragraph with a state and its explanation. */
export function explainedState(state: StateView): TextBlock {
  return text(state.explanation === '' ? [{ state }] : [{ state }, ' · ', { muted: state.explanation }]);
}

/** Creates a banner that states a page's result. */
export function verdictBanner(
  id: string,
  { tone, icon }: Pick<StateView, 'tone' | 'icon'>,
  summary: string,
  reason: string | null = null,
  nextStep: string | null = null,
): Banner {
  return { id, tone, icon, summary, reason, nextStep, buttons: [], sinceMs: null };
}

/** Places a banner among a page's blocks. */
export function bannerBlock(banner: Banner): PageBlock {
  return { kind: 'banner', id: banner.id, banner };
}

/** Creates a bulleted or numbered list. */
export function lines(list: readonly Line[], isNumbered = false): LinesBlock {
  return { kind: 'lines', lines: list, isNumbered };
}

/** Creates a row of buttons, skipping `null` entries. */
export function buttons(...list: readonly (ActionButton | null)[]): ButtonsBlock {
  return { kind: 'buttons', buttons: list.filter((button) => button !== null) };
}

/** Creates a dropdown in which the option with the value `selected` is selected. */
export function dropdown(
  name: string,
  legend: string,
  selected: string,
  options: readonly { readonly value: string; readonly label: string }[],
): ChoicesBlock {
  return {
    kind: 'choices',
    name,
    legend,
    control: 'list',
    options: options.map((option) => ({ ...option, isSelected: option.value === selected })),
  };
}

const timeframeLabels: Readonly<Record<LoadTimeframe, string>> = {
  hour: commonMessages.lastHour(),
  day: commonMessages.lastDay(),
  week: commonMessages.lastWeek(),
  month: commonMessages.lastMonth(),
  year: commonMessages.lastYear(),
};

/** Creates a dropdown of the time ranges for which Proxmox stores metrics. */
export function timeframeDropdown(selected: LoadTimeframe): ChoicesBlock {
  const options = loadTimeframes.map((value) => ({ value, label: timeframeLabels[value] }));
  return dropdown('timeframe', commonMessages.timeRange(), selected, options);
}

/** Creates a table that is updated with patches. It is rebuilt in full when `contentKey` changes. */
export function liveTable(id: string, contentKey: string, source: TableSource): LiveTable {
  return { kind: 'liveTable', id, contentKey, source };
}

/** Creates a titled section, skipping `null` blocks. */
export function section(
  id: string,
  title: string,
  ...blocks: readonly (Block | null)[]
): SectionBlock & PageBlock {
  return { kind: 'section', id, title, blocks: blocks.filter((block) => block !== null) };
}

/** Creates a row of summary tiles, skipping `null` entries. */
export function tiles(id: string, ...list: readonly (Tile | null)[]): TilesBlock & PageBlock {
  return { kind: 'tiles', id, tiles: list.filter((tile) => tile !== null) };
}

/** Arranges blocks in two columns, skipping `null` entries. */
export function columns(id: string, ...blocks: readonly (Block | null)[]): ColumnsBlock & PageBlock {
  return { kind: 'columns', id, blocks: blocks.filter((block) => block !== null) };
}

/** The name of the input that selects a tab. */
export const tabInput = 'tab';

/**
 * Creates a page's tabs from a map of tab values to labels, skipping `null` labels.
 *
 * @param tones marks the tabs that show a problem.
 */
export function tabs(
  selected: string,
  labels: Readonly<Record<string, string | null>>,
  tones: Readonly<Partial<Record<string, Tone>>> = {},
): NonNullable<PageHead['tabs']> {
  const options = Object.entries(labels).flatMap(([value, label]) => {
    const tone = tones[value];
    return label === null
      ? []
      : { value, label, isSelected: value === selected, ...(tone === undefined ? {} : { tone }) };
  });
  return { name: tabInput, options };
}

/** Creates a link to the page of a record. */
export function linkTo(id: string, label: string): Span {
  return { link: label, action: { kind: 'open', id } };
}

/** Creates a button that the page handles itself. It is disabled if a reason is given. */
export function pageButton(name: string, label: string, disabledReason: string | null = null): ActionButton {
  return { label, disabledReason, action: { kind: 'input', name, value: '' } };
}

/** Returns the tone that highlights a list row if its state is a problem. */
export function problemRowTone({ tone }: StateView): Pick<ListRow, 'tone'> {
  return isProblemTone(tone) ? { tone } : {};
}
