import { isSameName } from './hostNames.ts';
import type { Matching } from './matching.ts';
import { fieldOf, memoryOf, type PresentObject, type PresentObjects, textOf } from './present.ts';
import { isRef, type WantedObject } from './wanted.ts';

/** Longest names that NetBox takes, characters. */
const maxLength = { cluster: 100, device: 64, vm: 64 } as const;
type NamedKind = keyof typeof maxLength;

/** What a guest without a name is called. */
export function namelessGuest(vmid: number): string {
  return `vm-${vmid}`;
}

/** The name that an object gets in NetBox, and why it is not the one in Proxmox. */
export interface GivenName {
  readonly name: string;
  readonly why: string | null;
}

/**
 * Gives names. NetBox wants them short, and unique where Proxmox lets guests share one: the second `web` becomes `web (2)`. A
 * name that stands is kept until the object is called otherwise in Proxmox or by the template, or the name that was taken has become free, and when
 * people changed it in NetBox, for good.
 */
export class Naming {
  readonly #taken = new Map<string, Set<string>>();
  readonly #matching: Matching;
  readonly #present: PresentObjects;

  constructor(present: PresentObjects, matching: Matching) {
    this.#present = present;
    this.#matching = matching;
  }

  nameFor(wanted: WantedObject & { readonly kind: NamedKind }, present: PresentObject | null): GivenName {
    const proxmoxName = wanted.memory?.label ?? wanted.memory?.name ?? '';
    if (present !== null) {
      const standing = textOf(present, 'name');
      const noted = memoryOf(present);
      // The template that made the name is not known now.
      if (noted?.label !== undefined && wanted.memory?.label === undefined)
        return { name: standing, why: null };
      // What was found by its name is called so.
      const last = noted?.label ?? noted?.name ?? wanted.memory?.name ?? '';
      const isCalledTheSame = proxmoxName === '' || last === proxmoxName;
      const limit = maxLength[wanted.kind];
      const whole = numbered(wanted.label, 1, limit);
      const isNumbered = standing.toLowerCase() !== whole.toLowerCase();
      const isFree = isNumbered && !this.#namesBeside(wanted, present).has(whole.toLowerCase());
      const isRespelled = standing !== last && isSameName(standing, last);
      if (isRespelled || !isMadeFrom(standing, last, limit) || (isCalledTheSame && !isFree))
        return { name: standing, why: null };
    }
    return this.#freeName(wanted, wanted.label, present);
  }

  #freeName(
    wanted: WantedObject & { readonly kind: NamedKind },
    asked: string,
    present: PresentObject | null,
  ): GivenName {
    const taken = this.#namesBeside(wanted, present);
    const limit = maxLength[wanted.kind];
    for (let number = 1; ; number += 1) {
      const name = numbered(asked, number, limit);
      if (taken.has(name.toLowerCase())) continue;
      taken.add(name.toLowerCase());
      const why =
        number > 1
          ? `is called "${name}" in NetBox, where "${numbered(asked, 1, limit)}" is taken`
          : name === asked
            ? null
            : `is called "${name}" in NetBox, which takes ${limit} characters`;
      return { name, why };
    }
  }

  /** Names that an object may not have: those of machines in its cluster, of devices in its site, of all clusters. */
  #namesBeside(wanted: WantedObject, present: PresentObject | null): Set<string> {
    const field = ({ vm: 'cluster', device: 'site' } as Readonly<Record<string, string>>)[wanted.kind];
    const place = field === undefined ? undefined : wanted.fields[field]?.value;
    const id = isRef(place) ? this.#matching.idOf(place.ref) : (place ?? null);
    const key = id ?? (isRef(place) ? place.ref : '');
    const known = this.#taken.get(`${wanted.kind} ${key}`);
    if (known !== undefined) return known;
    const names = new Set(
      this.#present
        .all(wanted.kind)
        .filter((object) => object !== present && (field === undefined || fieldOf(object, field) === id))
        .map((object) => textOf(object, 'name').toLowerCase()),
    );
    this.#taken.set(`${wanted.kind} ${key}`, names);
    return names;
  }
}

/** Cut so that the number still fits behind it. */
function numbered(name: string, number: number, limit: number): string {
  const suffix = number === 1 ? '' : ` (${number})`;
  return `${[...name]
    .slice(0, limit - suffix.length)
    .join('')
    .trim()}${suffix}`;
}

/** Whether a machine in NetBox is called as a guest of this name would be there, which may be "web (2)" for `web`. */
export function isNameOfGuest(standing: string, proxmoxName: string): boolean {
  return isMadeFrom(standing, proxmoxName, maxLength.vm);
}

/** Whether a name in NetBox is what we make of a name in Proxmox. */
function isMadeFrom(standing: string, proxmoxName: string, limit: number): boolean {
  const number = Number(/ \((\d{1,4})\)$/.exec(standing)?.[1] ?? 1);
  return (
    standing.toLowerCase() === numbered(proxmoxName, 1, limit).toLowerCase() ||
    standing.toLowerCase() === numbered(proxmoxName, number, limit).toLowerCase()
  );
}
