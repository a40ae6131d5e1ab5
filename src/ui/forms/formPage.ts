import type { Clock } from '../../base/clock.ts';
import type { Event } from '../../base/event.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import { fieldInputPrefix } from '../../contract/pages/form.ts';
import type { PageInput } from '../../contract/pages/page.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { BasePage } from '../pages/basePage.ts';
import { text } from '../pages/blocks.ts';
import type { PageContent, PageController } from '../pages/pageController.ts';
import { canSubmit, formContent } from './formContent.ts';
import { type DraftStorage, loadDraft, saveDraft } from './formDrafts.ts';
import { formMessages as messages } from './formMessages.ts';
import { FormPlanner, failureText, type LoadForm, planDelayMs } from './formPlanner.ts';
import { reopenInput } from './openForm.ts';

export interface FormPageOptions {
  readonly pageKey: string;
  readonly title: string;
  readonly load: LoadForm;
  readonly model: FleetModel;
  readonly clock: Clock;
  readonly drafts: DraftStorage;
  /** Fires when one of the user's operations may have changed the form's choices. */
  readonly onDidFinishRun: Event<void>;
  openRun(runPageKey: string): PageController | null;
}

/** How often a visible form tests whether its plan is outdated. */
const watchIntervalMs = 3_000;

/** The page of a form. Once the form is submitted, the page becomes that of its run. */
export class FormPage extends BasePage implements PageController {
  readonly #options: FormPageOptions;
  readonly #planner: FormPlanner;
  #run: PageController | null = null;
  #phase: 'editing' | 'submitting' | 'submitted' | 'closed' = 'editing';
  #isRestored: boolean;
  #submitFailure: string | null = null;
  #focus = { field: '', request: 0 };
  #watchTimer: Disposable | null = null;
  #isVisible = false;

