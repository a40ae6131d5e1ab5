import type { Server, Socket } from 'node:net';
import type { ResolvedConfig } from '../aggregator/config/config.ts';
import type { OpenedAggregator } from '../aggregator/openAggregator.ts';
import { type Clock, delay } from '../base/clock.ts';
import type { Disposable } from '../base/lifecycle.ts';
import type { Logger } from '../base/logger.ts';
import { waitWithTimeout } from '../base/waitWithTimeout.ts';
import { claimAddress, removeSocketFolder, siblingAddress } from '../client/sharing/localSocket.ts';
import { openSecureChannel, type SecureChannel } from '../client/sharing/secureChannel.ts';
import {
  type AggregatorMessage,
  isLaterVersion,
  type JoinMessage,
  joinMessageSchema,
} from '../client/sharing/sharingProtocol.ts';
import { describeError } from './describeError.ts';
import type { Sharing } from './embeddedInput.ts';

/** The aggregator's side of being shared by all of a user's editor windows. */

/** How often to check whether an upload or a request that changes something has ended. */
const busyCheckMs = 250;

/** The actor of a reload in the journal. */
const reloadActor = '(editor settings)';

export interface SharedAggregatorHostOptions {
  readonly aggregator: OpenedAggregator;
  readonly sharing: Sharing;
  readonly clock: Clock;
  readonly logger: Logger;
  /** How long runs may continue after the last window has closed. */
  readonly activeRunsTimeoutMs: number;
  /** Ends the process. */
  readonly stop: (reason: string) => void;
}

interface AttachedWindow {
  readonly channel: SecureChannel<JoinMessage, AggregatorMessage>;
  readonly version: string;
  /** Whether the window's settings differ from the defaults. */
  readonly sets: Readonly<Record<'thresholds' | 'locations', boolean>>;
  /** `null` if this version cannot read the configuration of the window's version. */
  readonly config: ResolvedConfig | null;
}

/**
 * Admits the windows that have the key, applies their settings, and ends the process after the last one, or for a later
 * version. It never ends the process during a change.
 */
export class SharedAggregatorHost {
  readonly #options: SharedAggregatorHostOptions;
  readonly #socketPath: string;
  /** In the order in which they joined. A window joins again when its settings change. */
  readonly #windows = new Set<AttachedWindow>();
  #server: Server | null = null;
  /** From the last window that joined with current secrets, even if it has closed. */
  #currentSecrets: Pick<ResolvedConfig, 'notifications' | 'backupServers'> | null = null;
  #pendingWrites = 0;
  #isHeldByStarter = true;
  #hasEnded = false;
  #reloads: Promise<unknown> = Promise.resolve();
  #orphanTimer: Disposable | null = null;

  constructor(options: SharedAggregatorHostOptions) {
    this.#options = options;
    this.#socketPath = siblingAddress(options.sharing.address);
  }

