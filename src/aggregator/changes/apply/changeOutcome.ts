import type { ReadDiff } from '../../../contract/intent/diff.ts';
import { changeServiceMessages } from '../changeServiceMessages.ts';
import { type GuestChanges, guestChanges } from '../guest/guestChanges.ts';
import { type ChangeEnd, endWith } from '../judgeOutcome.ts';
import type { GuestState } from '../probe/guestState.ts';
import { applyResultMessages } from './applyResultMessages.ts';

/** Derives the result of a settings change from the guest's configuration. */

/** The settings of a change, grouped by whether they were applied. */
export interface SettingsEnd {
  readonly inForce: readonly string[];
  /** Saved, and effective after the next start. */
  readonly waiting: readonly string[];
  readonly missing: readonly string[];
}

/** What a call changes: settings, or the size of a disk. */
export type ChangedPart = 'settings' | 'sizes';

/**
 * Groups the settings of a change by their current state in the guest.
 *
 * @param part the part to compare; `null` for everything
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
 * Returns the result of a settings change.
 *
 * @param refusal Proxmox's error; `null` when it accepted the change
 */
export function changeEnd({ inForce, waiting, missing }: SettingsEnd, rejection: string | null): ChangeEnd {
  const error = rejection === null ? '' : ` ${changeServiceMessages.proxmoxError({ error: rejection })}`;
  const parts = [
    inForce.length === 0 ? '' : applyResultMessages.changed({ keys: inForce.join(', ') }),
    waiting.length === 0 ? '' : applyResultMessages.pendingRestart({ keys: waiting.join(', ') }),
  ];
  const reported = rejection === null ? 'well' : 'error';
  if (missing.length === 0) {
    const message = parts.filter((part) => part !== '').join(' ') + error;
    return waiting.length === 0 ? endWith('all', reported, message, null) : endWith('waiting', reported, message);
  }
  if (inForce.length + waiting.length === 0)
    return endWith(
      'none',
      reported,
      rejection === null
        ? applyResultMessages.changeNotVisible({ keys: missing.join(', ') })
        : applyResultMessages.updateFailed({ error: rejection }),
    );
  const message = [...parts, applyResultMessages.notChanged({ keys: missing.join(', ') })]
    .filter((part) => part !== '')
    .join(' ');
  return endWith('part', reported, message + error);
}
