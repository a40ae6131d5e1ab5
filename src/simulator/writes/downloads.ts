import { createHash } from 'node:crypto';
import { flag, required, text } from '../parameters.ts';
import { PveError, parameterError } from '../pveError.ts';
import { nodeFromPath } from '../routes/route.ts';
import { templateCatalog } from '../world/templateCatalog.ts';
import type { Stage } from '../world/workers.ts';
import { requireStorage } from './diskWrites.ts';
import { fileExtensions, fileRules, fileVolume, normalizeFilename } from './imageFiles.ts';
import { requirePrivileges, type WriteContext, type WriteRoute } from './writeContext.ts';

const sizeBytes = 200 * 1024 ** 2;

/** Downloads of images and templates. Nothing is fetched. For checksums, the content of a file is its URL. */
export const downloadRoutes: readonly WriteRoute[] = [
  {
    method: 'POST',
    template: '/nodes/{node}/storage/{storage}/download-url',
    rules: {
      url: required(text({ pattern: /^https?:\/\/.*$/ })),
      ...fileRules,
      compression: text(),
      'verify-certificates': flag,
    },
    handle(context) {
      const { url = '', content, filename = '' } = context.params;
      if (!context.hasPrivilege('/', 'Sys.Modify'))
        requirePrivileges(context, { path: '/nodes/{node}', privileges: ['Sys.AccessNetwork'] });
      const name = normalizeFilename(filename);
      return startDownload(
        context,
        context.parameters.storage ?? '',
        content === 'iso' || content === 'import' ? content : 'vztmpl',
        name,
        url,
      );
    },
  },
  {
    method: 'POST',
    template: '/nodes/{node}/aplinfo',
    rules: { storage: required(text()), template: required(text({ maxLength: 255 })) },
    handle(context) {
      const entry = templateCatalog.find(({ template }) => template === context.params.template);
      if (entry === undefined) throw parameterError({ template: 'no such template' });
      return startDownload(context, context.params.storage ?? '', 'vztmpl', entry.template, entry.location);
    },
  },
];

function startDownload(
  context: WriteContext,
  storage: string,
  content: keyof typeof fileExtensions,
  filename: string,
  url: string,
): string {
  const { view, live, user, params } = context;
  const { volumes, timings } = view.cluster;
  requirePrivileges(context, { path: `/storage/${storage}`, privileges: ['Datastore.AllocateTemplate'] });
  const target = requireStorage(context, storage);
  if (!target.content.split(',').includes(content))
    throw new PveError(500, `storage '${storage}' is not configured for content-type '${content}'\n`);
  if (!fileExtensions[content].test(filename)) throw parameterError({ filename: 'wrong file extension' });
  const node = nodeFromPath(context).name;
  const volid = `${storage}:${content}/${filename}`;
  const begin: Stage['run'] = (task) => {
    if (params.compression !== undefined && content !== 'iso')
      throw new Error(`decompression not supported for ${content}`);
    task.log.push(`downloading ${url} to ${volid}`);
    if (volumes.find(node, volid) !== undefined)
      throw new Error(`refusing to override existing file '${volid}'`);
  };
  const finish: Stage['run'] = (task, nowMs) => {
    const actual = createHash(params['checksum-algorithm'] ?? 'sha256')
      .update(url)
      .digest('hex');
    if (params.checksum !== undefined && params.checksum.toLowerCase() !== actual)
      throw new Error(`checksum mismatch: got '${actual}' != expect '${params.checksum}'`);
    volumes.add(fileVolume(target, node, { content, filename, sizeBytes }, nowMs));
    task.log.push(`download of '${url}' to '${volid}' finished`);
  };
  return live.workers.start(
    {
      node,
      user,
      type: 'download',
      id: filename,
      lockedVmids: [],
      isLocal: true,
      durationMs: 10 * timings.secondMs,
      stages: [
        { fraction: 0, run: begin },
        { fraction: 1, run: finish },
      ],
    },
    view.nowMs,
  ).upid;
}
