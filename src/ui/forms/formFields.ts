import { redactFreeText } from '../../base/redactFreeText.ts';
import { plainText } from '../../base/text.ts';
import type { FormField, FormOption, FormSection } from '../../contract/pages/form.ts';
import type { FormDraft } from './formDrafts.ts';
import { formMessages as messages } from './formMessages.ts';

/** A value, or why the text is invalid. */
export type ParseResult<T> = { readonly value: T } | { readonly error: string };
export type InputParser<T> = (text: string) => ParseResult<T>;

interface FieldSpec extends Pick<FormField, 'label' | 'hint' | 'link'> {
  /** Default: `half`. */
  readonly width?: FormField['width'];
}

export interface TextSpec<T> extends FieldSpec, Pick<FormField, 'unit' | 'placeholder'> {
  readonly control?: 'password' | 'lines';
  readonly initial?: string | number | null | undefined;
  readonly parse: InputParser<T>;
}

interface SelectSpec extends FieldSpec {
  readonly control?: 'radio';
  readonly options: readonly FormOption[];
  /** Default: the first option. */
  readonly initial?: string | null | undefined;
}

/** Returns a parser for free text. */
export function textUpTo(max: number): InputParser<string> {
  return (text) =>
    text.trim().length > max ? { error: messages.maxLength({ max }) } : { value: text.trim() };
}

/**
 * Collects the fields that a form declares. Each declaration returns the field's current value, or `undefined` if it is
 * invalid, so that later fields can depend on it.
 */
export class FormFields {
  /** The fields that prevent planning. */
  readonly invalid: FormField[] = [];
  readonly #draft: FormDraft;
  readonly #unlisted = new Map<string, FormField>();
  readonly #sections: { readonly title: string; readonly fields: FormField[] }[] = [
    { title: messages.general(), fields: [] },
  ];

  constructor(draft: FormDraft) {
    this.#draft = draft;
  }

  get sections(): readonly FormSection[] {
    return this.#sections.filter(({ fields }) => fields.length > 0);
  }

  /** The fields that the user has changed, including those that are not declared yet. */
  get editedNames(): string[] {
    return Object.keys(this.#draft.edits);
  }

  /** Starts a section. It is omitted if no field follows. */
  section(title: string): void {
    this.#sections.push({ title, fields: [] });
  }

  /** Returns the unparsed value that the user or the command has chosen for a field, if any. */
  chosen(name: string): string | undefined {
    return this.#draft.edits[name] ?? this.#draft.presets[name];
  }

  text<T>(name: string, { initial, parse, control, ...spec }: TextSpec<T>): T | undefined {
    const value = this.chosen(name) ?? String(initial ?? '');
    const parsed = parse(value);
    this.#add({ ...spec, name, value, control: control ?? 'text' }, 'error' in parsed ? parsed.error : null);
    return 'error' in parsed ? undefined : parsed.value;
  }

  /** Like {@link text}, but returns `undefined` for the initial text, which need not be valid. */
  changedText<T>(name: string, spec: TextSpec<T>): T | undefined {
    const initial = String(spec.initial ?? '');
    return this.text<T | undefined>(name, {
      ...spec,
      parse: (text) => (text.trim() === initial ? { value: undefined } : spec.parse(text)),
    });
  }

  checkbox(name: string, { initial = false, ...spec }: FieldSpec & { readonly initial?: boolean }): boolean {
    const value = this.chosen(name) ?? String(initial);
    this.#add({ ...spec, name, value, control: 'checkbox' }, null);
    return value === 'true';
  }

  /** Declares a field whose control is among the form's subjects. Its value is empty by default. */
  unlisted(name: string): string {
    const value = this.chosen(name) ?? '';
    this.#unlisted.set(name, { name, value, label: '', control: 'text', width: 'full', notices: [] });
    return value;
  }

  select(name: string, { initial, options, control, ...spec }: SelectSpec): string | undefined {
    const value = this.chosen(name) ?? initial ?? options[0]?.value ?? '';
    const isListed = options.some((option) => option.value === value);
    // A drop-down list would otherwise show another value than the form has.
    const missing = { value, label: plainText(value, 100) || messages.noOptions() };
    this.#add(
      {
        ...spec,
        name,
        value,
        control: control ?? 'select',
        options: isListed ? options : [missing, ...options],
      },
      isListed ? null : messages.optionUnavailable(),
    );
    return isListed ? value : undefined;
  }

  /** Returns the selected values in the order of the options. Values must not contain spaces. */
  checklist(
    name: string,
    {
      initial,
      minCount,
      ...spec
    }: FieldSpec & {
      readonly options: readonly FormOption[];
      readonly initial: readonly string[];
      readonly minCount: number;
    },
  ): string[] {
    const chosen = new Set(this.chosen(name)?.split(' ') ?? initial);
    const values = spec.options.map(({ value }) => value).filter((value) => chosen.has(value));
    const error = values.length < minCount ? messages.selectAtLeast({ count: minCount }) : null;
    this.#add({ width: 'full', ...spec, name, value: values.join(' '), control: 'checklist' }, error);
    return values;
  }

  find(name: string): FormField | undefined {
    return (
      this.#unlisted.get(name) ??
      this.#sections.flatMap(({ fields }) => fields).find((field) => field.name === name)
    );
  }

  /**
   * Returns the edits that may be stored. That excludes passwords, texts that look like secrets, and invalid texts of
   * several lines, such as a private key that was pasted in place of a public one. Hidden fields may hold any of these.
   */
  storableEdits(): FormDraft['edits'] {
    return Object.fromEntries(
      Object.entries(this.#draft.edits).filter(([name, value]) => {
        const field = this.find(name);
        if (field === undefined || field.control === 'password') return false;
        if (field.control === 'lines' && this.invalid.includes(field)) return false;
        return redactFreeText(value) === value;
      }),
    );
  }

  #add(spec: Omit<FormField, 'notices' | 'width'> & FieldSpec, error: string | null): void {
    // An empty field that the user has not reached yet is not a mistake.
    const isUntouched = spec.value === '' && this.chosen(spec.name) === undefined;
    const field: FormField = {
      ...spec,
      width: spec.width ?? 'half',
      notices: error === null || isUntouched ? [] : [{ tone: 'fail', text: error }],
    };
    this.#sections.at(-1)?.fields.push(field);
    if (error !== null) this.invalid.push(field);
  }
}
