// Starts the editor host with an extra route, `POST /mint-key`. A browser workbench encrypts the secrets of extensions with a
// key made of two halves: its own, and the one that this route returns. Without the route, secrets are lost when the page
// closes. Plain JavaScript, so that it runs on the Node version of any editor host.
//
// Usage: node editorProgram.mjs SERVER_MAIN [options of the editor host]
import { randomBytes, timingSafeEqual } from 'node:crypto';
import { once } from 'node:events';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';

/** @import { IncomingMessage, ServerResponse } from 'node:http' */

/**
 * @typedef {object} EditorServer
 * @property {(request: IncomingMessage, response: ServerResponse) => void} handleRequest
 * @property {(request: IncomingMessage, socket: import('node:stream').Duplex) => void} handleUpgrade
 * @property {() => void} dispose
 */

const keyBytes = 32;

const [serverMain] = process.argv.splice(2, 1);
const { values: options } = parseArgs({
  args: process.argv.slice(2),
  strict: false,
  options: {
    host: { type: 'string' },
    port: { type: 'string' },
    'server-data-dir': { type: 'string' },
    'connection-token-file': { type: 'string' },
  },
});
const dataDir = options['server-data-dir'];
if (serverMain === undefined || typeof dataDir !== 'string')
  throw new Error('SERVER_MAIN and --server-data-dir are required.');
const keyDir = path.join(dataDir, 'data');
const tokenFile = options['connection-token-file'];
const token = tokenFile === undefined ? null : readFileSync(String(tokenFile), 'utf8').trim();

/**
 * Returns the server's half of the key. It is stored next to the settings and extensions, so that it has the same
 * lifetime.
 */
function readKeyHalf() {
  const file = path.join(keyDir, 'secret-key-half');
  mkdirSync(keyDir, { recursive: true });
  try {
    writeFileSync(file, randomBytes(keyBytes), { flag: 'wx', mode: 0o600 });
  } catch (error) {
    if (/** @type {NodeJS.ErrnoException} */ (error).code !== 'EEXIST') throw error;
  }
  return readFileSync(file);
}

/**
 * Whether a request has the same origin and the connection token cookie of an authenticated workbench.
 * @param {IncomingMessage} request
 */
function isAuthenticated({ headers }) {
  if (headers.origin !== undefined && headers.origin !== `http://${headers.host}`) return false;
  if (token === null) return true;
  const cookie = /(?:^|;\s*)vscode-tkn=([^;]*)/.exec(headers.cookie ?? '')?.[1] ?? '';
  const given = Buffer.from(cookie);
  const expected = Buffer.from(token);
  return given.length === expected.length && timingSafeEqual(given, expected);
}

// This variable makes the editor host export its API instead of starting immediately.
process.env.CODE_SERVER_PARENT_PID = String(process.pid);
const { loadCodeWithNls } = await import(pathToFileURL(serverMain).href);
delete process.env.CODE_SERVER_PARENT_PID;
/** @type {{ createServer(address: unknown): Promise<EditorServer> }} */
const code = await loadCodeWithNls();

const server = createServer();
/**
 * Resolves when the editor host accepts requests.
 * @type {Promise<EditorServer>}
 */
const editor = once(server, 'listening').then(async () => {
  const host = await code.createServer(server.address());
  process.on('exit', () => host.dispose());
  return host;
});
server.on('request', async (request, response) => {
  if (request.method !== 'POST' || request.url !== '/mint-key') {
    (await editor).handleRequest(request, response);
    return;
  }
  if (isAuthenticated(request)) response.writeHead(200, { 'cache-control': 'no-store' }).end(readKeyHalf());
  else response.writeHead(403).end();
});
server.on('upgrade', async (request, socket) => (await editor).handleUpgrade(request, socket));
server.on('error', (error) => {
  process.stderr.write(`${error.message}\n`);
  process.exit(1);
});
server.listen({ host: options.host, port: Number(options.port) });
