import { redactFreeText } from '../base/freeText.ts';
import { redactText } from '../base/redact.ts';

/** Fields in which Proxmox returns what people wrote. */
const freeTextFields: readonly string[] = ['description', 'comment', 'comments', 'notes', 'notes-template'];

/** Fields that can quote a failed command: the result of a task, and the error of a replication job. */
const errorFields: readonly string[] = ['status', 'exitstatus', 'error'];

/** Returns the `data` of an answer, a row or a list of rows, without the secrets in its texts. Unchanged rows are not copied. */
export function redactAnswer<T>(data: T): T {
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
