import { html, render } from 'lit';
import type { Disposable } from '../../base/lifecycle.ts';
import { iconButton } from '../dialogs/dialog.ts';
import { webMessages } from '../webMessages.ts';
import { createSash } from './dockSash.ts';

interface ConsoleTab {
  readonly title: string;
  readonly element: HTMLElement;
  view?: Disposable;
}

/** The panel at the bottom of the window that holds the open consoles. They stay connected while the page changes. */
export class ConsoleDock {
  readonly #element = document.createElement('section');
  readonly #bar = this.#element.appendChild(document.createElement('div'));
  readonly #tabs = new Set<ConsoleTab>();

  constructor() {
    this.#element.className = 'dock';
    this.#element.ariaLabel = webMessages.consoles();
    this.#bar.className = 'dock-bar';
    this.#element.prepend(createSash());
    // Leaving the page would end every console, and with it any command that is running there.
    window.addEventListener('beforeunload', (event) => {
      if (this.#tabs.size > 0) event.preventDefault();
    });
  }

  /** Adds a tab. The result of `mount` is disposed when the user closes it. */
  add(title: string, mount: (root: HTMLElement) => Disposable): void {
    const tab: ConsoleTab = { title, element: this.#element.appendChild(document.createElement('div')) };
    tab.element.className = 'dock-view';
    if (this.#tabs.size === 0) document.body.append(this.#element);
    this.#tabs.add(tab);
    this.#select(tab);
    tab.view = mount(tab.element);
  }

  #close(tab: ConsoleTab): void {
    tab.view?.dispose();
    tab.element.remove();
    this.#tabs.delete(tab);
    if (this.#tabs.size === 0) this.#element.remove();
    this.#select([...this.#tabs].at(-1));
  }

  #select(selected: ConsoleTab | undefined): void {
    const tabs = [...this.#tabs];
    for (const tab of tabs) tab.element.hidden = tab !== selected;
    const { classList } = this.#element;
    classList.toggle('collapsed', selected === undefined);
    const toggleMaximized = (): void => {
      classList.toggle('maximized');
      this.#select(selected ?? tabs.at(-1));
    };
    const sizeButton = classList.contains('maximized')
      ? iconButton('screen-normal', webMessages.restoreConsoles(), toggleMaximized)
      : iconButton('screen-full', webMessages.maximizeConsoles(), toggleMaximized);
    render(
      html`${tabs.map(
        (
          tab,
        ) => html`<button type="button" class="control" aria-pressed=${tab === selected} @click=${() => this.#select(tab)}>${tab.title}</button>
        ${iconButton('close', webMessages.closeConsole({ title: tab.title }), () => this.#close(tab))}`,
      )}
      ${sizeButton}
      ${iconButton(selected ? 'chevron-down' : 'chevron-up', webMessages.toggleConsoles(), () => this.#select(selected ? undefined : tabs.at(-1)))}`,
      this.#bar,
    );
  }
}
