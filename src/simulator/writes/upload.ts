import { PveError, parameterError } from '../pveError.ts';
import type { Stage } from '../world/workers.ts';
import { requireStorage, requireStorageOnNode } from './diskWrites.ts';
import { fileExtensions, fileRules, fileVolume, normalizeFilename } from './imageFiles.ts';
import type { WriteRoute } from './writeContext.ts';

/** The upload of an image or template. The receiving node runs the task, which overwrites an existing file. */
export const uploadRoute: WriteRoute = {
  method: 'POST',
  template: '/nodes/{node}/storage/{storage}/upload',
  isHandledLocally: true,
  privileges: [{ path: '/storage/{storage}', privileges: ['Datastore.AllocateTemplate'] }],
  rules: fileRules,
  handle(context) {
    const { view, live, user, params, file } = context;
    const { node = '', storage = '' } = context.parameters;
    const { volumes, timings, release, nodes } = view.cluster;
    const content = params.content === 'iso' || params.content === 'import' ? params.content : 'vztmpl';
    const filename = normalizeFilename(params.filename ?? '');
    if ('checksum' in params !== 'checksum-algorithm' in params)
      throw parameterError({ checksum: "missing property - 'checksum-algorithm' requires this property" });
    const target = requireStorage(context, storage);
    requireStorageOnNode(target, node);
    if (file === undefined) throw new PveError(500, 'missing temporary file name\n');
    if (
      !fileExtensions[content].test(filename) ||
      (/\.tar$/i.test(filename) && Number.parseInt(release.version, 10) < 9)
    )
      throw parameterError({ filename: 'wrong file extension' });
    if (!target.content.split(',').includes(content))
      throw new PveError(500, `storage '${storage}' does not support '${content}' content\n`);
    if (nodes.get(node)?.power !== 'on')
      throw new PveError(500, `can't activate storage '${storage}' on node '${node}'\n`);
    const copy: Stage['run'] = (task, nowMs) => {
      if (params.checksum !== undefined && params.checksum.toLowerCase() !== file.checksum)
        throw new Error(`checksum mismatch: got '${file.checksum}' != expect '${params.checksum}'`);
      if (filename.endsWith('.qcow2') && file.magic !== 'QFI\xfb')
        throw new Error("qemu-img: Could not open '/var/tmp/pveupload-0': Image is not in qcow2 format");
      const volume = fileVolume(target, node, { content, filename, sizeBytes: file.sizeBytes }, nowMs);
      const existing = volumes.find(node, volume.volid);
      if (existing !== undefined) volumes.free(existing);
      volumes.add(volume);
      task.log.push(
        `target node: ${node}`,
        `file size is: ${file.sizeBytes}`,
        'finished file import successfully',
      );
    };
    return live.workers.start(
      {
        node: view.node.name,
        user,
        type: 'imgcopy',
        id: '',
        lockedVmids: [],
        isLocal: true,
        durationMs: 2 * timings.secondMs,
        stages: [{ fraction: 1, run: copy }],
      },
      view.nowMs,
    ).upid;
  },
};
