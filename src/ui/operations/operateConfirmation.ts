import { plural } from '../../base/format.ts';
import { plainText } from '../../base/text.ts';
import type { Guest } from '../../contract/model/guest.ts';
import { verbWords } from '../../domain/text/verbWords.ts';
import type { Confirmation, ProtectionLevel } from '../changes/applyConfirmation.ts';
import { changeLabel } from '../changes/planWords.ts';
import type { GuestRowVerb } from './operateGate.ts';

const listed = 12;

/**
 * The question before a verb; `null` where nothing can be lost.
 *
 * @param stops what is lost, where that depends on what was chosen for it.
 * @param reported what else follows from it, in sentences.
 */
export function operateConfirmation(
  verb: GuestRowVerb,
  guests: readonly Guest[],
  cluster: string,
  level: ProtectionLevel,
  { stops = verbWords[verb].stops, reported = [] as readonly string[] } = {},
): Confirmation | null {
  const { title } = verbWords[verb];
  if (stops === null) return null;
  const [only] = guests;
  const whom = guests.length === 1 && only !== undefined ? changeLabel(only) : plural(guests.length, 'guest');
  const lines = [stops, ...sideEffects(verb, guests), ...reported];
  if (guests.length > 1) {
    lines.push('', ...guests.slice(0, listed).map((guest) => changeLabel(guest)));
    if (guests.length > listed) lines.push(`and ${guests.length - listed} more`);
  }
  const name = plainText(cluster, 60);
  return level === 'protected'
    ? {
        kind: 'typed',
        title: `${title} ${whom}`,
        prompt: `${lines.filter((line) => line !== '').join(' ')} ${name} is protected. Type ${name} to go on.`,
        expected: cluster,
        mistake: 'That is not the name of this cluster.',
      }
    : { kind: 'modal', title: `${title} ${whom} on ${name}?`, detail: lines.join('\n'), button: title };
}

/** What Proxmox and HA do beyond the obvious. */
function sideEffects(verb: GuestRowVerb, guests: readonly Guest[]): string[] {
  if (verb === 'reboot' && guests.some(({ kind }) => kind === 'lxc'))
    return ['Proxmox kills a container that has not shut down after 60s.'];
  if (verb !== 'shutdown' && verb !== 'stop') return [];
  const managed = guests.filter(({ haManaged }) => haManaged === 'managed').length;
  if (managed === 0) return [];
  return [
    guests.length === 1
      ? 'HA keeps it off: its request state becomes stopped.'
      : `HA keeps ${managed} of them off: their request state becomes stopped.`,
    ...(verb === 'shutdown' ? ['HA powers off a guest that has not shut down after 3 minutes.'] : []),
  ];
}
