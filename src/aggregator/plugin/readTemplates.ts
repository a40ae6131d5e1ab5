import { forEachBounded } from '../../base/forEachBounded.ts';
import { parseDisks, sizeGibOf } from '../../base/guestDisk.ts';
import type { PluginContainerTemplate, PluginVmTemplate } from '../../contract/plugin/pluginPageRoutes.ts';
import { pveApi } from '../../pve/api/pveApi.ts';
import { displayValue } from '../changes/checks/settings/guestChanges.ts';
import { ClusterProbe } from '../changes/facts/cluster/clusterProbe.ts';
import type { ClusterApi } from '../changes/facts/clusterAccess.ts';

/** Reads the templates for the NetBox plugin's _Templates_ tab. Both functions reject with `HttpFailure`. */

const inFlightLimit = 4;

/** Lists the VM templates, without secrets. A template on an offline node has no details. */
export async function readVmTemplates(api: ClusterApi): Promise<PluginVmTemplate[]> {
  const probe = new ClusterProbe(api);
  const { guests, nodes } = await probe.facts();
  const templates: PluginVmTemplate[] = [];
  await forEachBounded(
    [...guests.values()],
    inFlightLimit,
    async ({ vmid, kind, template, node, name, status, memoryBytes }) => {
      if (!template || kind !== 'qemu' || node === null) return;
      const isOffline = nodes.some((candidate) => candidate.name === node && candidate.online === false);
      const config = isOffline ? {} : (await probe.guestConfig(node, kind, vmid)).values;
      const disks = parseDisks(config);
      const totalGib = disks
        .filter(({ role }) => role === 'data')
        .reduce((sum, disk) => sum + (sizeGibOf(disk) ?? 0), 0);
      templates.push({
        source_vmid: vmid,
        name,
        target_node: node,
        status,
        memory_mb: memoryBytes === null ? null : Math.round(memoryBytes / 1024 ** 2),
        maxdisk_bytes: isOffline ? null : Math.round(totalGib * 1024 ** 3),
        tags: config.tags ?? null,
        description: displayValue('description', config.description ?? null),
        cloud_init_drives: disks.filter(({ role }) => role === 'cloudInit').map(({ key }) => key),
        cicustom: displayValue('cicustom', config.cicustom ?? null),
      });
    },
  );
  return templates.sort((a, b) => a.source_vmid - b.source_vmid);
}

/** Lists the container templates of the available storages. A volume that several nodes have is listed once. */
export async function readContainerTemplates(api: ClusterApi): Promise<PluginContainerTemplate[]> {
  const { storages } = await new ClusterProbe(api).facts();
  const locations = new Map(
    storages
      .filter(({ available, content }) => available && content.includes('vztmpl'))
      .map((row) => [row.shared ? row.storage : `${row.node}/${row.storage}`, row]),
  );
  const templates = new Map<string, PluginContainerTemplate>();
  await forEachBounded([...locations.values()], inFlightLimit, async ({ node, storage }) => {
    const { rows } = await pveApi.storageContent.read(api, { node, storage, content: 'vztmpl' });
    for (const { volid, size } of rows) templates.set(volid, { volid, storage, size });
  });
  return [...templates.values()].sort((a, b) => a.volid.localeCompare(b.volid));
}
