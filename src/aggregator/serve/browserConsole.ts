import { createHash, randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { brotliCompress, constants, gzip } from 'node:zlib';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { apiErrorMessages } from './apiErrorMessages.ts';
import { notFound, ReplyError } from './replyError.ts';

/** Serves the files of the browser console and the manual at `/ui/`. They contain no data, so they need no credential. */

/** The build puts the files next to the program. */
const folder = fileURLToPath(
  new URL(import.meta.url.endsWith('.ts') ? '../../../dist/web/' : 'web/', import.meta.url),
);

const manualPolicy =
  "default-src 'none'; style-src 'self' 'unsafe-inline'; img-src 'self'; frame-ancestors 'none'";

const contentTypes: Readonly<Record<string, string>> = {
  '.js': 'text/javascript; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
  '.html': 'text/html; charset=utf-8',
  '.yaml': 'text/plain; charset=utf-8',
  '.png': 'image/png',
  '.ttf': 'font/ttf',
  '.svg': 'image/svg+xml',
};

const encoders = {
  // The highest level takes seconds, so the server's packages have `.br` files that were compressed in advance.
  br: (bytes: Buffer) =>
    promisify(brotliCompress)(bytes, { params: { [constants.BROTLI_PARAM_QUALITY]: 6 } }),
  gzip: (bytes: Buffer) => promisify(gzip)(bytes),
};
type Encoding = keyof typeof encoders | undefined;

interface Asset {
  readonly body: Buffer;
  readonly etag: string;
}

/** Registers the console's page and files. All of its URLs are relative, so that a proxy can add a path prefix. */
export function registerBrowserConsole(app: FastifyInstance): void {
  const assets = new Map<string, Promise<Asset | null>>();
  const load = async (name: string, encoding: Encoding): Promise<Asset | null> => {
    const key = `${name} ${encoding}`;
    if (!assets.has(key))
      assets.set(
        key,
        readAsset(name, encoding).catch(() => null),
      );
    const asset = (await assets.get(key)) ?? null;
    if (asset === null) assets.delete(key);
    return asset;
  };
  async function serve({ url, headers }: FastifyRequest, reply: FastifyReply): Promise<FastifyReply> {
    const [pathname = ''] = url.split('?', 1);
    if (pathname === '/ui') return reply.redirect('ui/');
    if (pathname === '/ui/manual') return reply.redirect('manual/');
    // The router ignores a trailing slash, so this path does not reach the manual's route.
    if (pathname === '/ui/manual/') return reply.redirect('README.html');
    const [, name, extension] = /^\/ui\/([\w-]*(\.[a-z]+)?)$/.exec(pathname) ?? [];
    if (name === undefined) throw notFound();
    if (extension === undefined) {
      if (!existsSync(path.join(folder, 'main.js')))
        throw ReplyError.detail(404, apiErrorMessages.consoleMissing());
      return sendPage(reply);
    }
    return sendAsset(name, headers, reply);
  }

  async function serveManual({ url, headers }: FastifyRequest, reply: FastifyReply): Promise<FastifyReply> {
    const [pathname = ''] = url.split('?', 1);
    const name = /^\/ui\/(manual\/(?:[\w-]+\/)?\w[\w.-]*)$/.exec(pathname)?.[1];
    if (name === undefined) throw notFound();
    return sendAsset(`../${name}`, headers, reply.header('content-security-policy', manualPolicy));
  }

  async function sendAsset(
    name: string,
    headers: FastifyRequest['headers'],
    reply: FastifyReply,
  ): Promise<FastifyReply> {
    const type = contentTypes[path.extname(name)];
    const accepted = headers['accept-encoding']?.split(',').map((item) => item.trim()) ?? [];
    const encoding = (['br', 'gzip'] as const).find((candidate) => accepted.includes(candidate));
    const asset = type === undefined ? null : await load(name, encoding);
    if (asset === null) throw notFound();
    reply.headers({
      'content-type': type,
      'cache-control': 'no-cache',
      etag: asset.etag,
      vary: 'accept-encoding',
    });
    if (headers['if-none-match'] === asset.etag) return reply.code(304).send();
    if (encoding !== undefined) reply.header('content-encoding', encoding);
    return reply.send(asset.body);
  }
  for (const url of ['/ui', '/ui/:name'])
    app.get(url, { config: { isPublic: true }, exposeHeadRoute: true }, serve);
  app.get('/ui/manual/*', { config: { isPublic: true }, exposeHeadRoute: true }, serveManual);
}

async function readAsset(name: string, encoding: Encoding): Promise<Asset> {
  const file = path.join(folder, name);
  const isPrecompressed = encoding === 'br' && existsSync(`${file}.br`);
  const bytes = await readFile(isPrecompressed ? `${file}.br` : file);
  const body = encoding === undefined || isPrecompressed ? bytes : await encoders[encoding](bytes);
  return { body, etag: `"${createHash('sha256').update(body).digest('base64url')}"` };
}

/** The toolkit's controls and the terminal add style elements, for which they read the nonce from the page. */
function sendPage(reply: FastifyReply): FastifyReply {
  const nonce = randomBytes(18).toString('base64');
  const policy = [
    "default-src 'none'",
    "script-src 'self'",
    `style-src 'self' 'nonce-${nonce}'`,
    "font-src 'self'",
    // For a VM's screen and cursor.
    "img-src 'self' data:",
    "connect-src 'self'",
    "base-uri 'none'",
    "form-action 'none'",
    "frame-ancestors 'none'",
  ].join('; ');
  return reply
    .header('content-security-policy', policy)
    .type('text/html; charset=utf-8')
    .send(`<!DOCTYPE html>
<html lang="en">
<head>
<meta charset="UTF-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<meta property="csp-nonce" content="${nonce}">
<title>Proxbox</title>
<link rel="icon" href="icon.svg">
<link rel="stylesheet" href="main.css">
<script defer src="startup.js"></script>
<script type="module" src="main.js"></script>
</head>
<body><noscript>${apiErrorMessages.consoleNeedsScripts()}</noscript></body>
</html>
`);
}
