import { compareNatural, plainText } from '../../base/text.ts';

/** One side of a comparison: a snapshot by its name, or the guest as it is. */
export interface ComparedSide {
  readonly connectionId: string;
  /** Key of its cluster. */
  readonly cluster: string;
  readonly vmid: number;
  /** `null`: as it is now. */
  readonly snapshot: string | null;
}

/** What Proxmox notes about snapshots among the settings; it differs between any two of them. */
const bookkeeping: ReadonlySet<string> = new Set([
  ...['digest', 'parent', 'snaptime', 'snapstate', 'vmstate', 'runningmachine', 'runningcpu', 'lock'],
]);

/** "before-update", or "now". */
export function sideName({ snapshot }: Pick<ComparedSide, 'snapshot'>): string {
  return snapshot === null ? 'now' : plainText(snapshot, 40);
}

/** A configuration as text, one setting a line and in the same order on both sides, for the editor's own comparison. */
export function sideText(config: Readonly<Record<string, string>>): string {
  const lines = Object.keys(config)
    .filter((key) => !bookkeeping.has(key))
    .sort(compareNatural)
    // A description may have lines of its own.
    .map(
      (key) =>
        `${plainText(key, 60)}: ${(config[key] ?? '')
          .trimEnd()
          .split('\n')
          .map((line) => plainText(line, 2_000))
          .join('\n  ')}`,
    );
  return `${lines.join('\n')}\n`;
}
