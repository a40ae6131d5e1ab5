import { type ActualObject, type ActualObjects, assigneeOf, fieldOf, macsOf, textOf } from '../actual.ts';
import { hostOf } from '../desired/addressObjects.ts';
import type { DesiredObject, DesiredObjects } from '../desired/desired.ts';
import { MultiMap } from '../multiMap.ts';
import { netboxFindingMessages } from '../netboxFindingMessages.ts';
import { addressesByInterface } from '../reconcile/obsoleteParts.ts';
import { keyToName, type Match, missing } from './match.ts';
import type { MatchResults } from './matchResults.ts';

/** Matches the disks and network interfaces ("parts") of guests and nodes with existing NetBox objects. */

/**
 * Matches disks and interfaces by name. Among manually entered ones with other names, an interface is matched by its
 * MAC or IP address and a disk by its size. If both sides have exactly one, they match unless their MAC addresses
 * differ.
 */
export class PartMatching {
  readonly #desired: DesiredObjects;
  readonly #matching: MatchResults;
  /** By kind and ID of the device or VM. */
  readonly #parts = new MultiMap<string, ActualObject>();
  /** By kind and key of the device or VM. */
  readonly #desiredParts = new MultiMap<string, DesiredObject>();
  readonly #addresses: MultiMap<unknown, ActualObject>;

  constructor(desired: DesiredObjects, actual: ActualObjects, matching: MatchResults) {
    this.#desired = desired;
    this.#matching = matching;
    this.#addresses = addressesByInterface(actual);
    for (const kind of ['vmInterface', 'disk', 'deviceInterface'] as const) {
      for (const part of actual.all(kind)) this.#parts.add(`${kind}:${assigneeOf(part)?.id}`, part);
      for (const part of desired.listByKind(kind)) this.#desiredParts.add(`${kind}:${part.parent}`, part);
    }
  }

  search(desired: DesiredObject): Match {
    const { kind, parent } = desired;
    const ownerId = this.#matching.idOf(parent ?? '');
    if (ownerId === null) return missing;
    const all = this.#parts.get(`${kind}:${ownerId}`).filter((part) => !this.#matching.isClaimed(part));
    const name = nameOf(desired);
    const nameMatch =
      all.find((part) => textOf(part, 'name') === name) ??
      all.find((part) => this.#matching.ownership(part).part === name);
    if (nameMatch !== undefined) return this.#matching.matchExistingPart(desired, nameMatch);
    if (kind === 'deviceInterface') return missing;
    const siblings = this.#desiredParts.get(`${kind}:${parent}`);
    const names: unknown[] = siblings.map(nameOf);
    const manualParts = all.filter((part) => {
      const ownership = this.#matching.ownership(part);
      return (
        ownership.origin !== 'created' &&
        !names.includes(textOf(part, 'name')) &&
        !names.includes(ownership.part)
      );
    });
    const isOnlyCandidate = manualParts.length === 1 && siblings.length === 1;
    const part =
      kind === 'disk'
        ? this.#findDisk(desired, manualParts, isOnlyCandidate)
        : this.#findInterface(desired, manualParts, isOnlyCandidate);
    if (part !== undefined) return this.#matching.matchExistingPart(desired, part);
    return kind === 'disk' ? this.#matchNewDisk(desired, manualParts, siblings, ownerId) : missing;
  }

  #findDisk({ fields }: DesiredObject, disks: readonly ActualObject[], isOnlyCandidate: boolean) {
    return disks.find((disk) => isOnlyCandidate || hasSize(disk, fields.size?.value));
  }

  #findInterface({ key, identity }: DesiredObject, nics: readonly ActualObject[], isOnlyCandidate: boolean) {
    const hasAddress = (nic: ActualObject): boolean =>
      this.#addresses
        .get(nic.id)
        .some((address) => this.#desired.has(`ipAddress:${hostOf(textOf(address, 'address'))}@${key}`));
    return (
      nics.find((nic) => macsOf(nic).some((mac) => identity?.macs.includes(mac))) ??
      nics.find((nic) => (isOnlyCandidate && macsOf(nic).length === 0) || hasAddress(nic))
    );
  }

  /** Skips a new disk that may duplicate a manually entered one, because NetBox would count its size twice. */
  #matchNewDisk(
    desired: DesiredObject,
    manualParts: readonly ActualObject[],
    siblings: readonly DesiredObject[],
    ownerId: number,
  ): Match {
    const unmatched = manualParts.filter(
      (disk) => !siblings.some(({ fields }) => hasSize(disk, fields.size?.value)),
    );
    const hasSyncedDisks = this.#parts
      .get(`disk:${ownerId}`)
      .some((disk) => this.#matching.ownership(disk).origin === 'created');
    if (unmatched.length === 0 || hasSyncedDisks || this.#matching.options.shouldAdopt(desired.key, false))
      return missing;
    return {
      state: 'skipped',
      reason: netboxFindingMessages.diskMayExist.message({
        disks: unmatched.map((disk) => textOf(disk, 'name')).join(', '),
        disk: nameOf(desired),
        name: keyToName(desired.key),
      }),
    };
  }
}

function nameOf({ fields }: DesiredObject): string {
  return String(fields.name?.value);
}

/** Whether a disk has this size. Users may enter 32 GiB as either 32,768 MB or 32,000 MB. */
function hasSize(disk: ActualObject, megabytes: unknown): boolean {
  const size = Number(fieldOf(disk, 'size'));
  return size === megabytes || (size * 1024) / 1000 === megabytes;
}
