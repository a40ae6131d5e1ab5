import { isDiskKey, isNicKey, isVolumeKey } from '../../../../base/deviceKeys.ts';
import { parsePropertyString } from '../../../../base/propertyString.ts';
import type { ParsedDiff } from '../../../../contract/intent/diff.ts';
import { optionOfField } from '../../../../contract/intent/options/guestOptions.ts';
import { blocked, type CheckResult } from '../findings/checkResult.ts';
import { optionFormats } from '../settings/deviceOptions.ts';
import { isRemovableOption } from '../settings/deviceResets.ts';
import { desiredDisks, desiredNics } from '../settings/guestParams.ts';
import { listedValue } from '../settings/optionChanges.ts';
import { optionFindingMessages as messages } from './optionFindingMessages.ts';

type Entry = Pick<ParsedDiff, 'kind' | 'payload'>;

/** Refuses each name under `reset` that cannot be reset. */
export function resetFindings(entry: Entry): CheckResult[] {
  return (entry.payload.reset ?? []).flatMap((name, index) => {
    const describe = problemOf(entry, name);
    return describe === null ? [] : blocked('reset_invalid', describe({ name }), `reset.${index}`);
  });
}

function problemOf(entry: Entry, name: string): typeof messages.resetUnknown | null {
  const { kind, payload } = entry;
  const option = optionOfField(kind, name);
  if (option?.reset === 'never') return messages.resetImpossible;
  if (option !== undefined) return listedValue(entry, option) === undefined ? null : messages.resetAndSet;
  if (isVolumeKey(name)) return messages.resetDisk;
  const [key = '', part, ...rest] = name.split('.');
  if (rest.length > 0 || !(isNicKey(key) || isDiskKey(kind, key))) return messages.resetUnknown;
  const device = [...desiredDisks(kind, payload), ...desiredNics(payload)].find(
    (listed) => listed.key === key,
  );
  if (part === undefined) return device === undefined ? null : messages.resetAndSet;
  if (!Object.hasOwn(optionFormats(kind, key), part)) return messages.resetUnknown;
  if (!isRemovableOption(key, part)) return messages.resetImpossible;
  return parsePropertyString(device?.options ?? '').pairs.has(part) ? messages.resetAndSet : null;
}
