import { type Clock, delay } from '../../../base/clock.ts';
import { HttpFailure } from '../../../http/httpFailure.ts';
import { mayHaveHappened, mayHaveStartedTask } from '../../../pve/mayHaveHappened.ts';
import { findTasks, settleMs } from '../apply/findTask.ts';
import { followTask, nodeOfUpid } from '../apply/followTask.ts';
import { RunPaused } from '../apply/runLost.ts';
import type { ClusterApi, IntentCluster } from '../intentCluster.ts';
import type { ChangeEnd } from '../judgeOutcome.ts';
import { proxmoxSays } from './proxmoxSays.ts';
import { sendRemoval } from './sendRemoval.ts';
import { sendVerb } from './sendVerb.ts';
import type { Subject, SubjectName } from './subject.ts';
import type { Verb } from './verb.ts';
import { judgeOrder, type OrderEnd, refused, unknown } from './verbEnd.ts';

export interface OrderOptions {
  readonly cluster: IntentCluster;
  readonly clock: Clock;
  /** Pause between looks, milliseconds. */
  readonly pauseMs: number;
  /** How long a task or the guest may be out of sight or behind, milliseconds. */
  readonly patienceMs: number;
  readonly isStopped: () => boolean;
  /** Whether somebody called it off. */
  readonly isCancelled: () => Promise<boolean>;
  /** Gets the UPID as soon as it is known, and the progress afterwards. */
  readonly onTask: (upid: string, progress: number | null) => Promise<void>;
}

/** How often a task whose answer was lost is looked for. */
const looksForLost = 5;

/** How often after an error: Proxmox writes down that a task begins before it can answer so. */
const looksAfterError = 2;

/** How much longer the pauses are after a restart of our server: nobody waits at the screen, and it may take minutes. */
const slowly = 5;

/** Sends an order once, follows its task and judges by the guest. What was lost on the way is looked up, never sent again. */
export async function giveOrder<Of extends Subject, Options>(
  verb: Verb<Of, Options>,
  wanted: Options,
  subject: Of,
  options: OrderOptions,
): Promise<ChangeEnd> {
  const { cluster, clock } = options;
  let call: Awaited<ReturnType<typeof verb.call>>;
  try {
    call = await verb.call(subject, wanted, cluster.api);
  } catch (error) {
    if (!(error instanceof HttpFailure)) throw error;
    return refused(`${proxmoxSays(error.message)} Nothing was done.`);
  }
  const sentMs = clock.now();
  let upid: unknown;
  try {
    upid = await sendVerb(cluster, call);
  } catch (error) {
    if (!(error instanceof HttpFailure)) throw error;
    // Where there is no task, an error is the end.
    const isOpen = mayHaveHappened(error) || (verb.taskTypes.length > 0 && mayHaveStartedTask(error));
    if (!isOpen) return refused(`${proxmoxSays(error.message)} Nothing was done.`);
    const heard = mayHaveHappened(error) ? 'nothing' : 'error';
    return findOrder(verb, wanted, { subject, sentMs, why: error.message, heard }, options);
  }
  return followOrder(verb, wanted, { subject, sentMs, upid }, options);
}

export interface SentOrder {
  readonly subject: SubjectName;
  /** When it was sent, by our clock, milliseconds. */
  readonly sentMs: number;
}

/** Follows the task of an order to its end and judges by the guest. */
export async function followOrder<Of extends Subject, Options>(
  verb: Verb<Of, Options>,
  wanted: Options,
  { subject, sentMs, upid }: SentOrder & { readonly upid: unknown },
  options: OrderOptions,
): Promise<ChangeEnd> {
  const { cluster } = options;
  const { api } = cluster;
  if (verb.taskTypes.length === 0)
    return judgeOrder(verb, wanted, { state: 'ok', warnings: 0 }, { ...options, api, subject, sentMs });
  if (nodeOfUpid(upid) === null) return unknown('Proxmox named no task');
  const task = String(upid);
  let isCalledOff = false;
  await options.onTask(task, null);
  const end = await followTask(api, task, {
    clock: options.clock,
    pauseMs: options.pauseMs,
    patienceMs: options.patienceMs,
    isStopped: options.isStopped,
    onLook: async (progress) => {
      await options.onTask(task, progress);
      if (isCalledOff || verb.isCancellable !== true || !(await options.isCancelled())) return;
      isCalledOff = true;
      const node = encodeURIComponent(nodeOfUpid(task) ?? '');
      // Whether it was ended in time tells the task itself.
      await sendRemoval(cluster, `/nodes/${node}/tasks/${encodeURIComponent(task)}`).catch(() => undefined);
    },
  });
  if (end.state === 'unknown' && options.isStopped()) throw new RunPaused(task);
  return judgeOrder(verb, wanted, end, { ...options, api, subject, sentMs });
}

