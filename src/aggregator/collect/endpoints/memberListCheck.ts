import type { Clock } from '../../../base/clock.ts';
import { waitWithTimeout } from '../../../base/waitWithTimeout.ts';
import { orNull } from '../../../http/orNull.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import type { PveGet } from '../../../pve/api/reader.ts';
import { readPveList } from '../../../pve/clusterLists.ts';
import { isStandalone, type PveClusterStatusRow } from '../../../pve/clusterStatus.ts';
import type { PveHaStatusRow } from '../../../pve/haStatus.ts';
import type { PveRows } from '../../../pve/values.ts';

/** The loss of quorum is published only after the requests of this check, so the wait for each must be short. */
const maxWaitMs = 1_500;
const serviceIntervalMs = 30_000;

/** The states of systemd. The list is first read just as quorum is lost, when the service may still be stopping. */
const notRunningPattern = /^(?:dead|failed|stop|final|start)/;

type Status = readonly PveClusterStatusRow[];

const emptyRow = {
  id: null,
  name: null,
  nodes: null,
  version: null,
  quorate: null,
  nodeid: null,
  ip: null,
  local: null,
  online: null,
  level: null,
};

/**
 * Corrects the member list of a node on which Corosync is not running. If Corosync has stopped, that list is frozen,
 * usually with its quorum flag, which each pvedaemon worker caches. If Corosync has not run since the boot, there is no
 * list, and the node describes itself exactly as a standalone host does. The cached flag is also outdated if quorum has
 * changed while the members have not, as after `pvecm expected 1` or with the vote of a QDevice.
 */
export class MemberListCheck {
  readonly #get: PveGet;
  readonly #clock: Clock;
  #isConfirmedStandalone = false;
  #service: { isStopped: boolean | null; wait: Promise<void> | null; dueMs: number } | null = null;
  /** The quorum row of the last HA status from this address. */
  #haQuorum: Pick<PveHaStatusRow, 'node' | 'quorate'> | undefined;

  /** @param get reads from the address whose status is checked. */
  constructor(get: PveGet, clock: Clock) {
    this.#get = get;
    this.#clock = clock;
  }

  /** Processes an HA status from this address. Its quorum flag is never cached. */
  recordHaStatus(data: unknown): void {
    this.#haQuorum = readPveList('haStatus', data)?.parsed.rows.find(({ type }) => type === 'quorum');
  }

  /**
   * Returns the corrected status, or `null` if the reported one needs no correction.
   * Rejects if a known member looks standalone and its configuration is unreadable.
   *
   * @param known the last complete status from any address of the cluster.
   */
  async correct(
    { rows, dropped }: PveRows<PveClusterStatusRow>,
    known: Status,
    timeoutMs?: number,
  ): Promise<Status | null> {
    const local = rows.find((row) => row.local === true);
    if (local?.name == null || dropped > 0) return null;
    if (isStandalone(rows, dropped)) return this.#fromConfiguration(local, known, timeoutMs);
    this.#isConfirmedStandalone = false;
    if (rows.some(({ quorate }) => quorate === false)) {
      if (await this.#hasRegainedQuorum(local.name)) return withQuorum(rows, true);
      return (await this.#isCorosyncStopped(local.name)) ? asAlone(rows) : null;
    }
    if (await this.#isQuorumFlagOutdated(local.name, known))
      return (await this.#isCorosyncStopped(local.name)) === false ? withQuorum(rows, false) : asAlone(rows);
    this.#service = null;
    return null;
  }

  /** Sends a request only if the node's last HA status or another node's member list contradicts the flag. */
  async #isQuorumFlagOutdated(node: string, known: Status): Promise<boolean> {
    const isListedOffline = known.some(({ name, online }) => name === node && online === false);
    if (this.#haQuorumOf(node) !== false && !isListedOffline) return false;
    try {
      this.recordHaStatus(await this.#get(pveApi.haStatus.template, maxWaitMs));
      return this.#haQuorumOf(node) === false;
    } catch {
      return this.#service?.isStopped === true;
    }
  }

  /** The last HA status may be from before a loss of quorum, so only a new one can overrule the flag. */
  async #hasRegainedQuorum(node: string): Promise<boolean> {
    if (this.#haQuorumOf(node) !== true) return false;
    this.recordHaStatus(await orNull(this.#get(pveApi.haStatus.template, maxWaitMs)));
    return this.#haQuorumOf(node) === true;
  }

  #haQuorumOf(node: string): boolean | null {
    return this.#haQuorum?.node === node ? this.#haQuorum.quorate : null;
  }

  async #fromConfiguration(
    local: PveClusterStatusRow,
    known: Status,
    timeoutMs?: number,
  ): Promise<Status | null> {
    const cluster = known.find(({ type }) => type === 'cluster');
    if (this.#isConfirmedStandalone) return null;
    const members = await pveApi.configNodes
      .readAll((path) => this.#get(path, timeoutMs))
      .catch((error: unknown) => {
        if (cluster !== undefined && known.some(({ name }) => name === local.name)) throw error;
        return null;
      });
    if (members === null) return null;
    if (!members.some(({ name }) => name === local.name)) {
      this.#isConfirmedStandalone = cluster === undefined;
      return null;
    }
    return asAlone([
      { ...emptyRow, ...cluster, type: 'cluster', id: 'cluster', nodes: members.length },
      ...members.map(({ name, nodeId }) => ({
        ...emptyRow,
        ...[local, ...known].find((row) => row.type === 'node' && row.name === name),
        type: 'node',
        id: `node/${name}`,
        name,
        nodeid: nodeId,
        local: name === local.name,
      })),
    ]);
  }

  /** Returns `null` if that is unknown. A busy node needs seconds, so a late reply serves the next call. */
  async #isCorosyncStopped(node: string): Promise<boolean | null> {
    const nowMs = this.#clock.monotonicMs();
    this.#service ??= { isStopped: null, wait: null, dueMs: nowMs };
    const service = this.#service;
    if (service.dueMs <= nowMs) {
      service.dueMs = nowMs + serviceIntervalMs;
      const request = pveApi.services.read(this.#get, { node }).then(
        ({ rows }) => {
          service.isStopped = rows.some(
            ({ name, state }) => name === 'corosync' && notRunningPattern.test(state ?? ''),
          );
        },
        () => {
          service.isStopped ||= null;
        },
      );
      service.wait = waitWithTimeout(request, this.#clock, maxWaitMs);
    }
    if (service.isStopped === null) await service.wait;
    return service.isStopped;
  }
}

function withQuorum(rows: Status, quorate: boolean): Status {
  return rows.map((row) => (row.type === 'cluster' ? { ...row, quorate } : row));
}

function asAlone(rows: Status): Status {
  return rows.map((row) =>
    row.type === 'cluster'
      ? { ...row, quorate: false, isCorosyncStopped: true }
      : { ...row, online: row.local === true },
  );
}
