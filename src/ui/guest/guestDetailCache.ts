import type { FleetError } from '../../contract/model/fleetError.ts';
import type { GuestDetail } from '../../contract/model/guests/guestDetail.ts';
import { type GuestDetailResult, type GuestPart, guestParts } from './guestPageInput.ts';

/**
 * Caches a guest's details between polls. A part that fails to load keeps its previous value and load time, so that
 * the page still shows it while the cluster is unreachable.
 */
export class GuestDetailCache {
  #detail: GuestDetail | null = null;
  readonly #loadedAtMs = new Map<GuestPart, number>();

  /** Stores a response, and fills in its failed parts from the cache. */
  update(response: GuestDetail, nowMs: number): GuestDetailResult {
    const previous = this.#detail;
    let detail = response;
    for (const part of guestParts) {
      const cached =
        previous === null || response[`${part}Error`] === null ? null : cachedPart(part, previous, response);
      if (response[`${part}Error`] === null) this.#loadedAtMs.set(part, nowMs);
      else if (cached === null) this.#loadedAtMs.delete(part);
      else detail = { ...detail, ...cached };
    }
    this.#detail = detail;
    return {
      state: 'read',
      detail,
      cachedAtMs: this.#readTimes(guestParts.filter((part) => response[`${part}Error`] !== null)),
    };
  }

  /** Returns the cached details after a failed request. */
  recordFailure(error: FleetError): GuestDetailResult {
    return { state: 'failed', error, detail: this.#detail, cachedAtMs: this.#readTimes(guestParts) };
  }

  #readTimes(parts: readonly GuestPart[]): Partial<Record<GuestPart, number>> {
    return Object.fromEntries(
      parts.flatMap((part) => {
        const loadedAtMs = this.#loadedAtMs.get(part);
        return loadedAtMs === undefined ? [] : [[part, loadedAtMs]];
      }),
    );
  }
}

/** Returns the previous value of a part; `null` if there is none, or if it is for another guest or timeframe. */
function cachedPart(
  part: GuestPart,
  previous: GuestDetail,
  response: GuestDetail,
): Partial<GuestDetail> | null {
  if (previous.cluster !== response.cluster || previous.vmid !== response.vmid) return null;
  switch (part) {
    case 'config':
      return previous.config === null ? null : { config: previous.config, pending: previous.pending };
    case 'status':
      return previous.status === null ? null : { status: previous.status };
    case 'snapshots':
      return previous.snapshots === null ? null : { snapshots: previous.snapshots };
    case 'tasks':
      return previous.tasks.length === 0 ? null : { tasks: previous.tasks };
    case 'load':
      return previous.load.length === 0 || previous.loadTimeframe !== response.loadTimeframe
        ? null
        : { load: previous.load };
  }
}
