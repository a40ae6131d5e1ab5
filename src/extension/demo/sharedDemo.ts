import type { Socket } from 'node:net';
import { type AggregatorHostOptions, type EmbeddedAggregator, readyDeadlineMs } from '../aggregatorHost.ts';
import { startChildService } from '../childService.ts';
import { childServiceMessages } from '../childServiceMessages.ts';
import { reach } from './demoAddress.ts';
import { hear, type HostMessage, hostMessageSchema, say } from './demoMessages.ts';

/** A window's client for the shared demo. It joins the demo host, and starts or stops it as needed. */

/** The simulator and the aggregator start one after the other, each with its own timeout. */
const joinDeadlineMs = 2 * readyDeadlineMs + 5_000;

const endDeadlineMs = 5_000;

export interface JoinOptions extends AggregatorHostOptions {
  /** Called when another window stops the demo, so that this window does not restart it. */
  readonly onRemoved: () => void;
}

/** Join and stop requests are serialized, so that they take effect in order. */
let lastTurn: Promise<unknown> = Promise.resolve();

function inTurn<T>(work: () => Promise<T>): Promise<T> {
  const turn = lastTurn.then(work);
  lastTurn = turn.catch(() => undefined);
  return turn;
}

/** Joins the demo, and starts it if necessary. Disposing the result leaves it running for other windows and reloads. */
export function joinDemo(address: string, options: JoinOptions): Promise<EmbeddedAggregator> {
  return inTurn(async () => {
    const socket = (await reach(address)) ?? (await startHost(address, options));
    const ended = closingOf(socket);
    const { access, actor } = await join(socket, options);
    return {
      ...access,
      lastActor: actor,
      noteActor: (chosen) => say(socket, { kind: 'actAs', actor: chosen }),
      ended,
      dispose: () => socket.destroySoon(),
    };
  });
}

/** Stops the demo for all windows, if it is running. The next window to join starts a new one. */
export function endDemo(address: string): Promise<void> {
  return inTurn(async () => {
    const socket = await reach(address);
    if (socket === null) return;
    socket.setTimeout(endDeadlineMs, () => socket.destroy()).resume();
    say(socket, { kind: 'end' });
    await closingOf(socket);
  });
}

async function startHost(
  address: string,
  { programFolder, logger }: AggregatorHostOptions,
): Promise<Socket> {
  await startChildService({
    script: `${programFolder}/demo.js`,
    args: [address],
    input: undefined,
    logger,
    label: 'demo',
    readyDeadlineMs,
    outlivesParent: true,
  });
  const socket = await reach(address);
  if (socket === null) throw new Error(childServiceMessages.exited({ name: 'demo' }));
  return socket;
}

function join(
  socket: Socket,
  { logger, onRemoved }: JoinOptions,
): Promise<Extract<HostMessage, { kind: 'joined' }>> {
  return new Promise((resolve, reject) => {
    const fail = (reason: string): void => {
      clearTimeout(deadline);
      reject(new Error(reason));
      socket.destroy();
    };
    const deadline = setTimeout(
      () => fail(childServiceMessages.startTimeout({ name: 'demo', seconds: joinDeadlineMs / 1000 })),
      joinDeadlineMs,
    );
    socket.once('close', () => fail(childServiceMessages.exited({ name: 'demo' })));
    hear(socket, hostMessageSchema, (message) => {
      if (message.kind === 'log') return logger.debug(message.line);
      if (message.kind === 'removed') return onRemoved();
      if (message.kind === 'failed') return fail(message.reason);
      clearTimeout(deadline);
      resolve(message);
    });
    say(socket, { kind: 'join' });
  });
}

function closingOf(socket: Socket): Promise<void> {
  return new Promise((resolve) => socket.once('close', () => resolve()));
}
