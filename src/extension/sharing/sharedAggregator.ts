import { createHash, randomBytes } from 'node:crypto';
import type { Socket } from 'node:net';
import path from 'node:path';
import { delay, systemClock } from '../../base/clock.ts';
import { productVersion } from '../../base/productVersion.ts';
import { FolderNotPrivateError, localAddress, tryConnect } from '../../client/sharing/localSocket.ts';
import {
  handshakeTimeoutMs,
  openSecureChannel,
  type SecureChannel,
} from '../../client/sharing/secureChannel.ts';
import {
  type AggregatorMessage,
  aggregatorMessageSchema,
  isLaterVersion,
  type JoinMessage,
} from '../../client/sharing/sharingProtocol.ts';
import type { AggregatorConfigInput } from '../../contract/config/aggregatorConfig.ts';
import {
  type AggregatorHostOptions,
  type EmbeddedAggregator,
  readyTimeoutMs,
  startSharedAggregator,
} from '../aggregatorHost.ts';
import { ChildErrors } from '../childErrors.ts';
import { childServiceMessages } from '../childServiceMessages.ts';
import type { ProxySetting } from '../settings/proxySetting.ts';
import { tryLock, unlock } from './windowLock.ts';

/** A window's side of the aggregator that all of a user's windows share for one direct connection. */

/** Another window's start can time out before this window's begins. */
const attachTimeoutMs = 2 * readyTimeoutMs + 5_000;
const retryDelayMs = 100;

/** A process that is just ending also fails a handshake, so one failure does not prove that it is a foreign one. */
const maxFailures = 3;

/** One handshake can also time out because the machine was suspended. */
const handshakesUntilHung = 2;

/** What a window needs from the shared aggregator. */
export interface AttachRequest {
  readonly connectionId: string;
  readonly actor: string;
  readonly config: AggregatorConfigInput;
  readonly proxy?: ProxySetting;
  /** Whether another window has stored secrets that this one does not know. */
  readonly hasOutdatedSecrets?: boolean | undefined;
  /** Whether a remote machine may have written the window's settings. */
  readonly isRemote?: boolean | undefined;
}

/** A window's attachment. `exited` also resolves after it is disposed, which leaves the process to the other windows. */
export interface Attachment extends EmbeddedAggregator {
  readonly pid: number;
  /** The version of the process. */
  readonly version: string;
}

export interface SharedAggregatorOptions extends Omit<AggregatorHostOptions, 'proxy'> {
  /** A folder that all of the user's windows share. */
  readonly userFolder: string;
  /** Called when the process ends to make way for a later version. The window should attach again. */
  readonly onSuperseded?: () => void;
  /** The version of this window and its programs. */
  readonly version?: string;
  /** How long to leave the start to a window of a later version. Default: 15 seconds. */
  readonly successorTimeoutMs?: number;
}

/** Where the windows that make the same request meet, and the key with which they prove it. */
interface MeetingPoint {
  readonly address: string;
  readonly key: string;
}

/**
 * Derives the key and the address from the connection's tokens, and from every setting that decides where they are sent
 * or that needs a restart. No further secret is needed, and a window with another token, address, certificate setting
 * or proxy can neither reach nor reconfigure the process. It gets its own.
 */
export function meetingPointOf(userFolder: string, request: AttachRequest): MeetingPoint {
  const { connectionId, actor, proxy, config } = request;
  const { clusters, store, netbox, history, callDeadlineMs } = config;
  const identity = [userFolder, connectionId, actor, proxy, clusters, store, netbox, history, callDeadlineMs];
  return toMeetingPoint(
    createHash('sha256')
      .update(JSON.stringify([...identity, hidesOutages(config)]))
      .digest('hex'),
  );
}

/** Whether the channels omit unreachable clusters. That is set in the connection's entry, which remote settings can replace. */
function hidesOutages({ notifications }: AggregatorConfigInput): boolean {
  return notifications?.channels?.some((channel) => channel.notifyWhenUnreachable === false) === true;
}

/**
 * A process with a replaced token or channel can live on for a run or an outdated tab. It must not remain the sender, so
 * the window that joins last decides, unless its own secrets are outdated or remote settings would hide outages.
 */
function seizesChannels({ hasOutdatedSecrets, isRemote, config }: AttachRequest): boolean {
  return hasOutdatedSecrets !== true && !(isRemote === true && hidesOutages(config));
}

function toMeetingPoint(key: string): MeetingPoint {
  return { key, address: localAddress('shared', [key]) };
}

/** Attaches a window to the shared aggregator of one connection, and starts the process if no other window does. */
export class SharedAggregator {
  readonly #options: SharedAggregatorOptions;
  readonly #version: string;
  /** Whether the last process, or its announced successor, had a later version than this window. */
  #isOutdated = false;

  constructor(options: SharedAggregatorOptions) {
    this.#options = options;
    this.#version = options.version ?? productVersion;
  }

