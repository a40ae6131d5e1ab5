import { parseDisks } from '../../../../base/guestDisk.ts';
import { storageOfVolume } from '../../../../base/volumeId.ts';
import { orNull } from '../../../../http/orNull.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import { type CheckResult, warning } from '../findings/checkResult.ts';
import { restoreMessages } from './restoreMessages.ts';

/** Finds the files that a guest's settings name and a node lacks. Proxmox notices them only at the start. */

type Settings = Readonly<Record<string, string>>;

/** Returns the drives whose ISO image is missing. Rejects with `HttpFailure`. */
export async function findMissingImages(
  probe: ClusterProbe,
  node: string,
  settings: Settings,
): Promise<string[]> {
  const keys: string[] = [];
  for (const { key, role, volume } of parseDisks(settings)) {
    const isImage = role === 'cdrom' && /^[^:/]+:iso\//.test(volume);
    if (isImage && (await hasFile(probe, node, volume, 'iso')) === false) keys.push(key);
  }
  return keys;
}

/** Warns of missing ISO images and of a missing hookscript. Rejects with `HttpFailure`. */
export async function missingFileFindings(
  probe: ClusterProbe,
  node: string,
  settings: Settings,
): Promise<CheckResult[]> {
  const keys = (await findMissingImages(probe, node, settings)).join(', ');
  const findings =
    keys === '' ? [] : [warning('iso_missing', restoreMessages.imageMissing.finding({ keys, node }))];
  const { hookscript: volume } = settings;
  if (volume === undefined) return findings;
  const exists = await hasFile(probe, node, volume, 'snippets');
  if (exists === false)
    findings.push(warning('hookscript_missing', restoreMessages.hookscriptMissing.finding({ volume, node })));
  if (exists === null)
    findings.push(warning('hookscript_unknown', restoreMessages.hookscriptUnknown.finding({ volume, node })));
  return findings;
}

/** Returns `null` if that is unknown. */
async function hasFile(
  probe: ClusterProbe,
  node: string,
  volume: string,
  content: 'iso' | 'snippets',
): Promise<boolean | null> {
  const storage = storageOfVolume(volume);
  const row = (await probe.facts()).storages.find(
    (other) => other.storage === storage && other.node === node,
  );
  if (row === undefined || !row.available || !row.content.includes(content)) return false;
  const files = await orNull(probe.storageFiles(node, storage, content));
  if (files === null) return null;
  if (files.some(({ volid }) => volid === volume)) return true;
  // Proxmox silently omits snippets without this privilege.
  return content === 'iso' || (await probe.holdsPrivilege(`/storage/${storage}`, 'Datastore.Allocate'))
    ? false
    : null;
}
