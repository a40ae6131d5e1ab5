import type { HealthChecks } from '../../../contract/model/healthChecks.ts';
import { HttpFailure } from '../../../http/httpFailure.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import type { PveService } from '../../../pve/nodeDetail.ts';
import type { BackgroundCheck, CheckGap, CheckInput, CheckOptions } from '../checks/check.ts';
import { polledGaps } from '../checks/check.ts';
import { KeyedPoller } from '../polling/keyedPoller.ts';

/** The services whose failure no other alarm reports in time. */
const essentialServices: ReadonlySet<string> = new Set([
  'chrony',
  'systemd-timesyncd',
  'cron',
  'lxcfs',
  'pve-firewall',
  'pve-ha-crm',
  'pvescheduler',
  'qmeventd',
]);

/** Proxmox runs `systemctl` for each of about 20 services. */
const intervalsMs = { healthy: 10 * 60_000, stopped: 60_000 };
const timeoutMs = 15_000;
/** At boot, `pvescheduler` waits until all guests have started. */
const bootGraceSeconds = 15 * 60;

/** Finds essential services that are enabled but not running. */
export class ServiceCheck implements BackgroundCheck {
  readonly #poller: KeyedPoller<string[]>;

  constructor({ get, ...options }: CheckOptions) {
    this.#poller = new KeyedPoller({
      ...options,
      read: (node) => this.#read(get, node),
      intervalMs: (stopped) => (stopped.length === 0 ? intervalsMs.healthy : intervalsMs.stopped),
    });
  }

  update(input: CheckInput): Promise<void> {
    return this.#poller.readDue(bootedNodes(input));
  }

  /** Reads the services of a node again, or those of all nodes. */
  invalidate(node?: string): void {
    this.#poller.invalidate(node);
  }

  /** Returns the stopped services of the online nodes. */
  stopped(input: CheckInput): HealthChecks['stoppedServices'] {
    return bootedNodes(input).flatMap((node) =>
      (this.#poller.value(node) ?? []).map((service) => ({ node, service })),
    );
  }

  gaps(input: CheckInput): CheckGap[] {
    const booted = bootedNodes(input);
    return input.onlineNodes.flatMap((node) =>
      polledGaps('services', booted.includes(node) ? this.#poller.resultOf(node) : undefined, { node }),
    );
  }

  /** Listing the services needs pvedaemon, whereas pveproxy serves the node's status itself. */
  async #read(get: CheckOptions['get'], node: string): Promise<string[] | null> {
    try {
      return toStoppedServices(await pveApi.services.readAll(get, { node }, timeoutMs));
    } catch (error) {
      if (!(error instanceof HttpFailure && error.httpStatus === 595 && /refused/i.test(error.message)))
        throw error;
      await pveApi.nodeStatus.read(get, { node });
      return [...new Set([...(this.#poller.value(node) ?? []), 'pvedaemon'])].sort();
    }
  }
}

function bootedNodes({ onlineNodes, records }: CheckInput): string[] {
  const booting = records.nodes.filter(
    ({ uptimeSeconds }) => (uptimeSeconds ?? bootGraceSeconds) < bootGraceSeconds,
  );
  return onlineNodes.filter((node) => !booting.some(({ name }) => name === node));
}

function toStoppedServices(services: readonly PveService[]): string[] | null {
  const rows = services.filter(({ name }) => essentialServices.has(name));
  if (
    rows.length === 0 ||
    rows.some((row) => (row['active-state'] ?? 'unknown') === 'unknown' || row['unit-state'] === null)
  )
    return null;
  const isTimeService = (name: string): boolean => name === 'chrony' || name === 'systemd-timesyncd';
  const hasTimeService = rows.some((row) => isTimeService(row.name) && row['active-state'] === 'active');
  return rows
    .filter(
      (row) =>
        row['unit-state'] === 'enabled' && !['active', 'reloading'].includes(row['active-state'] ?? ''),
    )
    .map(({ name }) => name)
    .filter((name) => !(hasTimeService && isTimeService(name)))
    .sort();
}
