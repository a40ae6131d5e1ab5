import { volumesOf } from '../../../../../base/guestDisk.ts';
import { formatPropertyString, parsePropertyString } from '../../../../../base/propertyString.ts';
import { guestLabel } from '../../../../../contract/guestName.ts';
import { guestPath } from '../../../../../pve/api/paths.ts';
import { pveApi } from '../../../../../pve/api/pveApi.ts';
import { parseGuestConfig } from '../../../../../pve/guestConfig.ts';
import type { PveParams } from '../../../../../pve/pveClient.ts';
import { isJsonObject } from '../../../../../pve/values.ts';
import { connectedNics } from '../../../checks/restore/copySafety.ts';
import { findMissingImages } from '../../../checks/restore/missingFiles.ts';
import { copyMarks } from '../../../checks/restore/testRestoreFindings.ts';
import { testRestoreMessages as messages } from '../../../checks/restore/testRestoreMessages.ts';
import type { ChangeResult } from '../../../execution/changeResult.ts';
import { ClusterProbe } from '../../../facts/cluster/clusterProbe.ts';
import { writeBlocker } from '../../../facts/intentSettings.ts';
import { runFurtherCall } from '../furtherCall.ts';
import { type GuestSubject, readGuestSubject } from '../guestSubject.ts';
import type { FollowUpContext, Operation } from '../operation.ts';
import { sendOperationCall } from '../sendOperationCall.ts';

/** Reads and changes the copy of one test restore. No call is sent to a guest that lacks the ID of this test. */

/** The copy as Proxmox has it now. */
export interface CopyState {
  readonly guest: GuestSubject;
  /** The settings with which it would start, including pending ones. `lxc` is set if it has raw options. */
  readonly settings: Readonly<Record<string, string>>;
  readonly digest: string | null;
}

/** Ends a test early. Its message says why. */
export class TestAbortedError extends Error {}

/** The guest that a test restore has created. Methods reject with `HttpFailure` or {@link TestAbortedError}. */
export class TestCopy {
  readonly #vmid: number;
  readonly #context: FollowUpContext;

  constructor(vmid: number, context: FollowUpContext) {
    this.#vmid = vmid;
    this.#context = context;
  }

  /** Reads the copy; `null` if its VMID is free or belongs to another guest. */
  async find(): Promise<CopyState | null> {
    const state = await this.#readAnyGuest();
    return state?.settings.description?.includes(this.#context.stepId) ? state : null;
  }

  async read(): Promise<CopyState> {
    const state = await this.find();
    if (state === null)
      throw new TestAbortedError(messages.notTheCopy({ guest: guestLabel({ vmid: this.#vmid }) }));
    return state;
  }

  /** Marks the empty VM that this test's failed restore task has left, so that it is listed as a leftover. */
  async markEmptyVm(backup: string): Promise<void> {
    const state = await this.#readAnyGuest();
    if (state?.guest.kind === 'qemu' && Object.keys(state.settings).every((key) => key === 'memory'))
      await this.#configure(state, {
        ...copyMarks(backup, this.#context.stepId, this.#vmid),
        // Proxmox lists a nameless VM under a default name only later, which would invalidate its deletion request.
        name: `failed-test-${this.#vmid}`,
      });
  }

  /** Removes a VM's network devices, or sets a container's links down. The caller must read the result back. */
  async disconnect(state: CopyState): Promise<void> {
    const { guest, settings } = state;
    const keys = connectedNics(guest.kind, settings);
    if (keys.length === 0) return;
    const linkDown = (key: string): [string, string] => {
      const { head, pairs } = parsePropertyString(settings[key] ?? '');
      return [key, formatPropertyString({ head, pairs: new Map(pairs).set('link_down', '1') })];
    };
    await this.#configure(
      state,
      guest.kind === 'qemu' ? { delete: keys.join(',') } : Object.fromEntries(keys.map(linkDown)),
    );
  }

  /** Ejects the ISO images that its node lacks, because they would prevent the start. */
  async ejectMissingImages(state: CopyState): Promise<void> {
    const keys = await findMissingImages(
      new ClusterProbe(this.#context.cluster.api),
      state.guest.node,
      state.settings,
    );
    if (keys.length > 0)
      await this.#configure(state, Object.fromEntries(keys.map((key) => [key, 'none,media=cdrom'])));
  }

  /** Returns its volumes on the storages whose volume names show no owner. */
  async listVolumes({ guest: { node, vmid }, settings }: CopyState): Promise<string[]> {
    const unclear = volumesOf(settings).filter(({ owner, role }) => owner === null && role !== 'cdrom');
    const volumes: string[] = [];
    for (const storage of new Set(unclear.map((disk) => disk.storage))) {
      const { rows } = await pveApi.storageContent.read(this.#context.cluster.api, { node, storage, vmid });
      volumes.push(...rows.flatMap((row) => (row.vmid === vmid ? row.volid : [])));
    }
    return volumes;
  }

  /** Starts or stops the copy, and verifies the effect. */
  async changePower<Options>(
    { guest }: CopyState,
    operation: Operation<GuestSubject, Options>,
    options: Options,
  ): Promise<ChangeResult> {
    await this.#requireWrites();
    return runFurtherCall(this.#context, guest, operation, options);
  }

  async #readAnyGuest(): Promise<CopyState | null> {
    const { api } = this.#context.cluster;
    const guest = await readGuestSubject(api, this.#vmid);
    if (guest === null) return null;
    const config = await pveApi.guestConfig.read(api, {
      node: guest.node,
      kind: guest.kind,
      vmid: guest.vmid,
    });
    if (!isJsonObject(config)) return null;
    const { values, digest } = parseGuestConfig(config);
    return { guest, digest, settings: config.lxc === undefined ? values : { ...values, lxc: '' } };
  }

  /** The digest makes Proxmox refuse the call if the guest is no longer the one that was read. */
  async #configure({ guest, digest }: CopyState, params: PveParams): Promise<void> {
    if (digest === null) throw new TestAbortedError(messages.notTheCopy({ guest: guestLabel(guest) }));
    await this.#requireWrites();
    const path = `${guestPath(guest.node, guest.kind, guest.vmid)}/config`;
    await sendOperationCall(this.#context.cluster, { method: 'PUT', path, params: { ...params, digest } });
  }

  async #requireWrites(): Promise<void> {
    const blocker = writeBlocker(await this.#context.settings(), this.#context.cluster);
    if (blocker !== null) throw new TestAbortedError(blocker.message);
  }
}
