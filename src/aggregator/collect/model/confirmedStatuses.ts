import type { ClusterParts } from './clusterParts.ts';

/** pvestatd reports each node's guests at this interval. */
const reportIntervalSeconds = 10;
/** Bounds how long a later change of the guest can stay hidden, whatever its node reports. */
const maxAgeMs = 20_000;

const opposites: Readonly<Record<string, string>> = { running: 'stopped', stopped: 'running' };

interface Confirmation {
  readonly status: string;
  readonly atMs: number;
  readonly node: string;
  /** A report with a longer uptime of the node was made after the confirmation. */
  readonly maxUptimeSeconds: number;
}

/**
 * Replaces a guest's listed status with the one that an operation has just read from its node, until the cluster's list
 * has caught up. Otherwise, a guest would be shown as stopped for seconds after "Started".
 */
export class ConfirmedStatuses {
  readonly #byVmid = new Map<number, Confirmation>();

  /** Records a status. Returns whether the displayed status may change. */
  record(parts: ClusterParts, vmid: number, status: string, nowMs: number): boolean {
    const hadConfirmation = this.#byVmid.delete(vmid);
    const row = parts.guests?.find((guest) => guest.vmid === vmid);
    const uptime = uptimeOf(parts, row?.node);
    const { readAtMs } = parts.sections.resources;
    if (row?.node == null || uptime === null || readAtMs === null || row.status !== opposites[status])
      return hadConfirmation;
    const maxUptimeSeconds = uptime + (nowMs - readAtMs) / 1000 + reportIntervalSeconds;
    this.#byVmid.set(vmid, { status, atMs: nowMs, node: row.node, maxUptimeSeconds });
    return true;
  }

  /** Returns the lists with the statuses that are still newer than they are. */
  apply(parts: ClusterParts, nowMs: number): ClusterParts {
    for (const [vmid, { atMs, node, maxUptimeSeconds }] of this.#byVmid) {
      const uptime = uptimeOf(parts, node);
      if (Math.abs(nowMs - atMs) > maxAgeMs || uptime === null || uptime > maxUptimeSeconds)
        this.#byVmid.delete(vmid);
    }
    if (this.#byVmid.size === 0 || parts.guests === null) return parts;
    const guests = parts.guests.map((row) => {
      const confirmed = this.#byVmid.get(row.vmid);
      if (confirmed === undefined) return row;
      if (row.node !== confirmed.node || row.status !== opposites[confirmed.status]) {
        this.#byVmid.delete(row.vmid);
        return row;
      }
      // A stopped guest that HA still lists as started would look like an outage.
      const contradictsHa = confirmed.status === 'stopped' && row.hastate === 'started';
      return contradictsHa ? row : { ...row, status: confirmed.status };
    });
    return { ...parts, guests };
  }
}

function uptimeOf({ nodeRows }: ClusterParts, name: string | null | undefined): number | null {
  return nodeRows?.find(({ node }) => node === name)?.uptime ?? null;
}
