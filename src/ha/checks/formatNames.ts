import { plainText } from '../../base/text.ts';

/** Formats names from Proxmox for the texts of findings. */

/** Longer lists are truncated with a count. */
const maxListedNames = 4;

/** Sanitizes and truncates a name that came from Proxmox. */
export function sanitizeName(name: string): string {
  return plainText(name, 60);
}

/** Formats a list of names: "vm:101", "vm:101 and vm:102", "a, b, c and 3 more". */
export function formatNames(names: readonly string[], conjunction: 'and' | 'or' = 'and'): string {
  const listedNames = names
    .slice(0, names.length > maxListedNames ? maxListedNames - 1 : maxListedNames)
    .map(sanitizeName);
  const omittedCount = names.length - listedNames.length;
  const parts = omittedCount > 0 ? [...listedNames, `${omittedCount} more`] : listedNames;
  const [last = ''] = parts.slice(-1);
  return parts.length < 2 ? last : `${parts.slice(0, -1).join(', ')} ${conjunction} ${last}`;
}
