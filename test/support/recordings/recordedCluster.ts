import { membershipOf } from '../../../src/aggregator/recording/memberViews.ts';
import { isJournalPath, journalRefusal } from '../../../src/aggregator/recording/recordCluster.ts';
import type { RecordedReply, Recording } from '../../../src/aggregator/recording/recording.ts';
import { type Clock, delay } from '../../../src/base/clock.ts';
import { groupBy } from '../../../src/base/groupBy.ts';
import { isNoResponse, mayBeWrongServer } from '../../../src/contract/model/networkFailure.ts';
import { HttpFailure } from '../../../src/http/httpFailure.ts';
import { isJsonObject } from '../../../src/pve/values.ts';
import { readerOf } from '../degradedResponses/degrader.ts';

interface Sample extends RecordedReply {
  readonly atMs: number;
}

const statusPath = '/cluster/status';

/** A request can be this much earlier than in the recording, where timers were less exact. */
const toleranceMs = 1_000;

/** An endpoint's own reply is preferred to that of a peer, unless it is this much older. */
const maxOwnAgeMs = 15_000;

/** Answers requests as the endpoints of a recording did at the clock's time. */
export class RecordedCluster {
  /** The requested paths that the recording lacks. They fail with HTTP 500. */
  readonly missingPaths = new Set<string>();
  readonly #recording: Recording;
  readonly #clock: Clock;
  readonly #byEndpoint: ReadonlyMap<number, Sample[]>;
  readonly #byPath: ReadonlyMap<string, Sample[]>;

  constructor(recording: Recording, clock: Clock) {
    this.#recording = recording;
    this.#clock = clock;
    const samples = recording.replies
      .flatMap((reply) => reply.sentAtMs.map((atMs) => ({ ...reply, atMs })))
      .sort((a, b) => a.atMs - b.atMs);
    this.#byEndpoint = groupBy(
      samples.filter((sample) => isAddressFailure(sample) || sample.error?.code !== 'timeout'),
      ({ endpoint }) => endpoint,
    );
    this.#byPath = groupBy(
      samples.filter((sample) => !isAddressFailure(sample)),
      ({ path }) => withoutSince(path),
    );
  }

  get elapsedMs(): number {
    return this.#clock.now() - Date.parse(this.#recording.startedAt);
  }

  async get(endpoint: number, address: string, path: string): Promise<unknown> {
    if (isJournalPath(path)) throw journalRefusal(address);
    const sample = this.#find(endpoint, path);
    if (sample === undefined) {
      this.missingPaths.add(path);
      throw new HttpFailure('httpError', address, 'not in the recording', { httpStatus: 500 });
    }
    const { data, error, latencyMs, atMs } = sample;
    const ageSeconds = Math.round((this.elapsedMs - atMs) / 1000);
    if (latencyMs > 0) await delay(this.#clock, latencyMs);
    if (error !== undefined)
      throw new HttpFailure(
        error.code,
        address,
        error.message,
        error.httpStatus === null ? {} : { httpStatus: error.httpStatus },
      );
    // An old reading of a node's clock would look like drift.
    if (readerOf(path) === 'nodeTime' && isJsonObject(data) && typeof data.time === 'number')
      return { ...data, time: data.time + ageSeconds };
    return structuredClone(data);
  }

  /** A changed aggregator may ask another endpoint than the recorded one. Only a node with the same view stands in. */
  #find(endpoint: number, path: string): Sample | undefined {
    const contact = this.#current(this.#byEndpoint.get(endpoint) ?? []);
    if (contact === undefined || isAddressFailure(contact)) return contact;
    const own = this.#ownSample(endpoint, path);
    if (path === statusPath || path.startsWith('/nodes/localhost/')) return own;
    const viewOf = (index: number, atMs?: number) =>
      membershipOf(this.#ownSample(index, statusPath, atMs)?.data);
    const distanceMs = (sample: Sample): number =>
      Math.abs(this.elapsedMs - sample.atMs) - (sample === own ? maxOwnAgeMs : 0);
    return this.#recording.endpoints
      .flatMap((_, index) => this.#ownSample(index, path) ?? [])
      .filter(
        (sample) => sample === own || viewOf(sample.endpoint, sample.atMs) === viewOf(endpoint, sample.atMs),
      )
      .sort((a, b) => distanceMs(a) - distanceMs(b))[0];
  }

  #ownSample(endpoint: number, path: string, atMs?: number): Sample | undefined {
    const samples = this.#byPath.get(withoutSince(path)) ?? [];
    return this.#current(
      samples.filter((sample) => sample.endpoint === endpoint),
      atMs,
    );
  }

  /** Returns the latest sample at a time, or else the first. */
  #current(samples: readonly Sample[], nowMs = this.elapsedMs): Sample | undefined {
    const latest = samples.findLast(({ atMs }) => atMs <= nowMs);
    const next = samples.find(({ atMs }) => atMs > nowMs);
    if (latest === undefined || next === undefined) return latest ?? next;
    return next.atMs - nowMs < Math.min(toleranceMs, nowMs - latest.atMs) ? next : latest;
  }
}

/** Whether a failure applies to every request to its endpoint. A single route can hang or lose its connection. */
function isAddressFailure({ error, path }: RecordedReply): boolean {
  if (error === undefined) return false;
  if (error.code === 'timeout' || error.code === 'connectionReset') return path === statusPath;
  return isNoResponse(error.code) || mayBeWrongServer(error.code) || error.code === 'unauthorized';
}

function withoutSince(path: string): string {
  return path.replace(/(?<=[?&]since=)\d+/, '');
}
