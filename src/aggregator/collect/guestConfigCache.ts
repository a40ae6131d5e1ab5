import type { Clock } from '../../base/clock.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import type { FleetRecords } from '../../contract/model/fleet.ts';
import type { Guest } from '../../contract/model/guest.ts';
import { nodesAtRisk } from '../../contract/model/storageRisk.ts';
import { HttpFailure } from '../../http/httpFailure.ts';
import { type ConfiguredTies, configuredTies } from '../../pve/guestTies.ts';
import type { KnownTies } from '../model/tieRecords.ts';
import type { GuestPace } from './guestPace.ts';
import type { PlacedGuest } from './guestQueue.ts';
import { GuestReader, type ReadingTurns } from './guestReader.ts';
import { ReplicationPoller } from './replicationPoller.ts';
import { withLimit } from './withLimit.ts';

export interface GuestConfigCacheOptions {
  /** `data` of a GET; its failure says nothing about the endpoint. */
  readonly get: (path: string) => Promise<unknown>;
  readonly clock: Clock;
  readonly random: () => number;
  /** Something else is known now. */
  readonly changed: () => void;
  /** Shared with whoever else reads guests of the cluster. */
  readonly turns?: ReadingTurns;
}

/** A configuration is read anew after about this long, milliseconds. */
const rereadMs = 30 * 60_000;

/**
 * Caches the local resources of guests, read from their configurations and replication jobs. It covers HA guests, and other
 * guests while a storage alarm may affect them.
 */
export class GuestConfigCache implements Disposable {
  readonly #configs: GuestReader<ConfiguredTies>;
  readonly #replicas: ReplicationPoller;
  readonly #clock: Clock;
  #picture: { readonly guests: readonly Guest[]; readonly online: ReadonlySet<string> } = {
    guests: [],
    online: new Set(),
  };

  constructor(options: GuestConfigCacheOptions) {
    const { get, clock } = options;
    this.#clock = clock;
    this.#configs = new GuestReader({
      ...options,
      rereadMs,
      read: async (path, { kind }) => {
        const ties = configuredTies(kind, await get(`${path}/config`));
        if (ties === null)
          throw new HttpFailure('unexpectedShape', '', 'the configuration could not be understood');
        return ties;
      },
    });
    this.#replicas = new ReplicationPoller({
      get,
      clock,
      changed: () => this.#configs.tellSoon(),
      nodesOf: (vmids) => this.#nodesOf(vmids),
    });
  }

  /** Shared by the clusters of a fleet. */
  set pace(pace: GuestPace) {
    this.#configs.pace = pace;
  }

  get known(): KnownTies {
    return {
      readings: this.#configs.readings,
      replicas: this.#replicas.replicas,
      failed: this.#replicas.failed,
    };
  }

  /** While on, everything that is due is read. */
  setOn(on: boolean): void {
    this.#replicas.setOn(on);
    this.#configs.setOn(on);
  }

  /** Takes a new picture of the cluster. */
  note({ clusters, nodes, guests, storages }: FleetRecords): void {
    const online = new Set(nodes.filter((node) => node.online === true).map(({ name }) => name));
    // While the cluster itself cannot be read, neither can this.
    const isReadable = clusters[0]?.freshness.error === null && online.size > 0;
    this.#picture = { guests, online };
    this.#replicas.setReadable(isReadable);
    const atRisk = new Set(storages.flatMap(nodesAtRisk));
    this.#configs.note(
      guests.filter((guest) => isOfInterest(guest, atRisk)),
      { online, isReadable },
    );
  }

  /** A task that may have changed the configuration has ended. */
  noteChanged(vmids: Iterable<number>): void {
    this.#configs.noteChanged(vmids);
  }

  /**
   * Reads what is not known, or too old, of these guests. Resolves when all were tried, at the latest after the limit; what
   * is late by then is taken when it comes.
   */
  async ensure(vmids: Iterable<number>, limitMs: number): Promise<void> {
    await withLimit(
      Promise.all([this.#configs.ensure(vmids, limitMs), this.#replicas.ensure()]),
      this.#clock,
      limitMs,
    );
  }

  dispose(): void {
    this.#configs.dispose();
    this.#replicas.dispose();
  }

  #nodesOf(vmids: ReadonlySet<number>): Map<number, string> {
    const { guests, online } = this.#picture;
    return new Map(
      guests.flatMap(({ vmid, node }) =>
        vmids.has(vmid) && node !== null && online.has(node) ? [[vmid, node]] : [],
      ),
    );
  }
}

/** @param atRisk nodes with a storage in trouble */
function isOfInterest(guest: Guest, atRisk: ReadonlySet<string>): guest is Guest & PlacedGuest {
  if (guest.kind === 'unknown' || guest.node === null) return false;
  return (
    guest.haManaged === 'managed' ||
    guest.status === 'io-error' ||
    (guest.status === 'running' && atRisk.has(guest.node))
  );
}
