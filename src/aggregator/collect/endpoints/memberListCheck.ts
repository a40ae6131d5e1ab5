import type { Clock } from '../../../base/clock.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import type { PveGet } from '../../../pve/api/reader.ts';
import { isStandalone, type PveClusterStatusRow } from '../../../pve/clusterStatus.ts';
import type { PveRows } from '../../../pve/values.ts';

/** The loss of quorum is published only after this request, so it must be short. */
const serviceTimeoutMs = 1_500;
const serviceIntervalMs = 30_000;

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
 * Corrects the member list of a node on which Corosync is not running. If Corosync has stopped, that list is frozen. If
 * it has not run since the boot, there is none, and the node describes itself exactly as a standalone host does.
 */
export class MemberListCheck {
  readonly #get: PveGet;
  readonly #clock: Clock;
  #isConfirmedStandalone = false;
  #service: { readonly isStopped: Promise<boolean>; readonly atMs: number } | null = null;

  /** @param get reads from the address whose status is checked. */
  constructor(get: PveGet, clock: Clock) {
    this.#get = get;
    this.#clock = clock;
  }

  /**
   * Returns the status of a member that is alone and has no quorum, or `null` if the reported one needs no correction.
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
    if (rows.some(({ quorate }) => quorate === false))
      return (await this.#isCorosyncStopped(local.name)) ? asAlone(rows) : null;
    this.#service = null;
    return null;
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

  #isCorosyncStopped(node: string): Promise<boolean> {
    const atMs = this.#clock.monotonicMs();
    if (this.#service === null || atMs - this.#service.atMs >= serviceIntervalMs) {
      const before = this.#service?.isStopped ?? false;
      const isStopped = pveApi.services.read(this.#get, { node }, serviceTimeoutMs).then(
        ({ rows }) =>
          rows.some(
            ({ name, state }) => name === 'corosync' && ['dead', 'failed', 'stopped'].includes(state ?? ''),
          ),
        () => before,
      );
      this.#service = { isStopped, atMs };
    }
    return this.#service.isStopped;
  }
}

function asAlone(rows: Status): Status {
  return rows.map((row) =>
    row.type === 'cluster'
      ? { ...row, quorate: false, isCorosyncStopped: true }
      : { ...row, online: row.local === true },
  );
}
