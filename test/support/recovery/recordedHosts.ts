import assert from 'node:assert/strict';
import { isDeepStrictEqual } from 'node:util';
import { groupBy } from '../../../src/base/groupBy.ts';
import { HttpFailure } from '../../../src/http/httpFailure.ts';
import type { PveParams } from '../../../src/pve/pveClient.ts';
import { Site } from '../alarmLifecycle/site.ts';
import { FakeClock } from '../fakeClock.ts';
import { readCompressedFixture } from '../fixtureFiles.ts';

/** A call and its reply. A read is recorded only if its reply has changed, and a write has `params`. */
interface Call {
  readonly atMs: number;
  readonly host: number;
  readonly path: string;
  readonly params?: PveParams;
  readonly data?: unknown;
  readonly status?: number;
  readonly message?: string;
}

interface Recording {
  readonly phases: Record<string, { startMs: number; endMs: number; offHost?: number }>;
  readonly calls: Call[];
}

/** Returns the guest or the list of jobs that a call is about. */
const subjectOf = ({ path, params }: Pick<Call, 'path' | 'params'>): string | undefined =>
  /(?<=\/(?:qemu|lxc)\/)\d+|^\/cluster\/backup/.exec(path)?.[0] ?? params?.vmid?.toString();
/** A task ends at once. Only shutdowns end in their recorded order, because the edits of a job follow in that order. */
function taskSubjectOf(path: string): string | undefined {
  if (!path.includes('/tasks/UPID')) return undefined;
  return path.includes('shutdown') ? '/cluster/backup' : path;
}

/** Parameters are sent as a form, in which a number equals its text. */
const comparable = ({ digest: _digest, ...params }: PveParams = {}) =>
  Object.fromEntries(Object.entries(params).map(([name, value]) => [name, String(value)]));

/**
 * Replays Proxmox VE 9.2.11 with Proxmox Backup Server 4.2.3 as the clusters `sim` and `spare`. Only recorded writes are
 * accepted, and a read gets the last reply before the next write that is still to be sent.
 */
export class RecordedHosts {
  readonly site: Site;
  /** The writes of the current phase that were not sent. */
  unsent: Call[] = [];
  readonly #recording: Recording;
  #phase: Recording['phases'][string] = { startMs: 0, endMs: 0 };
  #latestWriteMs = 0;

  constructor(name: string) {
    this.#recording = readCompressedFixture<Record<string, Recording>>('realRecoveries')[name]!;
    this.enter('before');
    const site = new Site({ nodes: 1, guests: 0, clock: new FakeClock(this.#phase.startMs) });
    site.addSpare({ nodes: 1, guests: 0 });
    this.site = site;
    for (const [host, endpoint] of [...site.endpoints, ...site.spare.endpoints].entries()) {
      const reads = groupBy(
        this.#recording.calls.filter((call) => call.host === host && !call.params),
        ({ path }) => path,
      );
      const reply = ({ data, status, message = '' }: Partial<Call>): unknown => {
        if (host === this.#phase.offHost || reads.size === 0)
          throw new HttpFailure('connectionRefused', endpoint.endpoint, 'refused');
        if (status === undefined) return structuredClone(data);
        throw new HttpFailure('httpError', endpoint.endpoint, message, { httpStatus: status });
      };
      endpoint.get = async (path) => {
        const subject = taskSubjectOf(path) ?? subjectOf({ path });
        const next = this.unsent.find((call) =>
          subject === undefined ? call.atMs > this.#latestWriteMs : subjectOf(call) === subject,
        );
        const untilMs = next?.atMs ?? this.#phase.endMs;
        // A recording is shorter than the period that a repeated read of the tasks asks for.
        const calls =
          reads.get(path.replace(/since=\d+/, 'since=')) ?? reads.get(path.replace(/&since=\d+/, '')) ?? [];
        return reply(
          calls.findLast(({ atMs }) => atMs <= untilMs) ?? calls[0] ?? { status: 500, message: path },
        );
      };
      endpoint.write = async (_method, path, params) => {
        const call = this.unsent.find(
          (other) =>
            other.host === host &&
            other.path === path &&
            isDeepStrictEqual(comparable(other.params), comparable(params)),
        );
        this.unsent = this.unsent.filter((other) => other !== call);
        this.#latestWriteMs = Math.max(this.#latestWriteMs, call?.atMs ?? 0);
        return reply(call ?? { status: 400, message: `not recorded: ${path} ${JSON.stringify(params)}` });
      };
    }
  }

  enter(name: string): void {
    this.#phase = this.#recording.phases[name] ?? assert.fail(name);
    const { startMs, endMs } = this.#phase;
    this.unsent = this.#recording.calls.filter(
      ({ params, atMs }) => params && atMs > startMs && atMs < endMs,
    );
  }
}
