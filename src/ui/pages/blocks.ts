import { type LoadTimeframe, loadTimeframes } from '../../contract/model/loadTimeframe.ts';
import type {
  Block,
  ButtonsBlock,
  ChoicesBlock,
  Line,
  LinesBlock,
  PageBlock,
  SectionBlock,
  TextBlock,
} from '../../contract/page.ts';
import type { ActionButton } from '../../contract/panels.ts';
import type { StateView } from '../../contract/stateView.ts';
import type { LiveTable, TableSource } from './consolePage.ts';

/* Short forms for the blocks that every page has. */

export function text(line: Line): TextBlock {
  return { kind: 'text', line };
}

/** A state with what it means. */
export function explained(state: StateView): TextBlock {
  return text(state.explanation === '' ? [{ state }] : [{ state }, ' · ', { quiet: state.explanation }]);
}

export function lines(list: readonly Line[], isNumbered = false): LinesBlock {
  return { kind: 'lines', lines: list, isNumbered };
}

export function buttons(...list: readonly (ActionButton | null)[]): ButtonsBlock {
  return { kind: 'buttons', buttons: list.filter((button) => button !== null) };
}

/** One thing of several, in a list that opens. @param chosen its value. */
export function listChoice(
  name: string,
  legend: string,
  chosen: string,
  options: readonly { readonly value: string; readonly label: string }[],
): ChoicesBlock {
  return {
    kind: 'choices',
    name,
    legend,
    form: 'list',
    options: options.map((option) => ({ ...option, isChosen: option.value === chosen })),
  };
}

/** One of the times over which Proxmox keeps figures. */
export function timeframeChoice(chosen: LoadTimeframe): ChoicesBlock {
  const options = loadTimeframes.map((value) => ({ value, label: `last ${value}` }));
  return listChoice('timeframe', 'Range', chosen, options);
}

/** A long table. @param about what its rows are about: when that is something else, the table begins anew. */
export function liveTable(id: string, about: string, source: TableSource): LiveTable {
  return { kind: 'liveTable', id, about, source };
}

/** A part of the page under its own title. */
export function section(
  id: string,
  title: string,
  ...blocks: readonly (Block | null)[]
): SectionBlock & PageBlock {
  return { kind: 'section', id, title, blocks: blocks.filter((block) => block !== null) };
}

/** A button for the page itself; with a reason why it is off, it cannot be pressed. */
export function ownButton(name: string, label: string, off: string | null = null): ActionButton {
  return { label, off, action: { kind: 'input', name, value: '' } };
}
