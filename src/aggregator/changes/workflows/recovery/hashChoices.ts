import { createHash } from 'node:crypto';
import { compareNatural } from '../../../../base/text.ts';
import type { RecoveryChoices } from '../../../../contract/operate/recovery.ts';

/** Identifies the choices of a recovery, whatever the order of their fields and guests. */
export function hashChoices({ only, guests = [], ...rest }: RecoveryChoices): string {
  const choices = {
    ...rest,
    only: only?.toSorted((a, b) => a - b),
    guests: guests.toSorted((a, b) => a.vmid - b.vmid || compareNatural(a.key ?? '', b.key ?? '')),
  };
  const json = JSON.stringify(choices, (_key, value: unknown) =>
    typeof value === 'object' && value !== null
      ? Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)))
      : value,
  );
  return createHash('sha256').update(json).digest('hex');
}
