import { redactText } from '../base/redact.ts';
import { redactFreeText } from '../base/redactFreeText.ts';

/** Removes secrets from the text fields of Proxmox responses. */

/** Fields that contain text written by users. */
const freeTextFields: readonly string[] = ['description', 'comment', 'comments', 'notes', 'notes-template'];

/** Fields that can quote a failed command: the result of a task, and the error of a replication job. */
const errorFields: readonly string[] = ['status', 'exitstatus', 'error'];

/** Redacts the secrets in a response's `data`, which is a row or a list of rows. Unchanged rows are not copied. */
export function redactResponse<T>(data: T): T {
  return (Array.isArray(data) ? data.map(redactRow) : redactRow(data)) as T;
}

function redactRow(row: unknown): unknown {
  if (typeof row !== 'object' || row === null) return row;
  return redactFields(redactFields(row, freeTextFields, redactFreeText), errorFields, redactError);
}

/** Most of these values are a single word, such as `OK` or `running`. */
function redactError(text: string): string {
  return /^\w*$/.test(text) ? text : redactText(text);
}

function redactFields(row: object, fields: readonly string[], redact: (text: string) => string): object {
  let result = row;
  for (const field of fields) {
    const text: unknown = Reflect.get(row, field);
    if (typeof text !== 'string') continue;
    const redacted = redact(text);
    if (redacted !== text) result = { ...result, [field]: redacted };
  }
  return result;
}
