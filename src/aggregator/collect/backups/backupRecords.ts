import { chunks } from '../../../base/chunks.ts';
import { deepEqual } from '../../../base/deepEqual.ts';
import type { Guest } from '../../../contract/model/guests/guest.ts';
import { mapInSlices } from '../../../http/mapInSlices.ts';
import { type Measure, unmeasured } from '../polling/cpuMeter.ts';
import { unresolvedFailures } from './backupFailures.ts';
import type { BackupReader } from './backupReader.ts';
import { areInputsEqual, type BackupRecord, evaluateGuest, type GuestInputs } from './backupRecord.ts';
import { ClusterInputs } from './clusterInputs.ts';
import { SharedValues } from './sharedValues.ts';

/** The records of a cluster's guests. It is replaced when a record or a shared input changes. */
export interface ClusterBackups {
  readonly inputs: ClusterInputs;
  /** Stays the same while only details of single guests change, which the cluster's summary does not read. */
  readonly results: symbol;
  /** Also stays the same while no guest gains or loses a usable backup, a saved disk or a working job. */
  readonly verdicts: symbol;
  readonly guests: readonly {
    readonly guest: Guest;
    readonly record: BackupRecord;
    /** Changes with the guest's own inputs, such as its listed backups, even if the record does not. */
    readonly version: number;
  }[];
}

/** How many guests are evaluated before other work gets a turn. */
const sliceSize = 200;

type Change = 'none' | 'details' | 'result' | 'verdict';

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
  readonly #measure: Measure;
  readonly #entries = new Map<number, Entry>();
  readonly #sharedRecords = new SharedValues<BackupRecord>();
  /** The guests that await a newer list from a backup server, which reports no change if the list is the same. */
  #awaitingServer: readonly number[] = [];
  #current: (ClusterBackups & { readonly revision: number }) | null = null;
  #lastUpdate: Promise<unknown> = Promise.resolve();

  constructor(reader: BackupReader, measure = unmeasured) {
    this.#measure = measure;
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
    const updateSlice = (slice: readonly number[]): Change[] =>
      this.#measure(() => slice.map((vmid) => this.#updateGuest(vmid, inputs)));
    const changes = (await mapInSlices(chunks([...vmids], sliceSize), updateSlice, 1)).flat();
    if (isPartial && changes.every((change) => change === 'none')) return last;
    const isSameVerdict = isPartial && !changes.includes('verdict');
    const verdicts = isSameVerdict ? last.verdicts : Symbol();
    const results = isSameVerdict && !changes.includes('result') ? last.results : Symbol();
    const guests = [...inputs.guests.keys()].flatMap((vmid) => this.#entries.get(vmid) ?? []);
    this.#awaitingServer =
      this.#reader.content.servers === null
        ? []
        : guests.filter(({ record }) => record.outdated.length > 0).map(({ guest }) => guest.vmid);
    this.#current = { inputs, results, verdicts, guests, revision };
    return this.#current;
  }

  #updateGuest(vmid: number, cluster: ClusterInputs): Change {
    const guest = cluster.guests.get(vmid);
    if (guest === undefined) return this.#entries.delete(vmid) ? 'verdict' : 'none';
    const inputs = cluster.of(guest);
    const known = this.#entries.get(vmid);
    const isSame = known !== undefined && areInputsEqual(known.inputs, inputs);
    const record = isSame ? known.record : this.#evaluate(inputs);
    const version = isSame ? known.version : this.evaluationCount;
    if (known === undefined || !deepEqual(known.record, record)) {
      this.#entries.set(vmid, { guest, inputs, record, version });
      if (known === undefined || !deepEqual(verdictOf(known.record), verdictOf(record))) return 'verdict';
      return deepEqual(resultOf(known.record), resultOf(record)) ? 'details' : 'result';
    }
    // Equal inputs are replaced too, so that they do not keep an earlier list of the storage in memory.
    known.inputs = inputs;
    known.guest = guest;
    known.version = version;
    return 'none';
  }

  #evaluate(inputs: GuestInputs): BackupRecord {
    this.evaluationCount += 1;
    return this.#sharedRecords.share(inputs.node, evaluateGuest(inputs));
  }
}

function resultOf({
  copies: _copies,
  timeline: _timeline,
  awaitsInspection: _awaits,
  ...result
}: BackupRecord) {
  return result;
}

function verdictOf({ state, backup, jobs, storages, outdated }: BackupRecord) {
  return [state, backup.state, backup.unsavedDisks, jobs, outdated, storages.map(({ verdict }) => verdict)];
}