  /** Starts to serve the windows and the HTTP API, unless another process has the address. */
  async listen(): Promise<void> {
    const { aggregator, sharing } = this.#options;
    this.#server = await claimAddress(sharing.address);
    if (this.#server === null) return;
    process.once('exit', () => removeSocketFolder(sharing.address));
    aggregator.app.server.on('request', ({ method }, response) => {
      if (method === 'GET') return;
      this.#pendingWrites += 1;
      response.once('close', () => {
        this.#pendingWrites -= 1;
      });
    });
    const listening = aggregator.app.listen({ path: this.#socketPath });
    this.#reloads = listening;
    this.#server.on('connection', (socket) => void this.#serve(socket));
    await listening;
  }

  /** Lets the process end without a window. The window that started it has joined or given up by then. */
  releaseStarter(): void {
    this.#isHeldByStarter = false;
    void this.#endIfUnneeded();
  }

  /** Sends a line of the log to all windows. Returns `false` if there is none. */
  log(line: string): boolean {
    for (const { channel } of this.#windows) channel.send({ kind: 'log', line });
    return this.#windows.size > 0;
  }

  /** Releases the address, so that a window can start the next process, and detaches all windows. */
  close(): void {
    this.#hasEnded = true;
    this.#server?.close();
    this.#orphanTimer?.dispose();
    for (const { channel } of this.#windows) channel.dispose();
    this.#windows.clear();
  }

  async #serve(socket: Socket): Promise<void> {
    const { key } = this.#options.sharing;
    const channel = await openSecureChannel<JoinMessage, AggregatorMessage>(
      socket,
      'aggregator',
      key,
      joinMessageSchema,
    );
    const message = await channel?.receive();
    if (channel === null || message == null) return;
    try {
      if (!this.#hasEnded) await this.#attach(channel, message);
    } catch (error) {
      channel.send({ kind: 'refused', reason: describeError(error).lines.join(' ') });
    }
    channel.dispose();
  }

  /** Resolves when the window has closed. */
  async #attach(channel: AttachedWindow['channel'], message: JoinMessage): Promise<void> {
    const { version, apiKey } = this.#options.sharing;
    const { thresholds = {}, locations = [] } = message.config;
    const window = {
      channel,
      version: message.version,
      config: this.#resolve(message),
      sets: { thresholds: Object.keys(thresholds).length > 0, locations: locations.length > 0 },
    };
    if (!message.hasOutdatedSecrets) this.#currentSecrets = window.config ?? this.#currentSecrets;
    this.#windows.add(window);
    this.#orphanTimer?.dispose();
    this.#orphanTimer = null;
    try {
      // A later version is served only while a change is in progress.
      await waitWithTimeout(this.#endIfUnneeded(), this.#options.clock, busyCheckMs);
      await this.#reload();
      this.#retryRejected();
      if (message.seizesChannels) void this.#options.aggregator.notifications.seizeChannels();
      channel.send({ kind: 'joined', version, pid: process.pid, socketPath: this.#socketPath, apiKey });
      while ((await channel.receive()) !== null);
    } finally {
      void this.#detach(window);
    }
  }

  async #detach(window: AttachedWindow): Promise<void> {
    this.#windows.delete(window);
    void this.#endIfUnneeded();
    await this.#reload().catch((error: unknown) =>
      this.#options.logger.error('could not apply the settings of the remaining windows', { error }),
    );
  }

  /** A user who enters the same token again, or reloads the window, has probably repaired it in Proxmox. */
  #retryRejected(): void {
    const { collector } = this.#options.aggregator;
    for (const { key } of collector.readers)
      if (collector.records(key)?.clusters[0]?.freshness.error?.code === 'unauthorized')
        void collector.refresh(key);
  }

  #resolve({ version, config }: JoinMessage): ResolvedConfig | null {
    const { sharing } = this.#options;
    try {
      return sharing.resolve(config);
    } catch (error) {
      if (version === sharing.version) throw error;
      return null;
    }
  }

  /**
   * Applies the settings of the window that joined last among those of the latest version. A window with the default
   * thresholds or locations does not replace those of another profile.
   */
  #reload(): Promise<unknown> {
    const apply = async (): Promise<void> => {
      const windows = [...this.#windows].filter((window) => window.config !== null);
      const { config, version } = latestOf(windows) ?? {};
      if (config == null) return;
      const configWith = (name: keyof AttachedWindow['sets']): ResolvedConfig =>
        windows.findLast((window) => window.version === version && window.sets[name])?.config ?? config;
      const { notifications, backupServers } = this.#currentSecrets ?? config;
      const { thresholds } = configWith('thresholds');
      const { locations } = configWith('locations');
      const { changed } = await this.#options.aggregator.reload(
        { ...config, notifications, backupServers, thresholds, locations },
        reloadActor,
      );
      if (changed.length > 0) this.#options.logger.info('reloaded the configuration', { changed });
    };
    this.#reloads = this.#reloads.then(apply, apply);
    return this.#reloads;
  }

  async #endIfUnneeded(): Promise<void> {
    const { clock, activeRunsTimeoutMs, stop } = this.#options;
    const isOrphaned = (): boolean => this.#windows.size === 0 && !this.#isHeldByStarter;
    if (this.#hasEnded || (!isOrphaned() && this.#successor() === null)) return;
    if (isOrphaned())
      this.#orphanTimer ??= clock.setTimeout(
        () => stop('active runs did not finish in time'),
        activeRunsTimeoutMs,
      );
    await this.#waitForChanges();
    const version = this.#successor();
    if (version !== null) {
      for (const { channel } of this.#windows) channel.send({ kind: 'superseded', version });
      stop(`version ${version} takes over`);
    } else if (isOrphaned()) stop('the last window closed');
  }

  /** Returns the version of the window that should replace this process, if any. */
  #successor(): string | null {
    const version = latestOf([...this.#windows])?.version;
    return version !== undefined && isLaterVersion(version, this.#options.sharing.version) ? version : null;
  }

  async #waitForChanges(): Promise<void> {
    const { aggregator, clock } = this.#options;
    for (;;) {
      const intent = aggregator.changes?.intent;
      await intent?.allSettled();
      // An upload cannot continue without a window.
      const isUploading = this.#windows.size > 0 && intent?.uploads.hasActive === true;
      if (this.#pendingWrites === 0 && !isUploading) return;
      await delay(clock, busyCheckMs);
    }
  }
}

/** Returns the last of the windows that have the latest version. */
function latestOf(windows: readonly AttachedWindow[]): AttachedWindow | undefined {
  return windows.findLast(({ version }) => !windows.some((other) => isLaterVersion(other.version, version)));
}
