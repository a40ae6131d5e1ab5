import { capitalize, plainText } from '../../base/text.ts';
import { optionsOfKey } from '../../contract/intent/options/guestOptions.ts';
import type { PlanChange } from '../../contract/intent/plan.ts';
import { settingText } from '../plans/changesText.ts';
import { editMessages as messages } from './editMessages.ts';

/** Describes the changes of the hardware form, one per line. Cloud-init settings get the labels of their fields. */
export function editLines(changes: readonly PlanChange[]): string[] {
  return changes.flatMap((change) => {
    const { key, before, after } = change;
    if (key === 'sshkeys') {
      const lines = [
        ...keysOnlyIn(after, before).map((name) => messages.keyAdded({ name })),
        ...keysOnlyIn(before, after).map((name) => messages.keyRemoved({ name })),
      ];
      if (lines.length > 0) return lines;
    }
    const { formSection, formLabel: label = key } = optionsOfKey('qemu', key)[0] ?? {};
    if (formSection === 'devices' && after === null)
      return settingText({ ...change, key: messages.deviceLabel({ label, key }) });
    if (formSection !== 'cloudInit') return capitalize(settingText(change));
    const device = key.replace('ipconfig', 'net');
    return settingText({
      ...change,
      key: device === key ? label : messages.deviceLabel({ label, key: device }),
    });
  });
}

/** Names each key by its comment or its end, because all keys of one type start alike. */
function keysOnlyIn(keys: string | null, others: string | null): string[] {
  const linesOf = (text: string | null): string[] =>
    (text ?? '').split('\n').flatMap((line) => line.trim() || []);
  return linesOf(keys)
    .filter((line) => !linesOf(others).includes(line))
    .map((line) => plainText(line.split(' ').slice(2).join(' ') || `…${line.slice(-12)}`, 60));
}
