import { createHash } from 'node:crypto';
import type { IntentDiff } from '../../../../contract/intent/diff.ts';

/** Computes the hashes that bind an apply to its plan. */

/** Hashes a set of changes. Passwords are excluded, because short ones could be recovered from the hash. */
export function diffsHash(cluster: string, diffs: readonly IntentDiff[]): string {
  return sha256({
    cluster,
    diffs: diffs.map((diff) => withoutPasswords({ ...diff, secret_value: undefined })),
  });
}

/** Hashes a plan: its changes, and the live state that each was checked against. */
export function planHash(
  hashOfDiffs: string,
  fingerprints: readonly string[],
  quorate: boolean | null,
): string {
  // The keys are part of the stored hashes and must not change.
  return sha256({ ofDiffs: hashOfDiffs, seen: fingerprints, quorate });
}

function withoutPasswords(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withoutPasswords);
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(
    Object.entries(value)
      .filter(([, inner]) => inner !== undefined)
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([key, inner]) => [key, /passw/i.test(key) ? typeof inner : withoutPasswords(inner)]),
  );
}

function sha256(value: unknown): string {
  return createHash('sha256').update(JSON.stringify(value), 'utf8').digest('hex');
}
