import { diffLines } from 'diff';
import { html } from 'lit';
import { until } from 'lit/directives/until.js';
import { webviewMessages } from '../../../webview/webviewMessages.ts';
import type { EditableText, SavedFile, SaveFileOptions } from '../../ui/host/host.ts';
import { webMessages } from '../webMessages.ts';
import { button, Dialog } from './dialog.ts';
import { withoutIcons } from './iconText.ts';
import { prompts } from './prompts.ts';
import { toasts } from './toasts.ts';

/** Shows, compares, edits and saves plain text. */

const diffTimeoutMs = 1_000;

/** Shows read-only content as soon as it has loaded. */
export function showText(title: string, content: unknown): void {
  void new Dialog(title, 'wide').show(
    html`<pre tabindex="0">${until(content, webviewMessages.loading())}</pre>`,
  );
}

/** Returns content for {@link showText} that emphasizes a line, and scrolls it into view. */
export function scrolledTo(text: string, line: number | null): unknown {
  if (line === null) return text;
  const lines = text.split('\n');
  const target = document.createElement('strong');
  target.textContent = lines[line] ?? '';
  // The element has a size once it has been rendered.
  const observer = new ResizeObserver(() => {
    if (!target.isConnected) return;
    observer.disconnect();
    target.scrollIntoView({ block: 'center' });
  });
  target.style.display = 'inline-block';
  observer.observe(target);
  return [[...lines.slice(0, line), ''].join('\n'), target, ['', ...lines.slice(line + 1)].join('\n')];
}

/** Shows the lines that differ between two texts. */
export function showDifference(title: string, before: string, after: string): void {
  const parts = diffLines(before, after, { timeout: diffTimeoutMs }) ?? [
    { value: before, removed: true, added: false },
    { value: after, removed: false, added: true },
  ];
  const marked = (sign: string, text: string): string => text.replace(/\n$/, '').replace(/^/gm, `${sign} `);
  showText(
    title,
    parts.map(({ value, added, removed }) => {
      if (added) return html`<ins>${marked('+', value)}</ins>`;
      return removed ? html`<del>${marked('-', value)}</del>` : html`<span>${marked(' ', value)}</span>`;
    }),
  );
}

/**
 * Opens a text for editing. It stays open until it has been applied, so that a refused change is not lost. Escape and the Back
 * gesture close it without a question, so a notification then offers to restore the changes.
 */
export async function editText(
  text: EditableText,
  showError: (error: unknown) => void,
  draft = text.text,
): Promise<void> {
  const dialog = new Dialog(text.name, 'wide');
  const read = (): string => dialog.element.querySelector('textarea')?.value ?? draft;
  let applying = Promise.resolve();
  const apply = (): void => {
    const value = read();
    applying = text
      .apply(value, async (other, title) => showDifference(title, other, value))
      .then(() => (text.isModified(read()) ? undefined : dialog.close()))
      .catch(showError);
  };
  await dialog.show(html`<textarea class="field" rows="14" autofocus aria-label=${text.name} .value=${draft}></textarea>
    <div class="dialog-buttons">${button(webMessages.close(), () => dialog.close())}${button(withoutIcons(text.applyLabel), apply, true)}</div>`);
  await applying;
  if (!text.isModified(read())) return;
  const choice = await toasts.notify('warning', webMessages.notApplied({ name: text.name }), {
    edit: webMessages.continueEditing(),
  });
  if (choice !== undefined) await editText(text, showError, read());
}

/** Asks for a format, and downloads the file. */
export async function saveFile<Format extends string>({
  title,
  fileName,
  formats,
  read,
}: SaveFileOptions<Format>): Promise<SavedFile | undefined> {
  const items = formats.map((format) => ({ format, label: fileName.replace(/(?:\.\w+)?$/, `.${format}`) }));
  const choice = items.length === 1 ? items[0] : await prompts.pick(items, { title });
  if (choice === undefined) return undefined;
  const link = document.createElement('a');
  link.href = URL.createObjectURL(
    new Blob([await read(choice.format)], { type: 'application/octet-stream' }),
  );
  link.download = choice.label;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
  return { name: choice.label };
}
