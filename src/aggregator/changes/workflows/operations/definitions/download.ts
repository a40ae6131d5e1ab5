import { redactedPath, redactUrls } from '../../../../../base/redactUrls.ts';
import { checksumAlgorithms } from '../../../../../contract/operate/downloads.ts';
import { downloadMessages } from '../../../../../contract/operate/optionValidationMessages.ts';
import { type DownloadOptions, downloadKinds } from '../../../../../contract/operate/preparations.ts';
import { nodePath } from '../../../../../pve/api/paths.ts';
import type { PveParams } from '../../../../../pve/pveClient.ts';
import { listRunningTasks } from '../../../execution/tasks/listTasks.ts';
import { ClusterProbe } from '../../../facts/cluster/clusterProbe.ts';
import { type NodeSubject, nodes } from '../nodeSubject.ts';
import type { Operation, StepBlocker } from '../operation.ts';
import type { OperationCall } from '../sendOperationCall.ts';
import { offlineBlocker } from './nodePower.ts';

const taskTypes = ['download'];

/** Returns an operation that makes a node download a file. */
export function downloadOperation(name: keyof typeof downloadKinds): Operation<NodeSubject, DownloadOptions> {
  const { content } = downloadKinds[name];
  return {
    subjectKind: nodes,
    taskTypes,
    taskId: ({ filename }) => filename,
    isCancellable: true,
    // A file with this name proves nothing, because another user may have created it.
    isVerifiedByTask: true,
    isInDesiredState: () => false,
    successMessage: ({ filename, storage }) => downloadMessages.downloaded({ filename, storage }),
    redactOptions: (options) => ({ ...options, url: options.url && redactUrls(options.url) }),
    blocker: (subject, options, api) =>
      options.url?.endsWith(redactedPath) === true
        ? { code: 'url_not_stored', message: downloadMessages.urlNotStored() }
        : (offlineBlocker(subject) ?? targetBlocker(subject.node, content, options, new ClusterProbe(api))),
    call({ node }, { storage, filename, url, checksum, compression }): OperationCall {
      const path = nodePath(node);
      if (url === undefined) return { path: `${path}/aplinfo`, params: { storage, template: filename } };
      const verification: PveParams =
        checksum === undefined
          ? {}
          : { checksum, 'checksum-algorithm': checksumAlgorithms[checksum.length] ?? '' };
      return {
        path: `${path}/storage/${storage}/download-url`,
        params: { url, content, filename, ...verification, ...(compression && { compression }) },
      };
    },
  };
}

/** Returns why a file cannot be downloaded or uploaded to a storage now. Rejects with `HttpFailure`. */
export async function targetBlocker(
  node: string,
  content: 'iso' | 'vztmpl' | 'import',
  { storage, filename }: DownloadOptions,
  probe: ClusterProbe,
): Promise<StepBlocker | null> {
  const { api } = probe;
  const facts = await probe.facts();
  const target = facts.storages.find((row) => row.node === node && row.storage === storage);
  if (target?.available !== true || !target.content.includes(content))
    return {
      code: 'storage_unavailable',
      message: downloadMessages.storageUnsuitable({ node, storage, content }),
    };
  if (/\.tar$/i.test(filename) && (await probe.isOlderThan(node, '9.0')) === true)
    return { code: 'format_unsupported', message: downloadMessages.plainTarUnsupported({ node }) };
  // Proxmox looks for the file only when a download starts, so the slower of two downloads would replace the other.
  const writers = facts.nodes.filter(
    ({ name, online }) => name === node || (target.shared && online === true),
  );
  for (const { name } of writers) {
    if ((await listRunningTasks(api, { node: name, vmid: filename, types: taskTypes })).length > 0)
      return { code: 'download_in_progress', message: downloadMessages.inProgress({ node: name, filename }) };
  }
  const volume = `${storage}:${content}/${filename}`;
  return (await probe.storageFiles(node, storage, content)).some(({ volid }) => volid === volume)
    ? { code: 'file_exists', message: downloadMessages.fileExists({ volume }) }
    : null;
}
