import type { StorageFile } from '../../facts/cluster/clusterProbe.ts';
import { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';

/** Reads the cluster as it will be after the downloads and pools of a document. */
export class DocumentProbe extends ClusterProbe {
  readonly newPools: string[] = [];
  /** `node` is `null` on shared storage. */
  readonly newFiles: { readonly node: string | null; readonly volid: string }[] = [];

  override async pools(): Promise<readonly string[] | null> {
    return (await super.pools())?.concat(this.newPools) ?? null;
  }

  override async storageFiles(
    ...[node, storage, content]: Parameters<ClusterProbe['storageFiles']>
  ): Promise<readonly StorageFile[]> {
    const added = this.newFiles.filter(
      (file) => (file.node ?? node) === node && file.volid.startsWith(`${storage}:${content}/`),
    );
    return [
      ...(await super.storageFiles(node, storage, content)),
      ...added.map(({ volid }) => ({ volid, sizeBytes: null })),
    ];
  }
}
