import { redactText } from '../../../base/redact.ts';
import { plainText } from '../../../base/text.ts';

/** Formats NetBox's error response as one line, such as `name: This field is required.` */
export function formatRejection(status: number, body: unknown): string {
  const texts = collectReasons(body, '');
  return plainText(redactText(texts.length === 0 ? `HTTP ${status}` : [...new Set(texts)].join(' ')), 400);
}

function collectReasons(value: unknown, field: string): string[] {
  if (typeof value === 'string')
    return value.trim() === '' ? [] : [`${field}${value.trim().replace(/\s+/g, ' ')}`];
  if (Array.isArray(value)) return value.flatMap((entry) => collectReasons(entry, field));
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([name, entry]) => {
    // Skip the diagnostic fields of an internal error.
    if (['exception', 'netbox_version', 'python_version', 'traceback'].includes(name)) return [];
    // For a batch, `detail` only counts the entries of `errors`.
    if (name === 'detail' && 'errors' in value) return [];
    const isGeneralError = ['__all__', 'detail', 'error', 'errors', 'non_field_errors'].includes(name);
    return collectReasons(entry, isGeneralError ? field : `${name}: `);
  });
}
