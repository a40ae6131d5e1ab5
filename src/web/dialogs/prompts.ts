import { html, nothing } from 'lit';
import { renderConfirmation } from '../../../webview/preview.ts';
import { systemClock } from '../../base/clock.ts';
import { matchesWords } from '../../base/matchesWords.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { LiveSearch, type SearchItem } from '../../ui/flows/liveSearch.ts';
import type { Host } from '../../ui/host/host.ts';
import {
  type Buttons,
  type InputOptions,
  type PickItem,
  type PickOptions,
  type SearchOptions,
  visibleButtons,
} from '../../ui/host/prompts.ts';
import { checkTypedAnswer, releasedAnswers } from '../../ui/host/typedAnswer.ts';
import { confirmationBlock, type Review } from '../../ui/preview/review.ts';
import type { SearchHit } from '../../ui/search/search.ts';
import { webMessages } from '../webMessages.ts';
import { button, Dialog } from './dialog.ts';
import { withoutIcons } from './iconText.ts';
import { PickList } from './pickList.ts';

/** The prompts of {@link Host} as dialogs. */
export const prompts: Pick<Host, 'pick' | 'pickMany' | 'input' | 'confirm' | 'ask'> = {
  pick<Item extends PickItem>(items: readonly Item[], options: PickOptions) {
    const list: PickList<Item, Item> = new PickList({
      ...options,
      onText: (text) => list.setItems(filterItems(items, text, options)),
      onChoose: (item) => item && list.close(item),
    });
    list.setItems(items);
    return list.result;
  },
  pickMany<Item extends PickItem>(items: readonly Item[], options: PickOptions) {
    const picked = new Set(items.filter((item) => item.picked));
    const list: PickList<Item, Item[]> = new PickList({
      ...options,
      selection: { items: picked, accept: () => list.close(items.filter((item) => picked.has(item))) },
      onText: (text) => list.setItems(filterItems(items, text, options)),
      onChoose(item) {
        if (item !== undefined && !picked.delete(item)) picked.add(item);
      },
    });
    list.setItems(items);
    return list.result;
  },
  input: (options) => promptForText(options, webMessages.ok()),
  async confirm(confirmation) {
    const { review } = confirmation;
    if (review !== undefined) return showReview(review, releasedAnswers(confirmation));
    const answer = await (confirmation.kind === 'modal'
      ? ask(confirmation.title, confirmation.detail, { confirm: confirmation.button })
      : promptForText(
          { ...confirmation, validateInput: (text) => checkTypedAnswer(confirmation, text) },
          webMessages.confirm(),
        ));
    return answer !== undefined;
  },
  ask,
};

/** Shows a dialog that searches all clusters as the user types. */
export function showSearch(model: FleetModel, options: SearchOptions): Promise<SearchHit | undefined> {
  const list: PickList<SearchItem, SearchHit> = new PickList({
    title: webMessages.search(),
    placeHolder: options.placeHolder,
    needsTyping: true,
    onText: (text) => search.setText(text),
    onChoose(item) {
      const hit = search.accept(item);
      if (hit !== undefined) list.close(hit);
    },
  });
  const search = new LiveSearch(model, systemClock, options, {
    activeId: () => list.active?.hit?.id ?? null,
    show: (items, activeId) =>
      list.setItems(
        items,
        items.find(({ hit }) => hit !== undefined && hit.id === activeId),
      ),
  });
  search.setText('');
  return list.result.finally(() => search.dispose());
}

function filterItems<Item extends PickItem>(
  items: readonly Item[],
  text: string,
  options: PickOptions,
): readonly Item[] {
  if (text.trim() === '') return items;
  return items.filter(
    ({ label, description = '', detail = '', isSeparator }) =>
      !isSeparator &&
      matchesWords(text, () =>
        [label, options.matchOnDescription ? description : '', options.matchOnDetail ? detail : ''].map(
          withoutIcons,
        ),
      ),
  );
}

/** The close button has the focus, so that a stray Enter confirms nothing. */
function ask<Id extends string>(
  question: string,
  detail: string,
  buttons: Buttons<Id>,
): Promise<Id | undefined> {
  const dialog = new Dialog<Id>(question);
  return dialog.show(html`<p>${detail}</p><div class="dialog-buttons">
    ${button(webMessages.cancel(), () => dialog.close())}
    ${visibleButtons(buttons).map(({ id, label }, index) => button(label, () => dialog.close(id), index === 0))}</div>`);
}

async function showReview(review: Review, alternatives: readonly string[]): Promise<boolean> {
  const dialog = new Dialog<boolean>(review.title, 'review');
  const form = renderConfirmation(confirmationBlock(review, alternatives), (text) =>
    dialog.close(text !== null),
  );
  const subtitle = review.subtitle ? html`<p class="subtitle">${review.subtitle}</p>` : nothing;
  return (await dialog.show(html`${subtitle}${form}`)) === true;
}

function promptForText(options: InputOptions, submitLabel: string) {
  const { title = options.prompt ?? '', prompt = title, value = '', valueSelection } = options;
  const dialog = new Dialog<string>(title);
  const field = () => dialog.element.querySelector('input');
  const onSubmit = (event: Event): void => {
    event.preventDefault();
    const text = field()?.value ?? '';
    const problem = options.validateInput?.(text) ?? null;
    if (problem === null) dialog.close(text);
    else dialog.draw(content(problem));
  };
  const content = (problem: string) => html`<form @submit=${onSubmit}>
    <label><span class=${prompt === title ? 'sr' : 'prompt'}>${prompt}</span>
      <input class="field" type=${options.password ? 'password' : 'text'} value=${value} placeholder=${options.placeHolder ?? nothing}
        aria-invalid=${problem !== ''} autofocus autocomplete=${options.password ? 'new-password' : 'off'} autocapitalize="none" autocorrect="off" spellcheck="false"
        @input=${(): void => dialog.draw(content(''))}></label>
    <p class="problem" role="alert">${problem}</p>
    <div class="dialog-buttons">${button(webMessages.cancel(), () => dialog.close())}
      <button class="control primary">${submitLabel}</button></div></form>`;
  const result = dialog.show(content(''));
  const [start, end] = valueSelection ?? [0, value.length];
  field()?.setSelectionRange(start, end);
  return result;
}
