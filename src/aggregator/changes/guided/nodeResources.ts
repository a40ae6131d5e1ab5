import * as z from 'zod';
import { compareNatural } from '../../../base/text.ts';
import type { NodeResources, TemplateCatalog } from '../../../contract/intent/guidedChanges.ts';
import { parsePveRows, pveText } from '../../../pve/values.ts';
import type { ClusterApi } from '../clusterAccess.ts';
import { snapshotFormat } from '../guest/volumes.ts';
import { storageChoices } from '../operations/storageChoices.ts';
import type { ClusterProbe } from '../probe/clusterProbe.ts';

/** Lists the available storages and the bridges of a node. Rejects with `HttpFailure`. */
export async function readNodeResources(probe: ClusterProbe, node: string): Promise<NodeResources> {
  const [facts, networks] = await Promise.all([
    probe.factsWithFreeSpace(node, ({ content }) => content.some((type) => type !== 'backup')),
    probe.bridges(node),
  ]);
  const rows = facts.storages.filter((row) => row.node === node && row.available);
  return {
    storages: storageChoices(rows, null).map((choice) => {
      const row = rows.find(({ storage }) => storage === choice.value);
      return { ...choice, content: [...(row?.content ?? [])], disk_format: snapshotFormat(row?.type) };
    }),
    bridges: networks?.bridges ?? [],
  };
}

const catalogRow = z.object({ template: z.string().min(1), headline: pveText, section: pveText });

/** Reads a node's copy of the template catalog, with plain distributions first. Rejects with `HttpFailure`. */
export async function readTemplateCatalog(api: ClusterApi, node: string): Promise<TemplateCatalog> {
  const data = await api.get(`/nodes/${encodeURIComponent(node)}/aplinfo`);
  return {
    templates: [...parsePveRows(catalogRow, Array.isArray(data) ? data : []).rows]
      .sort(
        (a, b) =>
          Number(b.section === 'system') - Number(a.section === 'system') ||
          compareNatural(a.template, b.template),
      )
      .map(({ template, headline }) => ({ filename: template, description: headline })),
  };
}
