import type { ProfileDisk } from '../../contract/model/guests/guestProfile.ts';
import type { BackupCopy } from '../../contract/model/storage/backupCopy.ts';
import type { LossTarget } from '../../contract/model/storage/dataLoss.ts';
import { isPool, nodeOfPart, type Places, part } from './parts.ts';
import type { CopyLocation, StorageMap } from './storageMap.ts';

/** What happens to something, from worst to best. */
export type Fate = 'lost' | 'unknown' | 'survives';

/** Finds everything that is lost together with a storage, a node, a backup server or a cluster. */
export class LostHardware {
  readonly map: StorageMap;
  /** Whether every node is lost. */
  readonly isWholeCluster: boolean;
  /** The parts that the target itself consists of. */
  readonly #destroyed = new Map<string, Fate>();
  readonly #fates = new Map<string, Fate>();

  constructor({ storage, node, server }: LossTarget, map: StorageMap) {
    this.map = map;
    if (server !== undefined) this.#destroyServer(server);
    else if (storage !== undefined)
      for (const id of map.partsOfStorage(storage, node ?? null)) this.#destroy(id, 'lost');
    else for (const name of node === undefined ? map.nodes : [node]) this.#destroy(part.node(name), 'lost');
    this.isWholeCluster =
      (storage ?? node ?? server) === undefined ||
      (map.nodes.length > 0 && map.nodes.every((name) => this.#destroyed.get(part.node(name)) === 'lost'));
    this.#propagate();
  }

  /** Whether no node keeps `/etc/pve`, which holds the configurations and the encryption keys. */
  get isConfigurationLost(): boolean {
    return this.isWholeCluster || this.fateOf(this.map.nodes.map(part.root)) === 'lost';
  }

  /** Something is lost if all of its possible places are lost, and survives if they all do. */
  fateOf(places: Places): Fate {
    const [first = 'survives', ...others] = places.map((id) => this.#fates.get(id) ?? this.#directFate(id));
    return others.every((fate) => fate === first) ? first : 'unknown';
  }

  fateOfStorage(storage: string, node: string | null): Fate {
    return this.fateOf(this.map.partsOfStorage(storage, node));
  }

  fateOfDisk(disk: ProfileDisk, node: string | null): Fate {
    return this.fateOf(this.map.placesOfDisk(disk, node));
  }

  fateOfCopy(copy: CopyLocation): Fate {
    if (this.#destroyed.get(part.storage(copy.storage ?? '', null)) === 'lost') return 'lost';
    return this.fateOf(this.map.placesOfCopy(copy));
  }

  /** Whether the server of a copy loses its own system, so that any surviving data needs a new server. */
  isServerLost(copy: BackupCopy): boolean {
    const host = this.map.hostOf(copy);
    if (host === undefined) return false;
    const { nodes, guests, isCertain } = host.identity;
    if (this.#destroyed.get(part.host(host.name)) === 'lost') return true;
    const losesDisk = guests.some(({ profile, node }) =>
      profile?.disks.some((disk) => disk.isBackedUp && this.fateOfDisk(disk, node) === 'lost'),
    );
    return isCertain && (this.isWholeCluster || losesDisk || this.fateOf(nodes.map(part.root)) === 'lost');
  }

  /** Repeats until nothing gets worse, because uncertain places can form a cycle. */
  #propagate(): void {
    for (let hasChanged = true; hasChanged; ) {
      hasChanged = false;
      for (const [id, places] of this.map.storedOn) {
        const fate = worstFate([this.#directFate(id), this.fateOf(places.filter((other) => other !== id))]);
        hasChanged ||= fate !== this.#fates.get(id);
        this.#fates.set(id, fate);
      }
    }
  }

  /** Returns whether a part, or the machine that contains it, is destroyed. */
  #directFate(id: string): Fate {
    if (this.isWholeCluster && id.startsWith(part.distributed(''))) return 'lost';
    const node = nodeOfPart(id);
    const host = this.map.servedBy.get(id);
    const containers = [
      id,
      ...(node === null ? [] : [part.node(node)]),
      ...(host ? [part.host(host.name)] : []),
    ];
    return worstFate(containers.flatMap((container) => this.#destroyed.get(container) ?? []));
  }

  /** A storage is lost because the hardware below it fails, so this descends to that hardware. */
  #destroy(id: string, fate: Fate): void {
    const known = this.#destroyed.get(id);
    if (id === part.elsewhere || known === 'lost' || known === fate) return;
    this.#destroyed.set(id, fate);
    const places = new Set(this.map.storedOn.get(id));
    for (const place of places) this.#destroy(place, isPool(id) || places.size === 1 ? fate : 'unknown');
    // The pools inside another machine are not visible, so all of its storages count as one.
    const host = this.map.servedBy.get(id);
    if (host !== undefined && !host.identity.isCertain) this.#destroy(part.host(host.name), fate);
  }

  #destroyServer(server: string): void {
    this.#destroy(part.host(server), 'lost');
    const identity = this.map.hosts.find((host) => host.server?.name === server)?.identity;
    const isOneNode = identity?.isCertain === true && identity.nodes.length === 1;
    for (const node of identity?.nodes ?? []) this.#destroy(part.node(node), isOneNode ? 'lost' : 'unknown');
  }
}

/** Returns the worst of these fates. */
export function worstFate(found: readonly Fate[]): Fate {
  if (found.includes('lost')) return 'lost';
  return found.includes('unknown') ? 'unknown' : 'survives';
}