  /** Attaches to the process. If another program occupies its address, this window runs one that is not shared. */
  async attach(request: AttachRequest): Promise<Attachment> {
    const { userFolder, logger } = this.#options;
    const point = meetingPointOf(userFolder, request);
    const shared = await this.#attachAt(point, request).catch((error: unknown) => {
      if (error instanceof FolderNotPrivateError) return null;
      throw error;
    });
    if (shared !== null) return shared;
    logger.warn(
      'Another program occupies the address of the shared aggregator, so this window runs its own',
      {
        address: point.address,
      },
    );
    this.#isOutdated = false;
    const own = await this.#attachAt(toMeetingPoint(randomBytes(32).toString('hex')), request);
    if (own === null) throw new Error(childServiceMessages.exited({ name: 'aggregator' }));
    return own;
  }

  /** Returns `null` if the process at the address does not have the key. */
  async #attachAt(point: MeetingPoint, request: AttachRequest): Promise<Attachment | null> {
    const { userFolder, successorTimeoutMs = 15_000 } = this.#options;
    const lock = path.join(userFolder, 'starting', point.address.replace(/^.*proxbox-|\W/g, ''));
    const startedMs = systemClock.monotonicMs();
    for (let failures = 0; failures < maxFailures; await delay(systemClock, retryDelayMs)) {
      const elapsedMs = systemClock.monotonicMs() - startedMs;
      if (elapsedMs > attachTimeoutMs) throw startTimeoutError();
      const socket = await tryConnect(point.address);
      const mayStart = !this.#isOutdated || elapsedMs > successorTimeoutMs;
      if (socket === null && !(mayStart && tryLock(lock, readyTimeoutMs))) continue;
      const attachment = await (socket === null
        ? this.#start(point, request).finally(() => unlock(lock))
        : this.#join(socket, point, request));
      if (attachment !== null) return attachment;
      failures += 1;
    }
    return null;
  }

  async #start(point: MeetingPoint, request: AttachRequest): Promise<Attachment | null> {
    // Another window may have finished its start just before this one got the lock.
    const existing = await tryConnect(point.address);
    if (existing !== null) return this.#join(existing, point, request);
    const { config, actor, proxy } = request;
    const sharing = { ...point, version: this.#version };
    const child = await startSharedAggregator(config, actor, sharing, { ...this.#options, proxy });
    try {
      const socket = await tryConnect(point.address);
      return socket === null ? null : await this.#join(socket, point, request);
    } finally {
      child.dispose();
    }
  }

  /** Returns `null` if the handshake fails, or if the process ends first. */
  async #join(socket: Socket, point: MeetingPoint, request: AttachRequest): Promise<Attachment | null> {
    const channel = await openSecureChannel<AggregatorMessage, JoinMessage>(
      socket,
      'window',
      point.key,
      aggregatorMessageSchema,
    );
    if (channel === null) return null;
    channel.send({
      kind: 'join',
      version: this.#version,
      config: request.config,
      hasOutdatedSecrets: request.hasOutdatedSecrets === true,
      seizesChannels: seizesChannels(request),
    });
    return new Promise((resolve, reject) => {
      const fail = (error: Error): void => {
        reject(error);
        channel.dispose();
      };
      const timer = systemClock.setTimeout(() => fail(startTimeoutError()), readyTimeoutMs);
      let isAttached = false;
      let check: Promise<void> | null = null;
      const exited = this.#listen(channel, (message) => {
        timer.dispose();
        if (message.kind === 'refused') return fail(new Error(message.reason));
        this.#isOutdated = isLaterVersion(message.version, this.#version);
        if (message.kind === 'superseded') return isAttached ? this.#options.onSuperseded?.() : undefined;
        isAttached = true;
        const { version, pid, socketPath, apiKey } = message;
        resolve({
          url: 'http://localhost',
          socketPath,
          identities: [{ actor: request.actor, apiKey }],
          simulatorAdmin: null,
          pid,
          version,
          exited,
          endIfHung: () =>
            (check ??= this.#endIfHung(point, pid, () => isAttached).finally(() => {
              check = null;
            })),
          dispose() {
            isAttached = false;
            channel.dispose();
          },
        });
      }).then((lastError) => {
        timer.dispose();
        resolve(null);
        if (isAttached && lastError !== undefined)
          this.#options.logger.warn('The shared aggregator process ended', { reason: lastError });
        isAttached = false;
      });
    });
  }

  /** The open channel proves that the ID still belongs to the process. */
  async #endIfHung({ address, key }: MeetingPoint, pid: number, isAttached: () => boolean): Promise<void> {
    const { logger } = this.#options;
    try {
      for (let attempt = 0; attempt < handshakesUntilHung; attempt += 1)
        if (!(await isSilent(address, key)) || !isAttached()) return;
      logger.warn('The shared aggregator process does not respond, so it is replaced', { pid });
      process.kill(pid, 'SIGKILL');
    } catch (error) {
      logger.debug('Failed to check the shared aggregator process', { error });
    }
  }

  /**
   * Logs the process's output, and passes on its other messages until the channel closes. Returns the last error in
   * the output, or `undefined` if the process announced its end.
   */
  async #listen(
    channel: SecureChannel<AggregatorMessage, JoinMessage>,
    listener: (message: Exclude<AggregatorMessage, { kind: 'log' }>) => void,
  ): Promise<string | null | undefined> {
    const errors = new ChildErrors();
    let isAnnounced = false;
    for (let message = await channel.receive(); message !== null; message = await channel.receive()) {
      isAnnounced ||= message.kind === 'superseded';
      if (message.kind !== 'log') listener(message);
      else {
        errors.add(message.line);
        this.#options.logger.debug(`[aggregator] ${message.line}`);
      }
    }
    return isAnnounced ? undefined : errors.last;
  }
}

/** Returns whether a process has the address, but lets a handshake time out. One that is ending fails it at once. */
async function isSilent(address: string, key: string): Promise<boolean> {
  const socket = await tryConnect(address);
  if (socket === null) return false;
  const startedMs = systemClock.monotonicMs();
  const channel = await openSecureChannel(socket, 'window', key, aggregatorMessageSchema);
  channel?.dispose();
  return channel === null && systemClock.monotonicMs() - startedMs > handshakeTimeoutMs / 2;
}

function startTimeoutError(): Error {
  return new Error(childServiceMessages.startTimeout({ name: 'aggregator', seconds: readyTimeoutMs / 1000 }));
}
