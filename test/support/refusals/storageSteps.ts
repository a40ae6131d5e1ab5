import assert from 'node:assert/strict';
import { parseVolumeId } from '../../../src/base/volumeId.ts';
import type { ReclaimableSpace } from '../../../src/contract/intent/reclaimableSpace.ts';
import { setFieldBackedKey } from '../../../src/simulator/world/guestLifecycle.ts';
import type { SimSnapshot } from '../../../src/simulator/world/model.ts';
import type { Volume } from '../../../src/simulator/world/volumes.ts';
import { guestLives } from '../alarmLifecycle/guestLives.ts';
import type { Step } from '../alarmLifecycle/scenario.ts';
import type { Site } from '../alarmLifecycle/site.ts';
import { editRows, powerOff, wait } from '../alarmLifecycle/steps.ts';
import type { ReaderName } from '../degradedResponses/degrader.ts';
import { answerOf } from './attempts.ts';
import type { Attempt } from './scenario.ts';

/** Stages volumes, settings and past tasks at once. Nodes are given by their position, and default to the first. */

export const secondsAgo = ({ clock }: Site, hours: number): number =>
  Math.floor(clock.now() / 1000 - hours * 3_600);

/** Stores or replaces a volume, by default a disk that is two days old. */
export const putVolume =
  (
    volid: string,
    { on = 0, hoursAgo = 48, ...fields }: Partial<Volume> & { on?: number; hoursAgo?: number } = {},
  ): Step =>
  (site) => {
    const { storage, owner: vmid } = parseVolumeId(volid) ?? assert.fail(volid);
    const node = site.storage(storage).shared ? '' : site.node(on).name;
    const defaults = {
      content: 'images',
      format: 'raw',
      parent: null,
      sizeBytes: 1024,
      allocatedBytes: 1024,
    } as const;
    site.actualState.volumes.put({
      ...defaults,
      volid,
      storage,
      vmid,
      node,
      ctime: secondsAgo(site, hoursAgo),
      ...fields,
    });
  };

export const removeVolume =
  (volid: string, on = 0): Step =>
  ({ actualState: { volumes }, nodes }) =>
    volumes.free(volumes.find(nodes[on] ?? '', volid) ?? assert.fail(volid));

/** Adds a task without its effect. One with the status `running` does not end. */
export const logTask =
  (type: string, vmid: number, { on = 0, hoursAgo = 0, status = 'OK' } = {}): Step =>
  (site) => {
    const { tasks } = site.actualState;
    const atMs = secondsAgo(site, hoursAgo) * 1000;
    const task = tasks.start(site.node(on).name, type, String(vmid), atMs);
    if (status !== 'running') tasks.finish(task, atMs, status);
    tasks.sortByStart();
  };

export const clearTasks: Step = (site) => site.actualState.tasks.clear();

export const setOption =
  (vmid: number, key: string, value: string): Step =>
  (site) =>
    setFieldBackedKey(site.guest(vmid), key, value) || site.guest(vmid).config.set(key, value);

/** Adds a snapshot of a guest's current settings and these further ones. */
export const putSnapshot =
  (vmid: number, name: string, settings: Record<string, string> = {}, hoursAgo = 1): Step =>
  (site) => {
    const guest = site.guest(vmid);
    const snapshot: SimSnapshot = {
      takenAtSeconds: secondsAgo(site, hoursAgo),
      description: '',
      includesMemory: false,
      parent: null,
      config: new Map([...guest.config, ...Object.entries(settings)]),
    };
    guest.snapshots.set(name, snapshot);
  };

/** Changes the rows of a list that have these values. */
export const editWhere = (reader: ReaderName, match: object, fields: object): Step =>
  editRows(reader, (row) =>
    Object.entries(match).every(([key, value]) => row[key] === value) ? fields : {},
  );

/** Adds a row that cannot be parsed to a list. */
export const addBrokenRow =
  (reader: ReaderName, pattern = /./): Step =>
  (site) =>
    site.responseEdits.set(reader, (rows, path) => (pattern.test(path) ? [...(rows as object[]), {}] : rows));

/** Omits a guest from the cluster's list, as the role `NoAccess` does. */
export const hideGuest =
  (vmid: number): Step =>
  (site) =>
    site.responseEdits.set('resources', (rows) =>
      (rows as { vmid?: number }[]).filter((row) => row.vmid !== vmid),
    );

export const loseThirdNode: Step = [powerOff(2), wait(20_000)];

/** Acts as an administrator in Proxmox. */
export const administer =
  (work: (admin: ReturnType<typeof guestLives>, site: Site) => unknown): Step =>
  (site) =>
    work(guestLives(site), site);

/** Returns the ID of the oldest backup with a VMID. */
export function firstBackup({ actualState }: Site, vmid: number): string {
  return (
    actualState.volumes.listByGuest(vmid).find(({ backup }) => backup)?.volid ?? assert.fail('no backup')
  );
}

/** Asks whether Free Space offers a volume of the first node. One that is plainly in use gets the code `unlisted`. */
export const freeVolume =
  (target: string | ((site: Site) => string)): Attempt =>
  (site) => {
    const volid = typeof target === 'string' ? target : target(site);
    const path = `/intent/clusters/sim/storages/${volid.split(':')[0]}/reclaimable?node=${site.nodes[0]}`;
    return answerOf<ReclaimableSpace>(site.send('GET', path), ({ volumes, kept, notes }) => {
      assert.doesNotMatch(JSON.stringify([kept, notes]), /pvesm free|--delete/);
      if (volumes.some(({ volume }) => volume === volid)) return { code: null, warnings: notes };
      return kept.find(({ volume }) => volume === volid) ?? { code: 'unlisted' };
    });
  };
