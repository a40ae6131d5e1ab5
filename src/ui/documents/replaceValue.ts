import { Lexer, parseDocument, stringify } from 'yaml';
import { deepEqual } from '../../base/deepEqual.ts';
import type { SourcePath, SourceTree } from '../../contract/source/sourceTree.ts';
import { valueAt } from '../../contract/source/sourceTree.ts';
import type { IntentLanguage } from './intentFile.ts';

/** Replaces one value in the text of a document, and leaves the rest of the text as it is. */

/**
 * Returns the text that replaces the value at a path, with the comments that were inside it. Returns `null` if the value
 * is shared through an anchor, because the edit would change other entries too.
 */
export function replacementText(
  text: string,
  language: IntentLanguage,
  source: SourceTree,
  path: SourcePath,
  value: unknown,
): string | null {
  const current = valueAt(source.value, path);
  if (current === undefined) return null;
  if (language === 'json') return JSON.stringify(value);
  const { start, end } = source.valueRange(path);
  const old = text.slice(start, end);
  const indent = ' '.repeat(start - text.lastIndexOf('\n', start - 1) - 1);
  const tokens = [...new Lexer().lex(`${indent}${old}`)];
  const isAnchored = path.some((_step, index) => {
    const offset = source.valueRange(path.slice(0, index + 1)).start;
    return /&[\w-]+\s+$/.test(text.slice(Math.max(0, offset - 200), offset));
  });
  if (isAnchored || tokens.some((token) => /^\*\S+$/.test(token))) return null;
  const isBlockText = /^[|>]/.test(old);
  if (!deepEqual(parseDocument(`${indent}${old}`).toJS(), current)) return null;
  const comments = isBlockText
    ? (/^\S+ +(#.*)/.exec(old)?.slice(1) ?? [])
    : tokens.filter((token) => token.startsWith('#'));
  const newline = text.includes('\r\n') ? '\r\n' : '\n';
  // The items of a list may be as far left as its key, which is not allowed for any other value.
  const margin = old.startsWith('- ') ? '  ' : '';
  const lines = [...comments.map((comment) => comment.trimEnd()), formatValue(value)];
  return `${margin}${lines.join(`${newline}${indent}${margin}`)}${old.slice(old.trimEnd().length)}`;
}

/** Formats a value on one line, so that it is valid anywhere in YAML. */
export function formatValue(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(formatValue).join(', ')}]`;
  if (typeof value === 'object' && value !== null)
    return `{ ${Object.entries(value)
      .map(([key, inner]) => `${key}: ${formatValue(inner)}`)
      .join(', ')} }`;
  return typeof value === 'string' && /^[\w./:-]+$/.test(value)
    ? stringify(value).trimEnd()
    : JSON.stringify(value);
}
