import type { Socket } from 'node:net';
import { type AggregatorHostOptions, type EmbeddedAggregator, readyDeadlineMs } from '../aggregatorHost.ts';
import { startChildService } from '../childService.ts';
import { reach } from './demoAddress.ts';
import { hear, type KeeperMessage, keeperMessageSchema, say } from './demoMessages.ts';

/** The simulator starts, then the aggregator, and each has its own deadline. */
const joinDeadlineMs = 2 * readyDeadlineMs + 5_000;

const endDeadlineMs = 5_000;

export interface JoinOptions extends AggregatorHostOptions {
  /** Called when another window ended the demo on purpose, so that this one does not start it again. */
  readonly onRemoved: () => void;
}

/** What this window asked for last. Joining and ending take turns, so that neither overtakes the other. */
let lastTurn: Promise<unknown> = Promise.resolve();

function inTurn<T>(work: () => Promise<T>): Promise<T> {
  const turn = lastTurn.then(work);
  lastTurn = turn.catch(() => undefined);
  return turn;
}

/** Joins the demo at an address, and starts it where none runs. Disposing leaves it running for other windows and for a reload. */
export function joinDemo(address: string, options: JoinOptions): Promise<EmbeddedAggregator> {
  return inTurn(async () => {
    const socket = (await reach(address)) ?? (await startKeeper(address, options));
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

/** Ends the demo at an address for all windows, if one runs. Whoever joins afterwards finds a new one. */
export function endDemo(address: string): Promise<void> {
  return inTurn(async () => {
    const socket = await reach(address);
    if (socket === null) return;
    socket.setTimeout(endDeadlineMs, () => socket.destroy()).resume();
    say(socket, { kind: 'end' });
    await closingOf(socket);
  });
}

async function startKeeper(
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
  if (socket === null) throw new Error('the demo ended as soon as it was started');
  return socket;
}

function join(
  socket: Socket,
  { logger, onRemoved }: JoinOptions,
): Promise<Extract<KeeperMessage, { kind: 'joined' }>> {
  return new Promise((resolve, reject) => {
    const fail = (reason: string): void => {
      clearTimeout(deadline);
      reject(new Error(reason));
      socket.destroy();
    };
    const deadline = setTimeout(
      () => fail(`the demo was not ready within ${joinDeadlineMs / 1000} s`),
      joinDeadlineMs,
    );
    socket.once('close', () => fail('the demo ended before it was ready'));
    hear(socket, keeperMessageSchema, (message) => {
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
