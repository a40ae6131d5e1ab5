import type { FleetRecords } from '../../contract/model/fleet.ts';
import { subjectOfGuest, subjectOfNode } from './subjects.ts';

/**
 * Tracks the node and guest values that NetBox stores, so that constantly changing load figures do not trigger a
 * sync.
 */
export class FleetSignatures {
  readonly #signatures = new Map<string, string>();

  /** Stores these records, and returns the keys (`vm:prod/105`) of those whose tracked values changed. */
  update({ nodes, guests }: Pick<FleetRecords, 'nodes' | 'guests'>): string[] {
    const changed: string[] = [];
    const record = (id: string, subject: string, values: readonly unknown[]): void => {
      const text = JSON.stringify(values);
      if (this.#signatures.get(id) === text) return;
      this.#signatures.set(id, text);
      changed.push(subject);
    };
    for (const node of nodes) record(node.id, subjectOfNode(node), [node.online, node.ip]);
    for (const guest of guests) {
      const { name, node, status, tags, maxCpu, maxMemoryBytes, maxDiskBytes } = guest;
      record(guest.id, subjectOfGuest(guest), [
        ...[name, node, status, tags],
        ...[maxCpu, maxMemoryBytes, maxDiskBytes],
      ]);
    }
    return changed;
  }

  /** Removes records by ID, and returns whether any of them was tracked. */
  remove(removed: readonly string[]): boolean {
    return removed.filter((id) => this.#signatures.delete(id)).length > 0;
  }
}