/**
 * What is known of an order without a task of its own: Proxmox answered with an error, which may hide one; it has not answered, and
 * may begin with it later, as it does while its workers wait for a storage; or our server stopped, and nobody knows whether it was
 * sent at all.
 */
export type Heard = 'error' | 'nothing' | 'stopped';

/**
 * Looks up what became of an order. After a stop of our server it is looked for as long as Proxmox may still begin with it, so that
 * "nothing was done" stays true.
 */
export async function findOrder<Of extends Subject, Options>(
  verb: Verb<Of, Options>,
  wanted: Options,
  order: SentOrder & { readonly why: string; readonly heard: Heard },
  options: OrderOptions,
): Promise<ChangeEnd> {
  const { clock } = options;
  const { api } = options.cluster;
  const { subject, sentMs, heard } = order;
  const { vmid, node } = subject;
  let end: OrderEnd = { state: 'unknown', message: order.why };
  const hasTask = verb.taskTypes.length > 0 && vmid !== null && node !== null;
  const isAbandoned = heard === 'stopped';
  const looks = !hasTask ? 1 : heard === 'error' ? looksAfterError : looksForLost;
  const beganMs = clock.monotonicMs();
  for (let look = 1; ; look += 1) {
    try {
      if (hasTask) {
        const call = { node, vmid, types: verb.taskTypes, sentMs };
        const { upids, isSure } = await findTasks(api, call, clock.now());
        const [upid] = upids;
        if (upid !== undefined) return await followOrder(verb, wanted, { ...order, upid }, options);
        if (isSure) end = withoutTask(heard, order.why);
      }
      if (isAbandoned && (await isDone(verb, wanted, order, api, clock))) break;
    } catch (error) {
      if (!(error instanceof HttpFailure)) throw error;
      // The next look may be answered.
    }
    // The clock may have gone back since it was sent.
    const sinceSentMs = Math.max(clock.now() - sentMs, clock.monotonicMs() - beganMs);
    if (isAbandoned ? sinceSentMs >= settleMs : look >= looks) break;
    if (options.isStopped()) throw new RunPaused(verb.on.label(subject) ?? 'it');
    await delay(clock, options.pauseMs * (isAbandoned ? slowly : 1));
  }
  return judgeOrder(verb, wanted, end, { ...options, ...order, api });
}

/** Whether it is as wanted by now. Rejects with `HttpFailure` when it cannot be read. */
async function isDone<Of extends Subject, Options>(
  verb: Verb<Of, Options>,
  wanted: Options,
  { subject, sentMs }: SentOrder,
  api: ClusterApi,
  clock: Clock,
): Promise<boolean> {
  const now = await verb.on.read(api, subject);
  return now === null
    ? verb.isSoWhenGone === true
    : verb.isSo(now, wanted, api, (clock.now() - sentMs) / 1000);
}

function withoutTask(heard: Heard, why: string): OrderEnd {
  switch (heard) {
    case 'error':
      return { state: 'no_task', message: `${proxmoxSays(why)} Nothing was done.` };
    case 'stopped':
      return {
        state: 'no_task',
        message: `The answer was lost (${why}), and Proxmox has no task for it: nothing was done.`,
      };
    case 'nothing':
      return { state: 'unknown', message: `${why}, and Proxmox has no task for it yet` };
  }
}
