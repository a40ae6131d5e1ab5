import { createHash } from 'node:crypto';

const maxDefinitionLength = 400;

/**
 * Joins a definition into one line. A truncated definition gets a hash, so that changes beyond the limit are still
 * detected.
 */
export function formatDefinition(parts: readonly (string | null)[]): string {
  const text = parts.filter((part) => part !== null).join('; ');
  if (text.length <= maxDefinitionLength) return text;
  const hash = createHash('sha256').update(text).digest('hex').slice(0, 8);
  return `${text.slice(0, maxDefinitionLength)}… (${hash})`;
}
