import { compareNatural } from '../../../../../base/text.ts';
import type { GuestKind } from '../../../../../contract/intent/guestPayload.ts';
import type { CreationSource, CreationSources } from '../../../../../contract/intent/guidedChanges.ts';
import { HttpFailure } from '../../../../../http/httpFailure.ts';
import { planFindingMessages } from '../../../checks/documentEntries/planFindingMessages.ts';
import type { StorageFacts } from '../../../facts/cluster/clusterFacts.ts';
import type { ClusterProbe } from '../../../facts/cluster/clusterProbe.ts';
import { guidedChangeMessages } from './guidedChangeMessages.ts';

/**
 * Lists the templates of a guest type, followed by the ISO images or container templates. A storage that cannot be read
 * is reported in `problems`. Rejects with `HttpFailure` when the cluster cannot be read.
 */
export async function listCreationSources(probe: ClusterProbe, kind: GuestKind): Promise<CreationSources> {
  const { guests, storages, nodes } = await probe.facts();
  const [content, type] = kind === 'qemu' ? (['iso', 'iso'] as const) : (['vztmpl', 'ostemplate'] as const);
  const templates = [...guests.values()]
    .filter((guest) => guest.template && guest.kind === kind)
    .sort((a, b) => compareNatural(a.name ?? '', b.name ?? ''))
    .map(({ vmid, name, node }): CreationSource => ({ type: 'template', vmid, name, node }));
  const offlineNodes = new Set(nodes.filter(({ online }) => online !== true).map(({ name }) => name));
  const problems = new Set<string>();
  const files = new Map<string, { readonly sizeBytes: number | null; readonly nodes: string[] }>();
  const read = async (rows: readonly StorageFacts[]): Promise<void> => {
    const usable = rows.filter(({ available, node }) => available && !offlineNodes.has(node));
    const { node, storage } = usable[0] ?? rows[0] ?? { node: '', storage: '' };
    if (usable.length === 0) {
      problems.add(
        offlineNodes.has(node)
          ? guidedChangeMessages.nodeUnreachable({ node })
          : guidedChangeMessages.storageUnavailable({ storage, node }),
      );
      return;
    }
    try {
      for (const { volid, sizeBytes } of await probe.storageFiles(node, storage, content))
        files.set(volid, {
          sizeBytes,
          nodes: [...(files.get(volid)?.nodes ?? []), ...usable.map((row) => row.node)],
        });
    } catch (error) {
      if (!(error instanceof HttpFailure)) throw error;
      problems.add(planFindingMessages.filesUnreadable({ storage, node, error: error.message }));
    }
  };
  // A shared storage has the same files on every node, so one request is enough.
  const storagesByLocation = new Map<string, StorageFacts[]>();
  for (const row of storages.filter((candidate) => candidate.content.includes(content))) {
    const key = row.shared ? row.storage : `${row.node}/${row.storage}`;
    storagesByLocation.set(key, [...(storagesByLocation.get(key) ?? []), row]);
  }
  await Promise.all([...storagesByLocation.values()].map(read));
  const images = [...files]
    .sort(
      ([a], [b]) => compareNatural(a.slice(a.indexOf('/')), b.slice(b.indexOf('/'))) || compareNatural(a, b),
    )
    .map(
      ([volume, file]): CreationSource => ({
        type,
        volume,
        size_bytes: file.sizeBytes,
        nodes: file.nodes.sort(compareNatural),
      }),
    );
  return { sources: [...templates, ...images], problems: [...problems].sort(compareNatural) };
}
