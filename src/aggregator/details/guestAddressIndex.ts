import { isIP } from 'node:net';
import type { Clock } from '../../base/clock.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import type { FleetRecords } from '../../contract/model/fleet.ts';
import type { Guest } from '../../contract/model/guest.ts';
import { HttpFailure } from '../../http/httpFailure.ts';
import { configuredParts, sizesByStorage } from '../../pve/guestParts.ts';
import type { ClusterPaths } from '../clusterPaths.ts';
import type { GuestPace } from '../collect/guestPace.ts';
import type { PlacedGuest } from '../collect/guestQueue.ts';
import { GuestReader } from '../collect/guestReader.ts';
import { readGuestInside } from './guestInside.ts';

/** What is looked up of guests. */
interface BookEntry {
  /** IP addresses without prefix length, and MAC addresses; lower case, in their usual form. */
  readonly addresses: readonly string[];
  /** Sizes of its disks by storage, bytes; `null` where the size of one could not be read. */
  readonly disks: ReadonlyMap<string, number | null>;
}

/** How long guests go on being read after somebody asked last, and how long is remembered what was read, milliseconds. */
const readingMs = 60_000;
const rememberedMs = 60 * 60_000;

/** Addresses change; milliseconds. */
const rereadMs = 30 * 60_000;

/** Indexes the addresses and disks of a cluster's guests. It reads guests only while searches keep arriving. */
export class GuestAddressIndex implements Disposable {
  readonly #clock: Clock;
  readonly #reader: GuestReader<BookEntry>;
  readonly #ended: () => void;
  /** Run state of each guest as it was last looked at. */
  readonly #statuses = new Map<number, string | null>();
  #seen: readonly Guest[] | null = null;
  #rest: Disposable | null = null;

  /** @param ended called once what was read is forgotten; the book is disposed of then. */
  constructor({ get }: ClusterPaths, clock: Clock, random: () => number, pace: GuestPace, ended: () => void) {
    this.#clock = clock;
    this.#ended = ended;
    this.#reader = new GuestReader({
      clock,
      random,
      rereadMs,
      changed: () => undefined,
      read: (path, guest) => this.#read(path, guest, get),
    });
    this.#reader.pace = pace;
  }

  /** What was read, by VMID. */
  get entries(): ReadonlyMap<number, { readonly value: BookEntry }> {
    return this.#reader.readings;
  }

  /** Somebody asks: reads on, beginning with guests that are new or were started or stopped since. */
  ask(records: FleetRecords): void {
    if (records.guests !== this.#seen) this.#take(records);
    this.#reader.setOn(true);
    this.#rest?.dispose();
    this.#rest = this.#clock.setTimeout(() => {
      this.#reader.setOn(false);
      this.#rest = this.#clock.setTimeout(() => this.#ended(), rememberedMs);
    }, readingMs);
  }

  /** Waits until every guest was tried, at the pace of the fleet, but not longer than the limit. */
  caughtUp(limitMs: number): Promise<void> {
    return this.#reader.caughtUp(limitMs);
  }

  dispose(): void {
    this.#rest?.dispose();
    this.#reader.dispose();
  }

  #take({ clusters, nodes, guests }: FleetRecords): void {
    this.#seen = guests;
    const placed = guests.filter(
      (guest): guest is Guest & PlacedGuest => guest.kind !== 'unknown' && guest.node !== null,
    );
    const moved: number[] = [];
    for (const { vmid, status } of placed) {
      if (this.#statuses.get(vmid) === status) continue;
      this.#statuses.set(vmid, status);
      if (this.entries.has(vmid)) moved.push(vmid);
    }
    this.#reader.note(placed, {
      online: new Set(nodes.flatMap(({ name, online }) => (online === true ? [name] : []))),
      isReadable: clusters[0]?.freshness.error === null,
    });
    this.#reader.noteChanged(moved);
  }

  async #read(path: string, { kind, vmid }: PlacedGuest, get: ClusterPaths['get']): Promise<BookEntry> {
    const status = this.#statuses.get(vmid) ?? null;
    const config = await get(`${path}/config?current=1`);
    const configured = configuredParts(kind, config);
    if (configured === null)
      throw new HttpFailure('unexpectedShape', '', 'the configuration could not be understood');
    const { nics } = await readGuestInside(kind, path, configured, status === 'running', get);
    return {
      disks: sizesByStorage(kind, config),
      addresses: nics.flatMap(({ mac, addresses }) => [
        ...(addresses ?? []).map((address) => usualForm(address.replace(/\/\d+$/, ''))),
        ...(mac === null ? [] : [mac.toLowerCase()]),
      ]),
    };
  }
}

/** IPv6 addresses can be written in many ways; a beginning of one, and any other address, stays as it is. */
export function usualForm(address: string): string {
  return isIP(address) === 6 ? new URL(`http://[${address}]`).hostname.slice(1, -1) : address.toLowerCase();
}
