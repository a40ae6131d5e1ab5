import { pveApi } from '../../../pve/api/pveApi.ts';
import { type ConfigLogLine, logRowId, parseConfigLogLine } from '../../../pve/configLog.ts';

/** Reads the lines about guest configurations from a cluster's log. */

/** The number of lines to read at first, and if these do not reach back to the previous read. Proxmox keeps about 800. */
const pageSizes = [50, 2_000];

/** Returns each line of a cluster's log once. Reads run one at a time. */
export class ConfigLogReader {
  readonly #get: (path: string) => Promise<unknown>;
  #seenIds: ReadonlySet<string> = new Set();
  #lastRead: Promise<unknown> = Promise.resolve();

  constructor(get: (path: string) => Promise<unknown>) {
    this.#get = get;
  }

  /** Passes on the new lines, oldest first. The request is sent after this call, so it covers all earlier changes. */
  read(onLine: (line: ConfigLogLine) => void): Promise<void> {
    const read = this.#lastRead.then(() => this.#read(onLine));
    this.#lastRead = read.catch(() => undefined);
    return read;
  }

  async #read(onLine: (line: ConfigLogLine) => void): Promise<void> {
    for (const max of pageSizes) {
      const { rows } = await pveApi.clusterLog.read(this.#get, { max });
      const newRows = rows.filter((row) => !this.#seenIds.has(logRowId(row)));
      if (newRows.length === max && max !== pageSizes.at(-1)) continue;
      this.#seenIds = new Set(rows.map(logRowId));
      for (const line of newRows.toReversed().map(parseConfigLogLine)) if (line !== null) onLine(line);
      return;
    }
  }
}
