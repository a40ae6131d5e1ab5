import type { Clock } from '../../base/clock.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import type { Form, FormPlan } from './form.ts';
import type { FormDraft } from './formDrafts.ts';
import { FormFields } from './formFields.ts';
import { formMessages } from './formMessages.ts';

/** Resolves to `null` while the form's subject is not listed. Rejects with a user-facing error. */
export type LoadForm = (presets: FormDraft['presets']) => Promise<Form<unknown> | null>;

/** How long after the last change a form is planned. */
export const planDelayMs = 300;

/** Loaded choices can change the values, which are then planned again. This ends a cycle of such changes. */
const maxRounds = 6;

/** The result of the last check. */
interface Check {
  /** The request that was checked, as JSON. */
  readonly key: string;
  /** Distinguishes this check from all earlier ones. */
  readonly id: number;
  readonly plan: FormPlan | null;
  readonly failure: string | null;
}

/** Returns the text of a user-facing error. */
export function failureText(error: unknown): string {
  return error instanceof Error ? error.message : formMessages.unexpectedError();
}

/** Loads a form and keeps its plan up to date with its values. It makes one request at a time. */
export class FormPlanner implements Disposable {
  draft: FormDraft;
  /** `null` until the form has been loaded. */
  form: Form<unknown> | null = null;
  loadFailure: string | null = null;
  isSubjectMissing = false;
  check: Check | null = null;
  readonly #load: LoadForm;
  readonly #clock: Clock;
  readonly #onChange: () => void;
  #timer: Disposable | null = null;
  #needsLoad = true;
  #needsCheck = false;
  #isRunning = false;
  #isDisposed = false;

  constructor(load: LoadForm, draft: FormDraft, clock: Clock, onChange: () => void) {
    this.#load = load;
    this.draft = draft;
    this.#clock = clock;
    this.#onChange = onChange;
  }

  get isBusy(): boolean {
    return this.#isRunning || this.#timer !== null;
  }

  /** Returns the fields and the request for the current values. */
  read(): { readonly fields: FormFields; readonly request: unknown; readonly key: string } {
    const fields = new FormFields(this.draft);
    const request = this.form?.read(fields);
    return { fields, request, key: JSON.stringify([request, fields.invalid.length === 0]) };
  }

  /** Returns the last check if it is for exactly the current values, and no other is under way. */
  currentCheck(): Check | null {
    return !this.isBusy &&
      this.loadFailure === null &&
      !this.isSubjectMissing &&
      this.check?.key === this.read().key
      ? this.check
      : null;
  }

  /** Plans the current values after a delay. */
  schedule(delayMs: number): void {
    this.#timer?.dispose();
    if (this.#isDisposed) return;
    this.#timer = this.#clock.setTimeout(() => {
      this.#timer = null;
      this.#needsCheck = true;
      if (!this.#isRunning) void this.#run();
    }, delayMs);
    this.#onChange();
  }

  /** Reads the form's choices and current settings again, and then plans. */
  reload(): void {
    this.#needsLoad = true;
    this.schedule(0);
  }

  dispose(): void {
    this.#isDisposed = true;
    this.#timer?.dispose();
    this.check?.plan?.dispose?.();
  }

  async #run(): Promise<void> {
    this.#isRunning = true;
    let rounds = 0;
    while (this.#needsCheck && !this.#isDisposed) {
      this.#needsCheck = false;
      if (this.#needsLoad) await this.#loadForm();
      if (this.form === null || this.#needsLoad) continue;
      await this.#checkValues(this.form);
      rounds = this.#needsCheck ? 0 : rounds + 1;
      if (this.#timer === null && rounds < maxRounds && this.check?.key !== this.read().key)
        this.#needsCheck = true;
    }
    this.#isRunning = false;
    if (this.#isDisposed) this.check?.plan?.dispose?.();
    else this.#onChange();
  }

  async #loadForm(): Promise<void> {
    this.#needsLoad = false;
    this.loadFailure = null;
    try {
      const form = await this.#load(this.draft.presets);
      this.isSubjectMissing = form === null;
      this.form = form;
    } catch (error) {
      this.isSubjectMissing = false;
      this.loadFailure = failureText(error);
    }
    this.#onChange();
  }

  async #checkValues(form: Form<unknown>): Promise<void> {
    const { fields, request, key } = this.read();
    const isValid = fields.invalid.length === 0;
    let plan: FormPlan | null = null;
    let failure: string | null = null;
    try {
      if (isValid) plan = await form.plan(request);
      else await form.prepare?.(request);
    } catch (error) {
      failure = failureText(error);
    }
    this.check?.plan?.dispose?.();
    this.check = { key, id: (this.check?.id ?? 0) + 1, plan, failure };
    this.#onChange();
  }
}