  constructor(options: FormPageOptions) {
    super();
    const { pageKey, load, model, clock, drafts } = options;
    const draft = loadDraft(drafts, pageKey, clock.now());
    this.#options = options;
    this.#isRestored = Object.keys(draft.edits).length > 0;
    this.#planner = this.disposables.add(new FormPlanner(load, draft, clock, () => this.changed.fire()));
    this.#planner.reload();
    this.disposables.add(options.onDidFinishRun(() => this.#reload()));
    this.disposables.add(
      model.onDidChange(() => {
        if (this.#planner.isSubjectMissing && !this.#planner.isBusy) this.#reload();
        this.changed.fire();
      }),
    );
  }

  get pageKey(): string {
    return this.#run?.pageKey ?? this.#options.pageKey;
  }

  build(nowMs: number): PageContent {
    if (this.#run !== null) return this.#run.build(nowMs);
    const content = formContent(this.#planner, {
      title: this.#options.title,
      nowMs,
      isSubmitting: this.#phase === 'submitting',
      isRestored: this.#isRestored,
      submitFailure: this.#submitFailure,
      focus: this.#focus,
    });
    if (this.#phase !== 'submitted') return content;
    return {
      ...content,
      banners: [],
      summary: messages.submitted(),
      blocks: [{ id: 'submitted', ...text(messages.submitted()) }],
    };
  }

  async handle(input: PageInput): Promise<void> {
    if (this.#run !== null) return this.#run.handle(input);
    const { name, value } = input;
    if (name === reopenInput && this.#phase === 'submitted') this.#phase = 'editing';
    if (this.#phase !== 'editing') return;
    if (name.startsWith(fieldInputPrefix)) this.#setValue(name.slice(fieldInputPrefix.length), value);
    else if (name === 'submit') await this.#submit(value);
    else if (name === 'save') await this.#planner.currentCheck()?.plan?.save?.();
    else if (name === 'open') await this.#open();
    else if (name === 'reload') this.#reload();
    else if (name === 'reset') this.#reset();
    else if (name === 'focus') this.#focusField(value);
    else if (name === reopenInput) this.#reopen(value);
  }

  setVisible(isVisible: boolean): void {
    this.#isVisible = isVisible;
    this.#run?.setVisible?.(isVisible);
    this.#watch();
  }

  override dispose(): void {
    this.#phase = 'closed';
    this.#watchTimer?.dispose();
    super.dispose();
  }

  #watch(): void {
    this.#watchTimer?.dispose();
    if (!this.#isVisible || this.#run !== null || this.#phase === 'closed') return;
    if (this.#phase === 'editing' && this.#planner.currentCheck()?.plan?.isOutdated?.() === true)
      this.#planner.schedule(0);
    this.#watchTimer = this.#options.clock.setTimeout(() => this.#watch(), watchIntervalMs);
  }

  #reload(): void {
    if (this.#phase === 'editing') this.#planner.reload();
  }

  #focusField(field: string): void {
    this.#focus = { field, request: this.#focus.request + 1 };
    this.changed.fire();
  }

  #reopen(focus: string): void {
    const { drafts, pageKey, clock } = this.#options;
    const { presets } = loadDraft(drafts, pageKey, clock.now());
    const edits = Object.entries(this.#planner.draft.edits).filter(([name]) => !Object.hasOwn(presets, name));
    this.#planner.draft = { presets, edits: Object.fromEntries(edits) };
    this.#focusField(focus);
    this.#reload();
  }

  async #open(): Promise<void> {
    const edits = await this.#planner.form?.open?.();
    if (edits === undefined || this.#phase !== 'editing') return;
    this.#setEdits(edits);
    this.#planner.schedule(0);
  }

  #reset(): void {
    this.#isRestored = false;
    this.#setEdits({});
    this.#reload();
  }

  #setValue(name: string, input: string): void {
    const { fields } = this.#planner.read();
    const field = fields.find(name);
    const value = field?.control === 'checklist' ? toggle(field.value, input) : input;
    const edits = this.#planner.form?.expandInput?.(name, input, fields) ?? (field && { [name]: value });
    if (edits === undefined) return;
    this.#setEdits({ ...this.#planner.draft.edits, ...edits });
    this.#planner.schedule(planDelayMs);
  }

  #setEdits(edits: Readonly<Record<string, string>>): void {
    const { drafts, pageKey, clock } = this.#options;
    const { presets } = this.#planner.draft;
    this.#submitFailure = null;
    this.#planner.draft = { presets, edits };
    saveDraft(drafts, pageKey, { presets, edits: this.#planner.read().fields.storableEdits() }, clock.now());
  }

  /** @param checkId identifies the plan that the page showed when the user submitted it. */
  async #submit(checkId: string): Promise<void> {
    const check = this.#planner.currentCheck();
    if (check?.plan == null || String(check.id) !== checkId) return;
    if (check.plan.isOutdated?.() === true) return this.#planner.schedule(0);
    if (!canSubmit(check.plan.view())) return;
    let hasStarted = false;
    this.#phase = 'submitting';
    this.#submitFailure = null;
    this.changed.fire();
    try {
      await check.plan.submit((runPageKey) => {
        hasStarted = true;
        this.#showResult(runPageKey);
      });
    } catch (error) {
      if (hasStarted || !this.#isVisible) throw error;
      this.#submitFailure = failureText(error);
    } finally {
      if (!hasStarted && this.#phase === 'submitting') {
        this.#phase = 'editing';
        this.#planner.schedule(0);
      }
    }
  }

  #showResult(runPageKey: string | null): void {
    const { drafts, pageKey, clock } = this.#options;
    saveDraft(drafts, pageKey, null, clock.now());
    if (this.#phase !== 'submitting') return;
    this.#phase = 'submitted';
    this.#isRestored = false;
    this.#planner.draft = { ...this.#planner.draft, edits: {} };
    this.#run = runPageKey === null ? null : this.#options.openRun(runPageKey);
    if (this.#run !== null) {
      this.disposables.add(this.#run);
      this.disposables.add(this.#run.onDidChange(() => this.changed.fire()));
      this.#run.setVisible?.(this.#isVisible);
    }
    this.changed.fire();
  }
}

/** Applies `+value` or `-value` to the values of a checklist. */
function toggle(values: string, input: string): string {
  const others = values.split(' ').filter((value) => value !== '' && value !== input.slice(1));
  return [...others, ...(input.startsWith('+') ? [input.slice(1)] : [])].join(' ');
}
