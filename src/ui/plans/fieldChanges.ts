/** Names the changes of a plan as a document does. The API reports them by Proxmox's keys. */

import type { IntentDiff } from '../../contract/intent/diff.ts';
import type { GuestOption } from '../../contract/intent/options/guestOptions.ts';
import { optionsOfKey, optionText } from '../../contract/intent/options/guestOptions.ts';
import type { PlanChange, PlanVerdict } from '../../contract/intent/plan.ts';

/** Returns all changes of an entry. The heading of a new guest already has its VMID and its final node. */
export function fieldChanges({ op, kind, changes }: PlanVerdict, entry?: IntentDiff): PlanChange[] {
  const name = entry?.payload?.template;
  return changes
    .filter(({ key }) => op !== 'create' || !['vmid', 'newid', 'target', 'node'].includes(key))
    .flatMap((change) =>
      change.key === 'template' && typeof name === 'string'
        ? { ...change, after: `${name} (${change.after})` }
        : toFieldChanges(kind, change),
    );
}

/** Returns the fields that the change of one key affects. Devices keep their keys, which documents use too. */
export function toFieldChanges(kind: PlanVerdict['kind'], change: PlanChange): PlanChange[] {
  const { key, before, after } = change;
  if (kind === 'unknown') return [change];
  if (key === 'full') return [{ key: 'full_clone', before, after: String(after === '1') }];
  if (key === 'status' && after === 'running')
    return [{ key: 'start', before: before && 'false', after: 'true' }];
  if (key === 'template') return [{ ...change, key: 'template_vmid' }];
  if (key === 'ssh-public-keys') return [{ ...change, key: 'cloud_init.ssh_keys' }];
  const options = optionsOfKey(kind, key);
  const whole = [{ ...change, key: options[0]?.field ?? key }];
  // A pending value comes with an explanation that cannot be parsed.
  if (before?.includes(' (')) return whole;
  const changed = options
    .map((option) => ({
      key: option.field,
      before: fieldText(option, before),
      after: fieldText(option, after),
    }))
    .filter((field) => field.before !== field.after);
  return changed.length === 0 ? whole : changed;
}

function fieldText(option: GuestOption, setting: string | null): string | null {
  const text = optionText(option, { [option.key]: setting ?? '' });
  if (text === '') return null;
  const value = option.codec.decode(text);
  return typeof value === 'boolean' ? String(value) : text;
}
