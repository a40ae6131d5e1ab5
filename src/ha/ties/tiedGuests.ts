import { formatBytes } from '../../base/format.ts';
import type { Guest } from '../../contract/model/guest.ts';
import type { NodeStorage } from '../../contract/model/guestTies.ts';
import type { ClusterPicture } from '../prediction/clusterPicture.ts';
import { guestsBySid } from '../prediction/guestIds.ts';
import { moveReasons } from './moveReasons.ts';
import { startReasons } from './startReasons.ts';
import { judged, type Reasons, type TieJudgement } from './tieJudgement.ts';

/**
 * What ties guests to nodes beside HA rules. The HA manager places without regard to any of it and learns from the failed
 * start or move.
 */
export class TiedGuests {
  readonly #guests: ReadonlyMap<string, Guest>;
  readonly #storages: ReadonlyMap<string, ReadonlyMap<string, NodeStorage> | null>;
  readonly #memoryBytes: ReadonlyMap<string, number | null>;

  constructor({ guests, nodes }: Pick<ClusterPicture, 'guests' | 'nodes'>) {
    this.#guests = guestsBySid(guests);
    this.#storages = new Map(
      nodes.map(({ name, storages }) => [
        name,
        storages === null ? null : new Map(storages.map((storage) => [storage.name, storage])),
      ]),
    );
    this.#memoryBytes = new Map(nodes.map(({ name, maxMemoryBytes }) => [name, maxMemoryBytes]));
  }

  /** The guest of an HA resource, by its id. */
  readonly guestOf = (sid: string): Guest | undefined => this.#guests.get(sid);

  /** Whether the configuration of a guest was read. */
  isRead(sid: string): boolean {
    return (this.#guests.get(sid)?.ties ?? null) !== null;
  }

  /** Whether a guest could be started on a node after the one it is on is gone. */
  start(sid: string, node: string): TieJudgement {
    return judged(this.#ask(sid, node, startReasons));
  }

  /** Whether HA could move a running guest to a node: a machine while it runs, a container by stopping it. */
  move(sid: string, node: string): TieJudgement {
    return judged(this.#ask(sid, node, moveReasons));
  }

  #ask(sid: string, node: string, ask: typeof startReasons): Reasons {
    const guest = this.#guests.get(sid);
    const ties = guest?.ties ?? null;
    if (guest === undefined || ties === null)
      return { against: [], unknown: ['its disks and devices were not read'], notes: [] };
    if (guest.node === node) return { against: [], unknown: [], notes: [] };
    const reasons = ask({
      kind: guest.kind,
      isTemplate: guest.template,
      from: guest.node,
      to: node,
      ties,
      storages: this.#storages.get(node) ?? null,
    });
    return { ...reasons, unknown: [...this.#tooLarge(guest, node), ...reasons.unknown] };
  }

  /** A machine asks for all its memory at its start; swap, which is not reported, may make up for what a node has not. */
  #tooLarge({ kind, maxMemoryBytes }: Guest, node: string): string[] {
    const available = this.#memoryBytes.get(node) ?? null;
    return kind === 'lxc' || maxMemoryBytes === null || available === null || maxMemoryBytes <= available
      ? []
      : [
          `its ${formatBytes(maxMemoryBytes)} of memory are more than ${node} has (${formatBytes(available)})`,
        ];
  }
}
