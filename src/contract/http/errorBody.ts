import { parseJson } from '../../base/parseJson.ts';
import { joinSentences } from '../../base/text.ts';

/**
 * Parses an error body: `{reason, detail}` for a rejection, `{detail: {code, message}}` for one about a key,
 * `{detail: […]}` for a validation error, or `{message, detail}` for a server error.
 */
export function parseErrorBody(
  body: string,
): { readonly reason: string | null; readonly detail: string } | null {
  const value = parseJson(body);
  if (typeof value !== 'object' || value === null) return null;
  const { reason, detail, message } = value as Readonly<Record<string, unknown>>;
  const code = typeof reason === 'string' ? reason : null;
  if (typeof detail === 'string' && code !== null) return { reason: code, detail };
  if (typeof message === 'string')
    return {
      reason: null,
      detail: joinSentences(message.replace(/[.]?$/, '.'), typeof detail === 'string' ? detail : null),
    };
  if (!Array.isArray(detail)) return parseCodedDetail(detail);
  const issues = detail.flatMap((problem: unknown): string[] => {
    if (typeof problem !== 'object' || problem === null) return [];
    const { loc, msg } = problem as Readonly<Record<string, unknown>>;
    const fieldPath = Array.isArray(loc) ? loc.slice(1).join('.') : '';
    return typeof msg === 'string' ? [fieldPath === '' ? msg : `${fieldPath}: ${msg}`] : [];
  });
  return issues.length === 0 ? null : { reason: 'request_invalid', detail: issues.join('; ') };
}

function parseCodedDetail(detail: unknown): { readonly reason: string; readonly detail: string } | null {
  if (typeof detail !== 'object' || detail === null) return null;
  const { code, message } = detail as Readonly<Record<string, unknown>>;
  return typeof code === 'string' && typeof message === 'string' ? { reason: code, detail: message } : null;
}
