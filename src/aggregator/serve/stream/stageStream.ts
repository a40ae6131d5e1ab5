import type { ServerResponse } from 'node:http';
import type { Clock } from '../../../base/clock.ts';
import { plural } from '../../../base/format.ts';
import type { Disposable } from '../../../base/lifecycle.ts';

/** What a stage of an update has written. */
export interface StageResult {
  readonly created: number;
  readonly updated: number;
  readonly deleted: number;
  /** What NetBox refused, a sentence each. */
  readonly failed: readonly string[];
  /** True when nothing could be written: for want of rights, or because NetBox takes no object of that kind. */
  readonly hasFailed: boolean;
  /** What was left out for another reason, and what people should know. */
  readonly warnings: readonly string[];
}

/** Proxies and the plugin give up on a silent stream, milliseconds. */
const keepAliveMs = 15_000;

/** Objects that are named one by one; the summary counts them all. */
const maxDetails = 100;

/**
 * The events of one stage as the plugin reads them. It looks for `event:` and one `data:` line alone: any other line between them
 * makes it lose the event, and with it the failure that it reported.
 */
export class StageStream implements Disposable {
  readonly #reply: ServerResponse;
  readonly #stage: string;
  readonly #clock: Clock;
  readonly #warningEvent: string;
  #timer: Disposable | null = null;
  #lastMessage = '';

  /** @param warningEvent name of the events that carry warnings */
  constructor(reply: ServerResponse, stage: string, clock: Clock, warningEvent: 'error' | 'step' = 'error') {
    this.#warningEvent = warningEvent;
    this.#reply = reply;
    this.#stage = stage;
    this.#clock = clock;
    reply.writeHead(200, {
      'content-type': 'text/event-stream; charset=utf-8',
      'cache-control': 'no-cache',
      'x-accel-buffering': 'no',
      'x-content-type-options': 'nosniff',
    });
    this.#beat();
  }

  /** A line of the job's log. Said again it is left out. */
  step(status: 'started' | 'progress' | 'completed', message: string): void {
    if (message === this.#lastMessage) return;
    this.#lastMessage = message;
    this.#send('step', { step: this.#stage, status, message });
  }

  /**
   * Ends the stream with what was written. A stage that has failed ends the whole job of the plugin, so an object that NetBox refuses
   * each time must not make it fail.
   *
   * @param leftOut why clusters were left out, a sentence for each
   */
  complete(result: StageResult, leftOut: readonly string[]): void {
    const { created, updated, deleted, failed, warnings } = result;
    const done = created + updated + deleted;
    const all = [...leftOut, ...failed, ...warnings];
    // The job's log takes every event of this name, and of others one in 1.5 s. How the stage ended is told by `complete` alone.
    for (const message of all.slice(0, maxDetails))
      this.#send(this.#warningEvent, { step: this.#stage, status: 'warning', message });
    const counts = {
      created,
      updated,
      deleted,
      failed: failed.length,
      skipped: 0,
      total: done + failed.length,
    };
    const message = [
      `${created} new, ${updated} changed, ${deleted} removed`,
      ...(failed.length > 0 ? [`${failed.length} refused by NetBox`] : []),
      ...(leftOut.length > 0 ? [`${plural(leftOut.length, 'cluster')} left out`] : []),
    ].join(', ');
    this.#send('phase_summary', {
      event: 'phase_summary',
      phase: this.#stage,
      status: failed.length + leftOut.length > 0 ? 'completed_with_errors' : 'completed',
      message,
      result: counts,
    });
    if (result.hasFailed && done === 0) {
      this.fail(`NetBox took nothing of ${this.#stage}: ${failed.slice(0, 3).join('; ')}`);
      return;
    }
    this.step('completed', message);
    this.#send('complete', {
      ok: true,
      message: `${this.#stage}: ${message}`,
      result: {
        ...counts,
        ...(all.length > 0 ? { degraded: true, warnings: all.slice(0, maxDetails) } : {}),
      },
    });
    this.dispose();
  }

  /** Reports an orphaned VM in a dry run, with the event that proxbox-api uses for it. */
  reportOrphan(item: object, message: string): void {
    this.#send('item_progress', {
      event: 'item_progress',
      phase: 'sweep_orphans',
      operation: 'would_delete',
      status: 'completed',
      message,
      item,
    });
  }

  fail(message: string): void {
    this.#send('error', { step: this.#stage, status: 'failed', error: message, detail: message });
    this.#send('complete', { ok: false, message, errors: [{ detail: message }] });
    this.dispose();
  }

  dispose(): void {
    this.#timer?.dispose();
    this.#reply.end();
  }

  #send(event: string, data: object): void {
    if (!this.#reply.writableEnded) this.#reply.write(`event: ${event}\ndata: ${JSON.stringify(data)}\n\n`);
  }

  #beat(): void {
    this.#timer = this.#clock.setTimeout(() => {
      this.#reply.write(': keepalive\n\n');
      this.#beat();
    }, keepAliveMs);
  }
}
