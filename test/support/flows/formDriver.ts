import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import { type FormField, fieldInputPrefix } from '../../../src/contract/pages/form.ts';
import type { FormBlock } from '../../../src/contract/pages/page.ts';
import type { PageController } from '../../../src/ui/pages/pageController.ts';
import { pageText } from '../../../src/ui/pages/pageText.ts';

const timeoutMs = 30_000;

/** Fills in and submits the page of a form with the inputs that its renderer would send. */
export class FormDriver {
  readonly page: PageController;

  constructor(page: PageController) {
    this.page = page;
  }

  get block(): FormBlock | undefined {
    return this.page.build(Date.now()).blocks.flatMap((block) => (block.kind === 'form' ? block : []))[0];
  }

  /** The banners and the plan. */
  get text(): string {
    return pageText(this.page.build(Date.now()));
  }

  field(name: string): FormField | undefined {
    return this.block?.sections.flatMap(({ fields }) => fields).find((field) => field.name === name);
  }

  /** Returns the texts of a field's errors and warnings. */
  notices(name: string): string {
    return (this.field(name)?.notices ?? []).map(({ text }) => text).join(' ');
  }

  async send(name: string, value = ''): Promise<void> {
    await this.page.handle({ kind: 'input', name, value });
  }

  /** Enters values in order. A drop-down list takes a part of an option's value or label. */
  async fill(values: Readonly<Record<string, string>>): Promise<this> {
    for (const [name, text] of Object.entries(values)) {
      const resolve = (field = this.field(name)): string | undefined =>
        field?.control === 'select'
          ? field.options?.find(
              ({ value, label }) => value === text || (value !== '' && label.includes(text)),
            )?.value
          : field && text;
      await this.#until(`${text} in ${name}`, () => resolve() !== undefined);
      for (const value of this.field(name)?.control === 'checklist' ? text.split(' ') : [resolve() ?? ''])
        await this.send(fieldInputPrefix + name, value);
    }
    return this.settled();
  }

  /** Resolves once the form has been loaded, and its values have been checked. */
  async settled(): Promise<this> {
    await this.#until('the plan', () => ![undefined, 'busy'].includes(this.block?.planState.tone));
    return this;
  }

  /** Clicks the submit button, and resolves once its run has finished or the form has reported a failure. */
  async submit(values: Readonly<Record<string, string>> = {}): Promise<void> {
    await this.fill(values);
    const { action, disabledReason } = this.block?.submit ?? assert.fail();
    assert.equal(disabledReason, null, this.text);
    assert.ok(action.kind === 'input');
    await this.page.handle(action);
  }

  async #until(what: string, isDone: () => boolean): Promise<void> {
    const deadlineMs = Date.now() + timeoutMs;
    while (!isDone()) {
      assert.ok(Date.now() < deadlineMs, `timed out waiting for ${what}: ${this.text}`);
      await delay(10);
    }
  }
}
