import { formatBytes } from '../../base/format.ts';
import type { Guest } from '../../contract/model/guest.ts';
import type { NodeStorage } from '../../contract/model/guestLocalResources.ts';
import type { ClusterSnapshot } from '../prediction/clusterSnapshot.ts';
import { guestsBySid } from '../prediction/guestIds.ts';
import { checkMigration } from './checkMigration.ts';
import { checkStart } from './checkStart.ts';
import { localResourceMessages } from './localResourceMessages.ts';
import { type PlacementVerdict, type Reasons, toVerdict } from './placementVerdict.ts';

/**
 * Checks whether local disks and devices prevent guests from running on other nodes. The HA manager ignores them
 * during placement and finds out only when the start or migration fails.
 */
export class LocalResourceChecker {
  readonly #guests: ReadonlyMap<string, Guest>;
  readonly #storages: ReadonlyMap<string, ReadonlyMap<string, NodeStorage> | null>;
  readonly #memoryBytes: ReadonlyMap<string, number | null>;

  constructor({ guests, nodes }: Pick<ClusterSnapshot, 'guests' | 'nodes'>) {
    this.#guests = guestsBySid(guests);
    this.#storages = new Map(
      nodes.map(({ name, storages }) => [
        name,
        storages === null ? null : new Map(storages.map((storage) => [storage.name, storage])),
      ]),
    );
    this.#memoryBytes = new Map(nodes.map(({ name, maxMemoryBytes }) => [name, maxMemoryBytes]));
  }

  /** Returns the guest of an HA resource. */
  readonly guestOf = (sid: string): Guest | undefined => this.#guests.get(sid);

  /** Returns whether a guest's configuration has been loaded. */
  isConfigLoaded(sid: string): boolean {
    return (this.#guests.get(sid)?.ties ?? null) !== null;
  }

  /** Checks whether a guest could start on a node after its current node has failed. */
  start(sid: string, node: string): PlacementVerdict {
    return toVerdict(this.#check(sid, node, checkStart));
  }

  /** Checks whether HA could migrate a running guest to a node: a VM live, a container with a restart. */
  move(sid: string, node: string): PlacementVerdict {
    return toVerdict(this.#check(sid, node, checkMigration));
  }

  #check(sid: string, node: string, check: typeof checkStart): Reasons {
    const guest = this.#guests.get(sid);
    const localResources = guest?.ties ?? null;
    if (guest === undefined || localResources === null)
      return { blockers: [], unknown: [localResourceMessages.configNotLoaded()], notes: [] };
    if (guest.node === node) return { blockers: [], unknown: [], notes: [] };
    const reasons = check({
      kind: guest.kind,
      isTemplate: guest.template,
      from: guest.node,
      to: node,
      localResources,
      storages: this.#storages.get(node) ?? null,
    });
    return { ...reasons, unknown: [...this.#checkMemory(guest, node), ...reasons.unknown] };
  }

  /**
   * A VM allocates all of its memory at start. The result is only uncertain, because unreported swap space could
   * cover the difference.
   */
  #checkMemory({ kind, maxMemoryBytes }: Guest, node: string): string[] {
    const available = this.#memoryBytes.get(node) ?? null;
    return kind === 'lxc' || maxMemoryBytes === null || available === null || maxMemoryBytes <= available
      ? []
      : [
          localResourceMessages.exceedsNodeMemory({
            memory: formatBytes(maxMemoryBytes),
            node,
            available: formatBytes(available),
          }),
        ];
  }
}
