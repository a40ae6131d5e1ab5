import { html, render } from 'lit';
import { keyHelpMessages as messages } from './keyHelpMessages.ts';

type Shortcut = readonly [keys: readonly string[], effect: string];

const sections: readonly (readonly [title: string, shortcuts: readonly Shortcut[]])[] = [
  [
    messages.page(),
    [
      [['F1'], messages.commands()],
      [['/'], messages.filter()],
      [['M'], messages.menu()],
      [['?'], messages.help()],
    ],
  ],
  [
    messages.tables(),
    [
      [['↑', '↓'], messages.move()],
      [['Enter'], messages.open()],
    ],
  ],
  [
    messages.guests(),
    [
      [['C'], messages.console()],
      [['Space'], messages.select()],
      [['Shift+↑', 'Shift+↓'], messages.extend()],
      [['Ctrl+A'], messages.selectAll()],
      [['Esc'], messages.clear()],
      [['Home', 'End'], messages.ends()],
    ],
  ],
];

/** Lists the keys in a dialog. Closing it returns the focus to where it was. */
export function showKeyHelp(): void {
  const dialog = document.createElement('dialog');
  dialog.className = 'key-help';
  dialog.ariaLabel = messages.title();
  dialog.addEventListener('close', () => dialog.remove());
  render(
    html`<h2>${messages.title()}</h2>${sections.map(
      ([title, shortcuts]) =>
        html`<h3>${title}</h3><dl>${shortcuts.map(
          ([keys, effect]) => html`<dt>${keys.map((key) => html`<kbd>${key}</kbd> `)}</dt><dd>${effect}</dd>`,
        )}</dl>`,
    )}<button type="button" @click=${() => dialog.close()}>${messages.close()}</button>`,
    dialog,
  );
  document.body.append(dialog);
  dialog.showModal();
}
