import { isThinType } from '../../../../base/storageCapabilities.ts';
import { compareNatural, joinSentences } from '../../../../base/text.ts';
import type { RecoveryPlan } from '../../../../contract/operate/recovery.ts';
import { asWarning, blocked, type CheckResult } from '../../checks/findings/checkResult.ts';
import { checkMessages } from '../../checks/findings/findingMessages.ts';
import { memoryFindings, readUncommittedMemory } from '../../checks/restore/freeMemory.ts';
import {
  diskStorages,
  disksByStorage,
  readRestoreFacts,
  spaceFindings,
} from '../../checks/restore/restoreFindings.ts';
import type { RestoreTarget } from '../../execution/guestCalls/restoreCall.ts';
import type { ClusterFacts, StorageFacts } from '../../facts/cluster/clusterFacts.ts';
import type { InspectedBackup } from '../../facts/cluster/inspectedBackup.ts';
import { guestRecoveryMessages as messages } from './guestRecoveryMessages.ts';
import { hasRun } from './lostGuests.ts';
import {
  type GuestDraft,
  type InspectedDraft,
  memoryOf,
  type PlanContext,
  totalBytes,
} from './planContext.ts';

/** Another kernel or file system changes the sizes of the same hardware slightly. */
const tolerance = 0.03;

/** Sums the memory and space that the guests of a plan take on the target. */
export class TargetRoom {
  readonly nodes: RecoveryPlan['nodes'] = [];
  readonly #storages = new Map<string, RecoveryPlan['storages'][number]>();
  readonly #facts = new Map<string, ClusterFacts>();
  readonly #context: PlanContext;

  private constructor(context: PlanContext) {
    this.#context = context;
  }

