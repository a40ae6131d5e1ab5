import { plainText } from '../../../base/text.ts';
import type { RecentChange } from '../../../contract/model/alarms/alarmEvidence.ts';
import { activationPrefix, type HistoryEntry } from '../../../contract/model/history.ts';

/** Derives from a guest's history what was different when it failed. */

/** These settings have no effect on a start or a running guest. */
const labelKeys: ReadonlySet<string> = new Set(['description', 'tags', 'onboot', 'startup', 'protection']);

export interface GuestChanges {
  /** Newest first. A setting that was changed back, or changed again after the failure, is omitted. */
  readonly changes: RecentChange[];
  readonly hasChangedSince: boolean;
}

/**
 * @param entries the guest's history since it last worked, newest first.
 * @param includesPending whether changes that waited for the next start were in effect.
 */
export function guestChanges(
  entries: readonly HistoryEntry[],
  failedAtMs: number,
  includesPending: boolean,
): GuestChanges {
  const settings = new Map<string, RecentChange>();
  const moves: RecentChange[] = [];
  let hasChangedSince = false;
  for (const entry of entries.toReversed()) {
    const { kind, atMs, afterMs, fromNode, node } = entry;
    // A change whose time is not exact may have preceded the failure.
    const isLater = (afterMs ?? atMs) > failedAtMs;
    if (kind === 'guest' && fromNode !== null && node !== null && fromNode !== node && !isLater)
      moves.push({
        type: 'node',
        name: 'node',
        before: fromNode,
        after: node,
        atMs,
        afterMs: null,
        user: null,
      });
    if (!isSettingChange(entry)) continue;
    for (const { key, before, after, isPending } of entry.settings ?? []) {
      if (labelKeys.has(key)) continue;
      hasChangedSince ||= atMs > failedAtMs + 1_000;
      const first = settings.get(key);
      if (isLater || (first !== undefined && first.before === after)) settings.delete(key);
      else if (includesPending || !isPending) {
        const original = first === undefined ? before : first.before;
        const user = entry.actor ?? entry.user;
        settings.set(key, {
          type: 'setting',
          name: plainText(key, 60),
          ...(original !== undefined && { before: original }),
          after,
          atMs,
          afterMs,
          user: user && plainText(user, 90),
        });
      }
    }
  }
  const changes = [...settings.values(), ...moves.slice(-1)].sort((a, b) => b.atMs - a.atMs);
  return { changes, hasChangedSince };
}

function isSettingChange({ kind, detail, subject, result }: HistoryEntry): boolean {
  const isEdit =
    kind === 'config' ? !subject.startsWith(activationPrefix) : detail?.startsWith('intent_update');
  return isEdit === true && (result === 'succeeded' || result === 'pending');
}
