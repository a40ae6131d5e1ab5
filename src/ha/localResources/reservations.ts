import type { NodeStorage } from '../../contract/model/guests/guestLocalResources.ts';

type StorageName = Pick<NodeStorage, 'name' | 'shared'>;

/** The memory and storage space that the steps of one plan will occupy, so that their combined size is checked. */
export class Reservations {
  readonly #memory = new Map<string, number>();
  readonly #space = new Map<string, number>();

  memory(node: string): number {
    return this.#memory.get(node) ?? 0;
  }

  space(node: string, storage: StorageName): number {
    return this.#space.get(spaceKey(node, storage)) ?? 0;
  }

  /** Returns an independent copy, for trying out several placements together. */
  copy(): Reservations {
    const copy = new Reservations();
    for (const [key, bytes] of this.#memory) copy.#memory.set(key, bytes);
    for (const [key, bytes] of this.#space) copy.#space.set(key, bytes);
    return copy;
  }

  addMemory(node: string, bytes: number): void {
    this.#memory.set(node, this.memory(node) + bytes);
  }

  addSpace(node: string, storage: StorageName, bytes: number): void {
    this.#space.set(spaceKey(node, storage), this.space(node, storage) + bytes);
  }
}

/** A shared storage has one pool of space for all nodes. */
function spaceKey(node: string, { name, shared }: StorageName): string {
  return shared === true ? name : `${node}/${name}`;
}
