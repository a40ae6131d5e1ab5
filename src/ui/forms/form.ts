import type { Disposable } from '../../base/lifecycle.ts';
import type { Finding } from '../../contract/operate/finding.ts';
import type { FormNotice } from '../../contract/pages/form.ts';
import type { Block } from '../../contract/pages/page.ts';
import type { Banner } from '../../contract/pages/pageElements.ts';
import type { FormFields } from './formFields.ts';

/**
 * What a form implements. The form page supplies the rest: drafts, validation, replanning and submitting.
 *
 * The page makes a new plan for each set of values, and a plan can submit only its own values. The create and edit
 * commands plan a draft: an intent document without a file.
 */

/** @template Request the parsed values, as JSON. Equal requests have equal plans. */
export interface Form<Request> {
  /** What the form is for, such as "VM 101 (web-1)" or "prod". */
  readonly subtitle: string;
  readonly submitLabel: string;
  /** Lets a command focus a field whose name depends on the subject, such as the first disk. */
  readonly fieldAliases?: Readonly<Record<string, string | undefined>>;
  /** Declares the fields in display order, and returns their values. It is called after every change. */
  read(fields: FormFields): Request;
  /** Lists what the form acts on, above its fields. Its controls set fields that `read` declares as `unlisted`. */
  subjects?(fields: FormFields): Block[];
  /** Returns the values for an input that sets several fields, such as Select All. */
  expandInput?(name: string, value: string, fields: FormFields): Record<string, string> | undefined;
  /** Loads the choices that depend on the values. It is called instead of `plan` while a field is invalid. */
  prepare?(request: Request): Promise<unknown>;
  /** Asks for a saved plan, and returns it as values by field name. Rejects with a user-facing error. */
  open?(): Promise<Record<string, string> | undefined>;
  /** Checks valid values against the cluster. Rejects with a user-facing error. */
  plan(request: Request): Promise<FormPlan>;
}

/** The plan for one request. It can submit only that request. */
export interface FormPlan extends Partial<Disposable> {
  view(): FormPlanView;
  /** Whether the plan has expired or the cluster has changed, so that it must be made again. */
  isOutdated?(): boolean;
  /**
   * Applies the plan after any confirmation that remains. Rejects with a user-facing error.
   *
   * @param didStart must be called once the server has accepted the request, with the page key of its run if it has one.
   */
  submit(didStart: (runPageKey: string | null) => void): Promise<void>;
  /** Opens the plan as an intent document. */
  save?(): Promise<void>;
}

export interface FormPlanView {
  readonly blocks: readonly Block[];
  /** A notice with the tone `fail` prevents submitting. */
  readonly notices: readonly PlanNotice[];
  /** Shown after the notices. */
  readonly details?: readonly Block[];
  /** Shown below the form, at the full width of the page. */
  readonly picture?: Block | null;
  /** Shown right below the fields, whose effect it draws. */
  readonly illustration?: Block | null;
  /** Problems of the whole cluster, which no value can resolve. */
  readonly banners?: readonly Banner[];
  readonly hasNoChanges?: boolean;
  /** Set for a plan that is worth saving and checking again even without changes. It then names the plan's state. */
  readonly idleLabel?: string;
  /** Replaces the form's label. */
  readonly submitLabel?: string | undefined;
  readonly isDestructive?: boolean;
}

export interface PlanNotice extends FormNotice {
  /** What follows the text in the plan, such as commands to copy. */
  readonly blocks?: readonly Block[];
  /** Set if the plan shows the notice as part of its preview. */
  readonly finding?: Finding;
  /** The name of the field that also shows the notice. */
  readonly field?: string | undefined;
}
