import type { ReadDiff } from '../../../contract/intent/diff.ts';
import { type GuestChanges, guestChanges } from '../guest/guestChanges.ts';
import { type ChangeEnd, endWith } from '../judgeOutcome.ts';
import type { GuestState } from '../probe/guestState.ts';

/** What became of the settings that a change sent. */
export interface SettingsEnd {
  readonly inForce: readonly string[];
  /** Saved, and in force after the next start. */
  readonly waiting: readonly string[];
  readonly missing: readonly string[];
}

/** What a call changes: settings, or the size of a disk. */
export type ChangedPart = 'settings' | 'sizes';

/**
 * Sorts the settings of a change by what the guest has of them now.
 *
 * @param part what is compared; `null` for all of it
 */
export function settingsEnd(
  diff: ReadDiff,
  keys: readonly string[],
  state: GuestState,
  part: ChangedPart | null,
): SettingsEnd {
  const differing = (values: GuestState['live']): ReadonlySet<string> =>
    keysOf(guestChanges(diff, values), part);
  const [notLive, notNext] = [differing(state.live), differing(state.next)];
  return {
    inForce: keys.filter((key) => !notLive.has(key)),
    waiting: keys.filter((key) => notLive.has(key) && !notNext.has(key)),
    missing: keys.filter((key) => notLive.has(key) && notNext.has(key)),
  };
}

function keysOf({ params, cleared, grown }: GuestChanges, part: ChangedPart | null): ReadonlySet<string> {
  return new Set([
    ...(part === 'sizes' ? [] : [...Object.keys(params), ...cleared]),
    ...(part === 'settings' ? [] : grown.keys()),
  ]);
}

/**
 * The end of a change of settings, from what the guest has of them and from what Proxmox said.
 *
 * @param refusal Proxmox's error; `null` when it took the change
 */
export function changeEnd({ inForce, waiting, missing }: SettingsEnd, refusal: string | null): ChangeEnd {
  const error = refusal === null ? '' : ` Proxmox: ${refusal}.`;
  const waits =
    waiting.length === 0
      ? ''
      : `${sentence(waiting)} ${waiting.length === 1 ? 'waits' : 'wait'} for the next start of the guest.`;
  const parts = [inForce.length === 0 ? '' : `Changed ${inForce.join(', ')}.`, waits];
  const said = refusal === null ? 'well' : 'error';
  if (missing.length === 0) {
    const message = parts.filter((part) => part !== '').join(' ') + error;
    return waiting.length === 0 ? endWith('all', said, message, null) : endWith('waiting', said, message);
  }
  if (inForce.length + waiting.length === 0)
    return endWith(
      'none',
      said,
      refusal === null
        ? `Proxmox took the change, but the guest does not have it: ${missing.join(', ')}. Somebody may have changed it back. Plan again.`
        : `Proxmox: ${refusal}. Nothing was changed.`,
    );
  const message = [...parts, `Not changed: ${missing.join(', ')}.`].filter((part) => part !== '').join(' ');
  return endWith('part', said, message + error);
}

function sentence(keys: readonly string[]): string {
  return keys.join(', ');
}
