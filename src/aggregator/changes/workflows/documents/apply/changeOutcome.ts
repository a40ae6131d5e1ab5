import { isNicKey } from '../../../../../base/deviceKeys.ts';
import type { ParsedDiff } from '../../../../../contract/intent/diff.ts';
import { type GuestChanges, guestChanges } from '../../../checks/settings/guestChanges.ts';
import { formatFields } from '../../../checks/settings/optionChanges.ts';
import { type ChangeResult, changeResult } from '../../../execution/changeResult.ts';
import { changeServiceMessages } from '../../../facts/changeServiceMessages.ts';
import type { GuestState } from '../../../facts/cluster/guestState.ts';
import { applyResultMessages } from './applyResultMessages.ts';

/** Derives the result of a settings change from the guest's configuration. */

/** The settings of a change, grouped by whether they were applied. */
export interface SettingsState {
  readonly applied: readonly string[];
  /** Saved, and effective after the next start. */
  readonly pending: readonly string[];
  readonly missing: readonly string[];
}

/** The part of a guest that a call changes: its settings, or the size of a disk. */
export type ChangedPart = 'settings' | 'sizes';

/**
 * Groups the settings of a change by their current state in the guest.
 *
 * @param part the part to compare; `null` for everything
 */
export function classifySettings(
  diff: ParsedDiff,
  keys: readonly string[],
  state: GuestState,
  part: ChangedPart | null,
): SettingsState {
  const differingKeys = (values: GuestState['live']): ReadonlySet<string> =>
    keysOf(guestChanges(diff, values), part);
  const differsFromLive = differingKeys(state.live);
  const differsFromPending = differingKeys(state.next);
  return {
    applied: keys.filter((key) => !differsFromLive.has(key) && !differsFromPending.has(key)),
    pending: keys.filter((key) => differsFromLive.has(key) && !differsFromPending.has(key)),
    missing: keys.filter((key) => differsFromPending.has(key)),
  };
}

function keysOf({ params, cleared, resized }: GuestChanges, part: ChangedPart | null): ReadonlySet<string> {
  return new Set([
    ...(part === 'sizes' ? [] : [...Object.keys(params), ...cleared]),
    ...(part === 'settings' ? [] : resized.keys()),
  ]);
}

/**
 * Returns the result of a settings change.
 *
 * @param rejection Proxmox's error; `null` when it accepted the change
 */
export function settingsResult(
  diff: ParsedDiff,
  { applied, pending, missing }: SettingsState,
  rejection: string | null,
): ChangeResult {
  const error = rejection === null ? '' : ` ${changeServiceMessages.proxmoxError({ error: rejection })}`;
  const describePending =
    rejection === null ? applyResultMessages.pendingRestart : applyResultMessages.pendingAfterError;
  const parts = [
    applied.length === 0 ? '' : applyResultMessages.changed({ keys: formatFields(diff, applied) }),
    pending.length === 0 ? '' : describePending({ keys: formatFields(diff, pending) }),
    rejection !== null && pending.some(isNicKey) ? applyResultMessages.mayBeDisconnected() : '',
  ];
  const reported = rejection === null ? 'success' : 'error';
  if (missing.length === 0) {
    const message = parts.filter((part) => part !== '').join(' ') + error;
    return pending.length === 0
      ? changeResult('all', reported, message, null)
      : changeResult('pending', reported, message);
  }
  if (applied.length + pending.length === 0)
    return changeResult(
      'none',
      reported,
      rejection === null
        ? applyResultMessages.changeNotVisible({ keys: formatFields(diff, missing) })
        : applyResultMessages.updateFailed({ error: rejection }),
    );
  const message = [...parts, applyResultMessages.notChanged({ keys: formatFields(diff, missing) })]
    .filter((part) => part !== '')
    .join(' ');
  return changeResult('partial', reported, message + error);
}
