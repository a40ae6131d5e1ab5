import { deepEqual } from '../../../base/deepEqual.ts';
import { compareNatural } from '../../../base/text.ts';
import type { DisabledStorage } from '../../../contract/model/healthChecks.ts';
import { mayHoldDisks } from '../../../contract/model/storage/storageRisk.ts';
import { orNull } from '../../../http/orNull.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import type { BackupJobRecord } from '../../../pve/clusterRecords.ts';
import {
  type BackgroundCheck,
  type CheckGap,
  type CheckInput,
  type CheckOptions,
  polledGaps,
} from '../checks/check.ts';
import { explainMissingStorage } from '../inventory/explainAbsence.ts';
import { KeyedPoller } from '../polling/keyedPoller.ts';

const clusterKey = 'cluster';
const intervalsMs = { unused: 15 * 60_000, usedByJob: 60_000 };

/** Finds disabled storages, which Proxmox drops from the resource list, and the backup jobs that will fail on them. */
export class DisabledStorageCheck implements BackgroundCheck {
  readonly #get: CheckOptions['get'];
  readonly #poller: KeyedPoller<DisabledStorage[]>;
  #listed: readonly string[] = [];
  #nodes: readonly string[] = [];

  constructor({ get, ...options }: CheckOptions) {
    this.#get = get;
    this.#poller = new KeyedPoller({
      ...options,
      read: () => this.#read(),
      intervalMs: (storages) =>
        storages.some(({ jobIds }) => jobIds.length > 0) ? intervalsMs.usedByJob : intervalsMs.unused,
    });
  }

  get disabled(): DisabledStorage[] {
    return (this.#poller.value(clusterKey) ?? []).filter(({ name }) => !this.#listed.includes(name));
  }

  update({ records, onlineNodes }: CheckInput): Promise<void> {
    const listed = [...new Set(records.storages.map(({ name }) => name))].sort();
    if (!deepEqual(listed, this.#listed)) this.#poller.invalidate();
    this.#listed = listed;
    this.#nodes = onlineNodes;
    return this.#poller.readDue([clusterKey]);
  }

  gaps(): CheckGap[] {
    return polledGaps('storageConfig', this.#poller.resultOf(clusterKey));
  }

  async #read(): Promise<DisabledStorage[]> {
    const storages = await pveApi.storages.readAll(this.#get);
    const disabled = storages.filter(({ disable }) => disable).sort((a, b) => compareNatural(a.name, b.name));
    const jobs = await this.#readFailingJobs(disabled.map(({ name }) => name));
    const result = disabled.map(
      ({ name, content, nodes }): DisabledStorage => ({
        name,
        ...(nodes && { nodes: nodes.split(',').sort(compareNatural) }),
        holdsDisks: mayHoldDisks({ content: content?.split(',') ?? [] }),
        jobIds: jobs.filter(({ storage }) => storage === name).map(({ id }) => id),
      }),
    );
    for (const known of this.disabled) {
      if (storages.some(({ name }) => name === known.name)) continue;
      if ((await explainMissingStorage(this.#get, known.name, this.#nodes)) !== 'removed') result.push(known);
    }
    return result;
  }

  /** A hook script, of the job or in `vzdump.conf`, can enable the storage for each run. */
  async #readFailingJobs(disabled: readonly (string | null)[]): Promise<BackupJobRecord[]> {
    if (disabled.length === 0) return [];
    const jobs = await pveApi.backupJobs.readAll(this.#get);
    const failing: BackupJobRecord[] = [];
    for (const job of jobs) {
      if (job.enabled === false || job.script !== null || !disabled.includes(job.storage)) continue;
      const defaults = await orNull(
        pveApi.backupDefaults.read(this.#get, { node: job.node ?? this.#nodes[0] ?? '' }),
      );
      if (defaults?.script == null) failing.push(job);
    }
    return failing;
  }
}
