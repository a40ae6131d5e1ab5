import type { Socket } from 'node:net';
import { tryConnect } from '../../client/sharing/localSocket.ts';
import { type AggregatorHostOptions, type EmbeddedAggregator, readyTimeoutMs } from '../aggregatorHost.ts';
import { startChildService } from '../childService.ts';
import { childServiceMessages } from '../childServiceMessages.ts';
import { type HostMessage, hostMessageSchema, onMessage, sendMessage } from './demoProtocol.ts';

/** A window's client for the shared demo. It joins the demo host, and starts or stops it as needed. */

/** The simulator and the aggregator start one after the other, each with its own timeout. */
const joinTimeoutMs = 2 * readyTimeoutMs + 5_000;

const endTimeoutMs = 5_000;

export interface JoinOptions extends AggregatorHostOptions {
  /** Called when another window stops the demo, so that this window does not restart it. */
  readonly onRemoved: () => void;
}

/** Join and stop requests are serialized, so that they take effect in order. */
let queueTail: Promise<unknown> = Promise.resolve();

function enqueue<T>(work: () => Promise<T>): Promise<T> {
  const result = queueTail.then(work);
  queueTail = result.catch(() => undefined);
  return result;
}

/** Joins the demo, and starts it if necessary. Disposing the result leaves it running for other windows and reloads. */
export function joinDemo(address: string, options: JoinOptions): Promise<EmbeddedAggregator> {
  return enqueue(async () => {
    const socket = (await tryConnect(address)) ?? (await startHost(address, options));
    const exited = waitForClose(socket);
    const { access, actor } = await join(socket, options);
    return {
      ...access,
      lastActor: actor,
      saveActor: (chosen) => sendMessage(socket, { kind: 'actAs', actor: chosen }),
      exited,
      dispose: () => socket.destroySoon(),
    };
  });
}

/** Stops the demo for all windows, if it is running. The next window to join starts a new one. */
export function stopDemo(address: string): Promise<void> {
  return enqueue(async () => {
    const socket = await tryConnect(address);
    if (socket === null) return;
    socket.setTimeout(endTimeoutMs, () => socket.destroy()).resume();
    sendMessage(socket, { kind: 'end' });
    await waitForClose(socket);
  });
}

async function startHost(address: string, { programFolder, logger }: AggregatorHostOptions): Promise<Socket> {
  await startChildService({
    script: `${programFolder}/demo.js`,
    args: [address],
    input: undefined,
    logger,
    label: 'demo',
    readyTimeoutMs,
    outlivesParent: true,
  });
  const socket = await tryConnect(address);
  if (socket === null) throw new Error(childServiceMessages.exited({ name: 'demo' }));
  return socket;
}

function join(
  socket: Socket,
  { logger, onRemoved }: JoinOptions,
): Promise<Extract<HostMessage, { kind: 'joined' }>> {
  return new Promise((resolve, reject) => {
    const fail = (reason: string): void => {
      clearTimeout(joinTimer);
      reject(new Error(reason));
      socket.destroy();
    };
    const joinTimer = setTimeout(
      () => fail(childServiceMessages.startTimeout({ name: 'demo', seconds: joinTimeoutMs / 1000 })),
      joinTimeoutMs,
    );
    socket.once('close', () => fail(childServiceMessages.exited({ name: 'demo' })));
    onMessage(socket, hostMessageSchema, (message) => {
      if (message.kind === 'log') return logger.debug(message.line);
      if (message.kind === 'removed') return onRemoved();
      if (message.kind === 'failed') return fail(message.reason);
      clearTimeout(joinTimer);
      resolve(message);
    });
    sendMessage(socket, { kind: 'join' });
  });
}

function waitForClose(socket: Socket): Promise<void> {
  return new Promise((resolve) => socket.once('close', () => resolve()));
}
