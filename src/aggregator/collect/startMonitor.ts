import type { GuestAddress } from '../../pve/api/paths.ts';
import type { StartNeed } from '../../pve/startNeeds.ts';

/** A storage of a node, as the resource list shows it. */
export interface ListedStorage {
  readonly storage: string;
  readonly node: string;
  readonly type: string | null;
  readonly shared: boolean | null;
  readonly available: boolean;
  readonly content: readonly string[];
}

/** The content types that hold what a guest needs. */
export type NeededContent = 'images' | 'rootdir' | 'iso' | 'snippets';

/** What monitoring and the checks of changes tell each other. */
export interface StartMonitor {
  /** Returns whether a volume of a type has been seen on a storage. An empty list then means a deletion. */
  hasListed(storage: ListedStorage, content: NeededContent): boolean;
  /** Returns what a guest needed when its configuration was last read. A restart forgets that. */
  lastNeedsOf(guest: GuestAddress): readonly StartNeed[] | undefined;
  /** Checks a guest again, with new lists of these storages. */
  recheck(vmid: number, storages: readonly string[]): void;
}
