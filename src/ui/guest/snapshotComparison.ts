import { compareNatural, plainText } from '../../base/text.ts';
import { guestPageMessages } from './guestPageMessages.ts';

/** Formats guest configurations for comparing snapshots in the diff editor. */

/** One side of a comparison: a snapshot or the current configuration. */
export interface ComparisonSide {
  readonly connectionId: string;
  /** The cluster key. */
  readonly cluster: string;
  readonly vmid: number;
  /** `null` for the current configuration. */
  readonly snapshot: string | null;
}

/** Metadata that Proxmox stores among the settings. It differs between any two snapshots, so the diff omits it. */
const snapshotMetadataKeys: ReadonlySet<string> = new Set([
  ...['digest', 'parent', 'snaptime', 'snapstate', 'vmstate', 'runningmachine', 'runningcpu', 'lock'],
]);

/** Returns the snapshot's name, or a label for the current configuration. */
export function snapshotDisplayName({ snapshot }: Pick<ComparisonSide, 'snapshot'>): string {
  return snapshot === null ? guestPageMessages.currentConfig() : plainText(snapshot, 40);
}

/** Formats a configuration with one setting per line, in a stable order. */
export function formatConfigForDiff(config: Readonly<Record<string, string>>): string {
  const lines = Object.keys(config)
    .filter((key) => !snapshotMetadataKeys.has(key))
    .sort(compareNatural)
    // A description can span several lines.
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
