import type { Message } from '../base/messageCatalog.ts';
import { isSameName } from './hostNames.ts';
import type { Matching } from './matching.ts';
import { netboxFindingMessages } from './netboxFindingMessages.ts';
import { fieldOf, memoryOf, type ActualObject, type ActualObjects, textOf } from './present.ts';
import { isRef, type DesiredObject } from './wanted.ts';

/** Maximum name lengths in NetBox, in characters. */
const maxLength = { cluster: 100, device: 64, vm: 64 } as const;
type NamedKind = keyof typeof maxLength;

/** Returns the name for a guest that has none. */
export function namelessGuest(vmid: number): string {
  return `vm-${vmid}`;
}

/** An object's name in NetBox, and the reason if it differs from the Proxmox name. */
export interface GivenName {
  readonly name: string;
  readonly why: Message | null;
}

/**
 * Chooses NetBox names, which have a length limit and must be unique: the second `web` becomes `web (2)`. An existing
 * name changes only when the Proxmox name or the template changes, or when the plain name becomes available. A name
 * that a user changed in NetBox is always kept.
 */
export class Naming {
  readonly #taken = new Map<string, Set<string>>();
  readonly #matching: Matching;
  readonly #actual: ActualObjects;

  constructor(actual: ActualObjects, matching: Matching) {
    this.#actual = actual;
    this.#matching = matching;
  }

  nameFor(desired: DesiredObject & { readonly kind: NamedKind }, actual: ActualObject | null): GivenName {
    const proxmoxName = desired.memory?.label ?? desired.memory?.name ?? '';
    if (actual !== null) {
      const currentName = textOf(actual, 'name');
      const noted = memoryOf(actual);
      // The template that produced the name is not available in this run.
      if (noted?.label !== undefined && desired.memory?.label === undefined)
        return { name: currentName, why: null };
      // An object without source info was matched by its name.
      const last = noted?.label ?? noted?.name ?? desired.memory?.name ?? '';
      const isCalledTheSame = proxmoxName === '' || last === proxmoxName;
      const limit = maxLength[desired.kind];
      const whole = numbered(desired.label, 1, limit);
      const isNumbered = currentName.toLowerCase() !== whole.toLowerCase();
      const isFree = isNumbered && !this.#namesBeside(desired, actual).has(whole.toLowerCase());
      const isRespelled = currentName !== last && isSameName(currentName, last);
      if (isRespelled || !isMadeFrom(currentName, last, limit) || (isCalledTheSame && !isFree))
        return { name: currentName, why: null };
    }
    return this.#freeName(desired, desired.label, actual);
  }

  #freeName(
    desired: DesiredObject & { readonly kind: NamedKind },
    requestedName: string,
    actual: ActualObject | null,
  ): GivenName {
    const taken = this.#namesBeside(desired, actual);
    const limit = maxLength[desired.kind];
    for (let number = 1; ; number += 1) {
      const name = numbered(requestedName, number, limit);
      if (taken.has(name.toLowerCase())) continue;
      taken.add(name.toLowerCase());
      const why =
        number > 1
          ? netboxFindingMessages.nameTaken.message({ name, takenName: numbered(requestedName, 1, limit) })
          : name === requestedName
            ? null
            : netboxFindingMessages.nameTruncated.message({ name, limit });
      return { name, why };
    }
  }

  /** Returns the names in use: VM names within the cluster, device names within the site, or all cluster names. */
  #namesBeside(desired: DesiredObject, actual: ActualObject | null): Set<string> {
    const field = ({ vm: 'cluster', device: 'site' } as Readonly<Record<string, string>>)[desired.kind];
    const place = field === undefined ? undefined : desired.fields[field]?.value;
    const id = isRef(place) ? this.#matching.idOf(place.ref) : (place ?? null);
    const key = id ?? (isRef(place) ? place.ref : '');
    const known = this.#taken.get(`${desired.kind} ${key}`);
    if (known !== undefined) return known;
    const names = new Set(
      this.#actual
        .all(desired.kind)
        .filter((object) => object !== actual && (field === undefined || fieldOf(object, field) === id))
        .map((object) => textOf(object, 'name').toLowerCase()),
    );
    this.#taken.set(`${desired.kind} ${key}`, names);
    return names;
  }
}

/** Appends a number greater than 1 to a name, and truncates the name so that the result fits the limit. */
function numbered(name: string, number, limit: number): string {
  const suffix = number === 1 ? '' : ` (${number})`;
  return `${[...name]
    .slice(0, limit - suffix.length)
    .join('')
    .trim()}${suffix}`;
}

/** Whether a NetBox VM name corresponds to a guest's name, as `web (2)` does to `web`. */
export function isNameOfGuest(currentName: string, proxmoxName: string): boolean {
  return isMadeFrom(currentName, proxmoxName, maxLength.vm);
}

/** Whether a NetBox name is the Proxmox name, possibly truncated or numbered. */
function isMadeFrom(currentName: string, proxmoxName: string, limit: number): boolean {
  const number = Number(/ \((\d{1,4})\)$/.exec(currentName)?.[1] ?? 1);
  return (
    currentName.toLowerCase() === numbered(proxmoxName, 1, limit).toLowerCase() ||
    currentName.toLowerCase() === numbered(proxmoxName, number, limit).toLowerCase()
  );
}
