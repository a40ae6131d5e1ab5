import assert from 'node:assert/strict';
import { isDeepStrictEqual } from 'node:util';
import type { BackupRecord } from '../../../../../src/aggregator/collect/backups/backupRecord.ts';
import { BackupTracker } from '../../../../../src/aggregator/collect/backups/backupTracker.ts';
import { GuestReadThrottle } from '../../../../../src/aggregator/collect/guestConfigs/guestReadThrottle.ts';
import { TaskHistory } from '../../../../../src/aggregator/collect/tasks/taskHistory.ts';
import { emptyRecords, type FleetRecords } from '../../../../../src/contract/model/fleet.ts';
import type { BackupStatus } from '../../../../../src/contract/model/storage/backupStatus.ts';
import { HttpFailure } from '../../../../../src/http/httpFailure.ts';
import { hasPrivilege, parsePermissions } from '../../../../../src/pve/permissions.ts';
import { FakeClock } from '../../../../support/fakeClock.ts';
import { buildCluster, buildGuest, buildNode } from '../../../../support/fleetBuilders.ts';

/** A fixture for tests of the backup tracker. */

export const hourMs = 3_600_000;

export const finishedLine = (vmid: number): string => `INFO: Finished Backup of VM ${vmid} (00:00:01)`;
export const lockErrorLine = (vmid: number): string =>
  `ERROR: Backup of VM ${vmid} failed - VM is locked (snapshot)`;
export const jobStartLine = (options: string): string => `INFO: starting new backup job: vzdump ${options}`;

/** The next run of `nightly` is 14 hours after the fixture's start, on a Wednesday at noon UTC. */
const startMs = Date.UTC(2026, 5, 10, 12);
export const nightly = { id: 'nightly', schedule: '02:00', storage: 'pbs', all: 1 };

interface TaskOptions {
  readonly node?: string;
  readonly vmid?: number;
  /** `null` for a running task. */
  readonly status?: string | null;
  readonly durationMs?: number;
}

/** A backup tracker over a fake Proxmox with guests 101 to 103 on pve1, and 201 on pve2. */
export class BackupCluster {
  readonly clock = new FakeClock(startMs);
  readonly calls: string[] = [];
  /** Responses by path. They replace the defaults, and an error is thrown. */
  readonly responses = new Map<string, unknown>();
  jobs: object[] = [];
  permissions: object | null = null;
  records: FleetRecords = {
    ...emptyRecords(),
    clusters: [buildCluster()],
    nodes: [buildNode('pve1'), buildNode('pve2')],
    guests: [101, 102, 103, 201].map((vmid) =>
      buildGuest(vmid, { node: vmid < 200 ? 'pve1' : 'pve2', pool: vmid === 103 ? 'web' : null }),
    ),
  };
  throttle = new GuestReadThrottle();
  tracker = this.#createTracker();
  readonly #tasks: { readonly upid: string; readonly node: string }[] = [];
  readonly #logs = new Map<string, readonly string[]>();

  /** Adds a task that started this many hours before the clock's current time. A `null` log cannot be read. */
  addTask(hoursAgo: number, log: readonly string[] | null, options: TaskOptions = {}): void {
    const { node = 'pve1', vmid = '', status = 'OK', durationMs = 60_000 } = options;
    const starttime = (this.clock.now() - hoursAgo * hourMs) / 1000;
    const upid = `UPID:${node}:${this.#tasks.length}:0:0:vzdump:${vmid}:root@pam:`;
    const end = status === null ? { status: 'RUNNING' } : { status, endtime: starttime + durationMs / 1000 };
    const row = { upid, node, type: 'vzdump', starttime, ...end };
    this.#tasks.push(row);
    if (log !== null) this.#logs.set(upid, log);
  }

  /** Adds a successful run of a job for all guests on both nodes. */
  addRun(hoursAgo: number, storage = 'pbs'): void {
    const command = jobStartLine(`--all 1 --storage ${storage}`);
    this.addTask(hoursAgo, [command, ...[101, 102, 103].map(finishedLine)]);
    this.addTask(hoursAgo, [command, finishedLine(201)], { node: 'pve2' });
  }

  /** Replaces the tracker with one that has read nothing. */
  restart(): void {
    this.tracker = this.#createTracker();
  }

  /** Reads everything again, and returns the status. */
  async read(): Promise<BackupStatus> {
    this.tracker.reader.invalidate();
    await this.tracker.readAll();
    const { status } = this.tracker.summary;
    if (status === null) throw new Error('the tracker published no status');
    return status;
  }

  /** Returns the guests of each unresolved failure, or its node if they are unknown. */
  async failures(): Promise<unknown> {
    await this.read();
    return this.tracker.summary.failed?.map(({ node, guests }) => guests?.map(({ vmid }) => vmid) ?? node);
  }

  /** Returns the state of each guest. */
  async states(): Promise<string[]> {
    await this.read();
    return this.records.guests.map(({ vmid }) => this.record(vmid).state);
  }

  record(vmid: number): BackupRecord {
    return this.tracker.records.get(vmid) ?? assert.fail(`no record of ${vmid}`);
  }

  get logRequests(): number {
    return this.calls.filter((path) => path.endsWith('/log')).length;
  }

  #createTracker(): BackupTracker {
    const options = {
      clock: this.clock,
      get: async (path: string) => this.#respond(new URL(path, 'http://node')),
      changed: () => undefined,
    };
    const mayHave = (path: string, privilege: string): boolean => {
      const granted = parsePermissions(this.permissions);
      return granted === null || hasPrivilege(granted, path, privilege);
    };
    let permissions = parsePermissions(null);
    return new BackupTracker({
      ...options,
      throttle: this.throttle,
      tasks: new TaskHistory(options, { areTasksHidden: false, mayHave }),
      records: () => this.records,
      permissions: () => {
        // The reader compares them by identity.
        const current = parsePermissions(this.permissions);
        if (!isDeepStrictEqual(current, permissions)) permissions = current;
        return permissions;
      },
      internalError: (error) => {
        throw error;
      },
    });
  }

  #respond({ pathname, searchParams }: URL): unknown {
    this.calls.push(pathname);
    const response =
      this.responses.get(`${pathname}?vmid=${searchParams.get('vmid')}`) ?? this.responses.get(pathname);
    if (response instanceof Error) throw response;
    if (response !== undefined) return response;
    if (pathname === '/cluster/backup') return this.jobs;
    const [, , node, list, upid] = pathname.split('/');
    if (list === 'time') return { timezone: 'UTC', time: this.clock.now() / 1000 };
    if (upid === undefined) return this.#tasks.filter((task) => task.node === node);
    const lines = this.#logs.get(decodeURIComponent(upid));
    if (lines === undefined) throw new HttpFailure('httpError', '', 'no such task');
    const start = Number(searchParams.get('start'));
    return lines.slice(start, start + Number(searchParams.get('limit'))).map((t) => ({ t }));
  }
}
