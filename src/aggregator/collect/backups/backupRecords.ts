import { deepEqual } from '../../../base/deepEqual.ts';
import type { Guest } from '../../../contract/model/guests/guest.ts';
import { mapInSlices } from '../../../http/mapInSlices.ts';
import { unresolvedFailures } from './backupFailures.ts';
import type { BackupReader } from './backupReader.ts';
import { areInputsEqual, type BackupRecord, evaluateGuest, type GuestInputs } from './backupRecord.ts';
import { ClusterInputs } from './clusterInputs.ts';
import { SharedValues } from './sharedValues.ts';

/** The records of a cluster's guests. It is replaced when a record or a shared input changes. */
export interface ClusterBackups {
  readonly inputs: ClusterInputs;
  readonly guests: readonly {
    readonly guest: Guest;
    readonly record: BackupRecord;
    /** Changes with the guest's own inputs, such as its listed backups, even if the record does not. */
    readonly version: number;
  }[];
}

interface Entry {
  guest: Guest;
  inputs: GuestInputs;
  version: number;
  readonly record: BackupRecord;
}

/**
 * Keeps one backup record per guest, and evaluates it again only if the guest's own inputs differ. After a change of a
 * shared input, it compares those of all guests. Otherwise, it visits only the guests that the reader names.
 */
export class BackupRecords {
  /** How often a guest has been evaluated. */
  evaluationCount = 0;
  readonly #reader: BackupReader;
  readonly #entries = new Map<number, Entry>();
  readonly #sharedRecords = new SharedValues<BackupRecord>();
  /** The guests that await a newer list from a backup server, which reports no change if the list is the same. */
  #awaitingServer: readonly number[] = [];
  #current: (ClusterBackups & { readonly revision: number }) | null = null;
  #lastUpdate: Promise<unknown> = Promise.resolve();

  constructor(reader: BackupReader) {
    this.#reader = reader;
  }

  /** Returns a guest's record as of the last update. It is the same object until its content changes, and guests can share it. */
  get(vmid: number): BackupRecord | undefined {
    return this.#entries.get(vmid)?.record;
  }

  /** Applies what has been read since the last call, without any I/O. */
  update(): Promise<ClusterBackups> {
    const update = this.#lastUpdate.then(() => this.#update());
    // The changed guests of a failed update are lost, so the next one compares all.
    this.#lastUpdate = update.catch(() => {
      this.#current = null;
    });
    return update;
  }

  async #update(): Promise<ClusterBackups> {
    const { revision } = this.#reader;
    const changedVmids = new Set([...this.#reader.takeChangedVmids(), ...this.#awaitingServer]);
    const last = this.#current?.revision === revision ? this.#current : null;
    if (last !== null && changedVmids.size === 0) return last;
    // A guest's time of creation decides whether a failed task concerns it.
    const isPartial = last !== null && deepEqual(last.inputs.failures, unresolvedFailures(last.inputs.index));
    const inputs = isPartial ? last.inputs : new ClusterInputs(this.#reader);
    const vmids = isPartial ? changedVmids : new Set([...this.#entries.keys(), ...inputs.guests.keys()]);
    this.#reader.prune(inputs.index);
    const changes = await mapInSlices([...vmids], (vmid) => this.#updateGuest(vmid, inputs));
    if (isPartial && !changes.includes(true)) return last;
    const guests = [...inputs.guests.keys()].flatMap((vmid) => this.#entries.get(vmid) ?? []);
    this.#awaitingServer =
      this.#reader.content.servers === null
        ? []
        : guests.filter(({ record }) => record.outdated.length > 0).map(({ guest }) => guest.vmid);
    this.#current = { inputs, guests, revision };
    return this.#current;
  }

  /** Returns whether the record has changed. */
  #updateGuest(vmid: number, cluster: ClusterInputs): boolean {
    const guest = cluster.guests.get(vmid);
    if (guest === undefined) return this.#entries.delete(vmid);
    const inputs = cluster.of(guest);
    const known = this.#entries.get(vmid);
    const isSame = known !== undefined && areInputsEqual(known.inputs, inputs);
    const record = isSame ? known.record : this.#evaluate(inputs);
    const version = isSame ? known.version : this.evaluationCount;
    if (known === undefined || !deepEqual(known.record, record)) {
      this.#entries.set(vmid, { guest, inputs, record, version });
      return true;
    }
    // Equal inputs are replaced too, so that they do not keep an earlier list of the storage in memory.
    known.inputs = inputs;
    known.guest = guest;
    known.version = version;
    return false;
  }

  #evaluate(inputs: GuestInputs): BackupRecord {
    this.evaluationCount += 1;
    return this.#sharedRecords.share(inputs.node, evaluateGuest(inputs));
  }
}
