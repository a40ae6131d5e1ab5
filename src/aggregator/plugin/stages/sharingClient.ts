import type { Clock } from '../../../base/clock.ts';
import { kindFacts, netBoxKinds, pluginKinds, rankOf } from '../../../netbox/kinds.ts';
import { type ListPart, NetBoxClient, type NetBoxClientOptions } from '../../netbox/netboxClient.ts';

/** How long a list stands for what NetBox has, milliseconds. */
const goodForMs = 60_000;

/** Tags, types, sites and the like: writing one changes nothing else, and nothing else changes them. */
const sharedPaths = new Set<string>(
  netBoxKinds.filter((kind) => rankOf(kind) < rankOf('cluster')).map((kind) => kindFacts[kind].path),
);
const recordPaths = new Set<string>(pluginKinds.map((kind) => kindFacts[kind].path));
const clusterPaths = new Set<string>(
  netBoxKinds.map((kind) => kindFacts[kind].path).filter((path) => !sharedPaths.has(path)),
);

interface KeptList extends ListPart {
  readonly path: string;
  readonly readAtMs: number;
  rows: readonly unknown[];
}

/**
 * A client for the clusters of one job, whose comparisons mostly ask for the same lists: each is read once, until a write may have
 * changed it.
 */
export class SharingClient extends NetBoxClient {
  readonly #clock: Clock;
  readonly #lists = new Map<string, KeptList>();

  constructor(options: NetBoxClientOptions, clock: Clock) {
    super(options);
    this.#clock = clock;
  }

  override async list(...[path, query]: Parameters<NetBoxClient['list']>): Promise<unknown[]> {
    const read = async (): Promise<ListPart> => ({ rows: await super.list(path, query), isAll: true });
    return [...(await this.#once(path, ['all', query], read)).rows];
  }

  override newest(...[path, query]: Parameters<NetBoxClient['newest']>): Promise<ListPart> {
    return this.#once(path, ['newest', query], () => super.newest(path, query));
  }

  override async send(...[method, path, objects]: Parameters<NetBoxClient['send']>): Promise<unknown> {
    let made: unknown = null;
    try {
      const answer = await super.send(method, path, objects);
      if (method === 'POST') made = answer;
      return answer;
    } finally {
      this.#noteWrite(path, made);
    }
  }

  /** Has everything read anew. */
  forget(): void {
    this.#lists.clear();
  }

  async #once(path: string, question: unknown, read: () => Promise<ListPart>): Promise<ListPart> {
    const key = JSON.stringify([path, question]);
    const readAtMs = this.#clock.monotonicMs();
    const kept = this.#lists.get(key);
    if (kept !== undefined && readAtMs - kept.readAtMs <= goodForMs) return kept;
    const part = await read();
    this.#lists.set(key, { path, readAtMs, ...part });
    return part;
  }

  #noteWrite(written: string, made: unknown): void {
    // NetBox counts, clears and deletes along with what is written of a cluster; the plugin's records touch only each other.
    const touched = sharedPaths.has(written)
      ? new Set([written])
      : recordPaths.has(written)
        ? recordPaths
        : clusterPaths;
    for (const [key, kept] of this.#lists) {
      if (!touched.has(kept.path)) continue;
      // A row too many does no harm: it counts by what stands in it, not by the filter.
      if (sharedPaths.has(written) && Array.isArray(made)) kept.rows = [...kept.rows, ...made];
      else this.#lists.delete(key);
    }
  }
}
