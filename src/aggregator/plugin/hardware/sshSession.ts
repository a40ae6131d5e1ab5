import { createHash } from 'node:crypto';
import type { Client, ServerHostKeyAlgorithm } from 'ssh2';
import { socketErrorOf } from '../../../http/socketErrors.ts';
import { hardwareDiscoveryMessages } from './hardwareDiscoveryMessages.ts';

/** Runs commands on a node over SSH, with a verified host key. */

/** An SSH server and the credentials for it. */
export interface SshTarget {
  readonly host: string;
  readonly port: number;
  readonly username: string;
  /** The host key that the server must present, as `SHA256:…`. */
  readonly fingerprint: string;
  readonly privateKey: string | null;
  readonly password: string | null;
}

export interface CommandResult {
  readonly isSuccess: boolean;
  readonly stdout: string;
  readonly stderr: string;
}

export type RunCommand = (command: string) => Promise<CommandResult>;

/** A failed SSH session. The message gives the reason and contains no secrets. */
export class SshError extends Error {
  readonly code: 'hostKey' | 'login' | 'connection' | 'output';

  constructor(code: SshError['code'], message: string) {
    super(message);
    this.code = code;
  }
}

const connectTimeoutMs = 10_000;
const maxOutputBytes = 1024 * 1024;

/** A server presents only the host key of the negotiated algorithm, so each family is tried to find the pinned key. */
const hostKeyFamilies: readonly ServerHostKeyAlgorithm[][] = [
  ['ssh-ed25519'],
  ['ecdsa-sha2-nistp256', 'ecdsa-sha2-nistp384', 'ecdsa-sha2-nistp521'],
  ['rsa-sha2-512', 'rsa-sha2-256'],
];

/**
 * Logs in, runs `work` and closes the connection. Credentials are sent only after the server has presented the pinned
 * host key.
 *
 * @param signal ends the session; it must include a timeout
 * @throws SshError
 */
export async function withSshSession<T>(
  target: SshTarget,
  signal: AbortSignal,
  work: (run: RunCommand) => Promise<T>,
): Promise<T> {
  const presentedFingerprints: string[] = [];
  for (const algorithms of hostKeyFamilies) {
    // Loaded on demand: most aggregators never open an SSH connection.
    const client = new (await import('ssh2')).default.Client();
    let onAbort = (): void => undefined;
    const sessionFailure = new Promise<never>((_resolve, reject) => {
      onAbort = () => reject(new SshError('connection', hardwareDiscoveryMessages.timeout()));
      client.on('error', (error) => reject(toSshError(error, target)));
      client.on('close', () =>
        reject(new SshError('connection', hardwareDiscoveryMessages.connectionClosed())),
      );
    });
    signal.addEventListener('abort', onAbort);
    try {
      if (signal.aborted) onAbort();
      await Promise.race([sessionFailure, connect(client, target, algorithms, presentedFingerprints)]);
      return await Promise.race([sessionFailure, work((command) => exec(client, command))]);
    } catch (error) {
      if (!(error instanceof SshError) || error.code !== 'hostKey') throw error;
    } finally {
      signal.removeEventListener('abort', onAbort);
      client.destroy();
    }
  }
  throw new SshError(
    'hostKey',
    hardwareDiscoveryMessages.hostKeyMismatch({
      fingerprint: presentedFingerprints[0] ?? hardwareDiscoveryMessages.noSupportedKey(),
    }),
  );
}

function connect(
  client: Client,
  target: SshTarget,
  serverHostKey: ServerHostKeyAlgorithm[],
  presentedFingerprints: string[],
): Promise<void> {
  const { host, port, username, privateKey, password } = target;
  const pinned = target.fingerprint
    .trim()
    .replace(/^sha256:/i, '')
    .replace(/=+$/, '');
  return new Promise((resolve, reject) => {
    client.once('ready', resolve);
    try {
      client.connect({
        host,
        port,
        username,
        ...(privateKey === null ? {} : { privateKey }),
        ...(password === null ? {} : { password }),
        readyTimeout: connectTimeoutMs,
        algorithms: { serverHostKey },
        hostVerifier: (key: Buffer): boolean => {
          const digest = createHash('sha256').update(key).digest('base64').replace(/=+$/, '');
          presentedFingerprints.push(`SHA256:${digest}`);
          return digest === pinned;
        },
      });
    } catch {
      reject(new SshError('login', hardwareDiscoveryMessages.invalidPrivateKey()));
    }
  });
}

function toSshError(
  { message, level, code = '' }: Error & { readonly level?: string; readonly code?: string },
  { host, port }: SshTarget,
): SshError {
  if (/host denied|no matching host key/i.test(message)) return new SshError('hostKey', message);
  if (level === 'client-authentication')
    return new SshError('login', hardwareDiscoveryMessages.loginRejected());
  const reason =
    socketErrorOf(code)?.describe({ endpoint: `${host.includes(':') ? `[${host}]` : host}:${port}` }) ??
    message;
  return new SshError('connection', hardwareDiscoveryMessages.connectionFailed({ reason }));
}

function exec(client: Client, command: string): Promise<CommandResult> {
  return new Promise((resolve, reject) => {
    client.exec(command, (error, channel) => {
      if (error !== undefined)
        return reject(
          new SshError('connection', hardwareDiscoveryMessages.commandRejected({ reason: error.message })),
        );
      const output = { stdout: [] as Buffer[], stderr: [] as Buffer[] };
      let bytes = 0;
      const collect = (chunks: Buffer[]) => (chunk: Buffer) => {
        bytes += chunk.length;
        if (bytes <= maxOutputBytes) chunks.push(chunk);
        else reject(new SshError('output', hardwareDiscoveryMessages.outputTooLarge({ command })));
      };
      channel.on('data', collect(output.stdout));
      channel.stderr.on('data', collect(output.stderr));
      channel.on('close', (code: unknown) =>
        resolve({
          isSuccess: code === 0,
          stdout: Buffer.concat(output.stdout).toString(),
          stderr: Buffer.concat(output.stderr).toString(),
        }),
      );
    });
  });
}
