/** Identifies a form. Its page key holds enough to open the form again after a reload. */

export const formKinds = [
  'create-vm',
  'create-container',
  'clone',
  'hardware',
  'snapshot',
  'restore',
  'recovery',
  'backup-job',
  'retention',
  'ha-rule',
  'ha-group',
] as const;
export type FormKind = (typeof formKinds)[number];

export interface FormAddress {
  readonly kind: FormKind;
  /** Usually the ID of the record that the command was invoked on. Each kind and subject has its own draft. */
  readonly subject: string;
}

export interface FormRequest extends FormAddress {
  /** Values that the command has chosen, by field. They replace those of the draft. */
  readonly presets?: Readonly<Record<string, string>>;
  /** The field to focus. Default: the first text field. */
  readonly focus?: string;
}

const prefix = 'form:';

/** Returns the key of a form's page. It is a plan page, because it shows the run once the form is submitted. */
export function formPageKey({ kind, subject }: FormAddress): string {
  return `${prefix}${kind}/${subject}`;
}

/** Returns `null` if the key is not that of a form. */
export function parseFormPageKey(pageKey: string): FormAddress | null {
  const kind = formKinds.find((candidate) => pageKey.startsWith(`${prefix}${candidate}/`));
  return kind === undefined ? null : { kind, subject: pageKey.slice(pageKey.indexOf('/') + 1) };
}