  /** Reads what is free on the target. Rejects with `HttpFailure`. */
  static async read(context: PlanContext): Promise<TargetRoom> {
    const room = new TargetRoom(context);
    await Promise.all(context.nodes.map((node) => room.#addNode(node)));
    room.nodes.sort((a, b) => compareNatural(a.name, b.name));
    return room;
  }

  get storages(): RecoveryPlan['storages'] {
    return [...this.#storages].sort(([a], [b]) => compareNatural(a, b)).map(([, row]) => row);
  }

  /** Returns the memory that the plan has left on a node. */
  freeMemory(node: string): number | null {
    const row = this.nodes.find(({ name }) => name === node);
    return row?.free_bytes == null ? null : row.free_bytes - row.planned_bytes;
  }

  bridgesOf(node: string): readonly string[] {
    return this.nodes.find(({ name }) => name === node)?.bridges ?? [];
  }

  /** Returns a node's storages for a type of guest, those with the most space left first. */
  storagesOf(node: string, kind: 'qemu' | 'lxc'): RecoveryPlan['storages'] {
    return diskStorages(this.#factsOf(node), node, kind)
      .flatMap(({ storage }) => this.#storage(node, storage) ?? [])
      .sort((a, b) => (b.free_bytes ?? 0) - b.planned_bytes - (a.free_bytes ?? 0) + a.planned_bytes);
  }

  /** Checks a guest against what the guests before it have left. */
  findings(draft: InspectedDraft, target: RestoreTarget): CheckResult[] {
    const { choices, isDrill } = this.#context;
    return [
      ...this.memoryFindings(draft, target.node),
      ...(draft.existing
        ? []
        : this.#spaceFindings(
            draft.backup,
            target,
            !isDrill && (choices.overcommit_storage === true || this.#hadSpace(draft, target)),
          )),
    ];
  }

  /** Like {@link findings}, for a guest that needs no space. */
  memoryFindings(draft: GuestDraft, node: string): CheckResult[] {
    const memory = needsMemory(draft)
      ? memoryFindings(node, memoryOf(draft) ?? 0, this.freeMemory(node))
      : [];
    return memory.map((found) =>
      this.#context.choices.overcommit_memory || this.#hadMemory(draft, node)
        ? found
        : toBlocker(found, messages.memoryAdvice(), 'overcommit_memory'),
    );
  }

  reserveMemory(draft: GuestDraft, node: string): void {
    const row = this.nodes.find(({ name }) => name === node);
    if (row !== undefined && needsMemory(draft)) row.planned_bytes += memoryOf(draft) ?? 0;
  }

  reserve(draft: InspectedDraft, { node, storage }: RestoreTarget): void {
    this.reserveMemory(draft, node);
    for (const [name, disks] of draft.existing ? [] : disksByStorage(draft.backup, storage)) {
      const space = this.#storage(node, name);
      if (space !== undefined) space.planned_bytes += totalBytes(disks);
    }
  }

  /** Returns a node as it was before its reinstallation, if the guest returns to it. */
  #formerNode({ guest }: GuestDraft, node: string) {
    const { choices, saved, isDrill } = this.#context;
    const isReturning =
      !isDrill && choices.source === choices.target && guest.listed === undefined && guest.node === node;
    return isReturning ? saved.formerNodes.find(({ name }) => name === node) : undefined;
  }

  /** Whether a reinstalled node has its former memory, and would run no more than it did. */
  #hadMemory(draft: GuestDraft, node: string): boolean {
    const { facts, saved } = this.#context;
    const former = this.#formerNode(draft, node)?.memoryBytes;
    const current = facts.nodes.find(({ name }) => name === node)?.memoryBytes ?? 0;
    if (former == null || current < former * (1 - tolerance)) return false;
    let bytes = -(this.nodes.find(({ name }) => name === node)?.planned_bytes ?? 0);
    for (const row of saved.vanished)
      if (row.node === node && row.lastSeenMs === draft.guest.lastSeenMs && hasRun(row))
        bytes += row.setup?.memoryBytes ?? 0;
    for (const row of facts.guests.values())
      if (row.node === node && row.status !== 'stopped') bytes -= row.memoryBytes ?? 0;
    return (memoryOf(draft) ?? 0) <= bytes;
  }

  /** Whether each disk returns to its storage on a reinstalled node, and all that the storage held would fit again. */
  #hadSpace(draft: InspectedDraft, { node, storage }: RestoreTarget): boolean {
    return [...disksByStorage(draft.backup, null).keys()].every((name) => {
      const former = this.#formerNode(draft, node)?.storages[name];
      if (former === undefined || (storage ?? name) !== name) return false;
      const usedBytes = former.totalBytes - former.freeBytes;
      return usedBytes * (1 + tolerance) <= (this.#storage(node, name)?.free_bytes ?? 0);
    });
  }

  #spaceFindings(backup: InspectedBackup, target: RestoreTarget, mayOvercommit: boolean): CheckResult[] {
    const facts = this.#factsOf(target.node);
    const used = disksByStorage(backup, target.storage);
    const rows = facts.storages.filter(({ storage }) => used.has(storage));
    const taken = new Map(
      rows.map((row) => [row.storage, -Math.min(this.#plannedOn(row), row.freeBytes ?? 0)]),
    );
    const isThin = rows.every((row) =>
      isThinType({ type: row.type, isSparse: row.sparse }, backup.listEntry.kind),
    );
    return spaceFindings(backup, target, facts, taken).map((found) => {
      if (found.code === 'storage_unavailable' || (found.verdict === 'blocked' && !isThin)) return found;
      return mayOvercommit
        ? asWarning(found, checkMessages.overcommitted.finding())
        : toBlocker(found, messages.spaceAdvice(), 'overcommit_storage');
    });
  }

  /** The storages on one ZFS pool share its free space. */
  #plannedOn({ node, storage, zfsPool }: StorageFacts): number {
    return this.#factsOf(node)
      .storages.filter((row) => row.storage === storage || (zfsPool !== null && row.zfsPool === zfsPool))
      .reduce((sum, row) => sum + (this.#storage(node, row.storage)?.planned_bytes ?? 0), 0);
  }

  async #addNode(node: string): Promise<void> {
    const { probe } = this.#context;
    const [facts, freeBytes, network] = await Promise.all([
      readRestoreFacts(probe, node),
      readUncommittedMemory(probe, node),
      probe.bridges(node),
    ]);
    this.#facts.set(node, { ...facts, storages: facts.storages.filter((row) => row.node === node) });
    const bridges = network?.bridges.toSorted(compareNatural) ?? [];
    this.nodes.push({
      name: node,
      free_bytes: freeBytes && Math.floor(freeBytes),
      planned_bytes: 0,
      bridges,
    });
    for (const kind of ['qemu', 'lxc'] as const)
      for (const { storage: name, shared, freeBytes: free } of diskStorages(facts, node, kind)) {
        const kinds = [...new Set([...(this.#storage(node, name)?.kinds ?? []), kind])];
        this.#storages.set(shared ? name : `${name}@${node}`, {
          name,
          node: shared ? null : node,
          kinds,
          free_bytes: free,
          planned_bytes: 0,
        });
      }
  }

  #factsOf(node: string): ClusterFacts {
    return this.#facts.get(node) ?? this.#context.facts;
  }

  #storage(node: string, name: string): RecoveryPlan['storages'][number] | undefined {
    return this.#storages.get(name) ?? this.#storages.get(`${name}@${node}`);
  }
}

function needsMemory({ start, existing }: GuestDraft): boolean {
  return start && existing?.isRunning !== true;
}

function toBlocker({ code, message }: CheckResult, advice: string, field: string): CheckResult {
  return blocked(code, joinSentences(message, advice), field);
}
