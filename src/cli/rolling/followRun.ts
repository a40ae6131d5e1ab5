import { type Clock, delay } from '../../base/clock.ts';
import type { RollingUpdate } from '../../contract/rolling/rollingUpdate.ts';
import { ServerUnreachableError } from '../serverConnection.ts';
import { rollingCliMessages as messages } from './rollingCliMessages.ts';
import { stepLine } from './rollingLines.ts';

/** Follows a rolling update from the command line until it ends. */

const intervalMs = 2_000;
/** How long to wait for an unreachable aggregator. It is long enough for the aggregator's own host to reboot. */
const maxOutageMs = 10 * 60_000;

export interface FollowOptions {
  readonly read: () => Promise<RollingUpdate>;
  readonly statusLines: (run: RollingUpdate) => readonly string[];
  /** Called with the lines that describe what has changed. */
  readonly onChange: (lines: readonly string[], run: RollingUpdate) => void;
  readonly onOutage: (text: string) => void;
  readonly clock: Clock;
}

/** Reports each change of a run, and resolves when it has ended. It waits for an aggregator that restarts. */
export async function followRun(first: RollingUpdate, options: FollowOptions): Promise<RollingUpdate> {
  const shownSteps = new Map<string, string>();
  let shownStatus = '';
  for (let run = first; ; run = await readNext(options)) {
    const lines: string[] = [];
    for (const node of run.nodes)
      for (const step of node.steps) {
        const [key, line] = [`${node.node} ${step.kind}`, stepLine(node, step)];
        if (step.state !== 'pending' && step.state !== 'cancelled' && shownSteps.get(key) !== line)
          lines.push(line);
        shownSteps.set(key, line);
      }
    // The steps already show what a running or waiting run is doing.
    const status = run.state === 'running' || run.state === 'waiting' ? [] : options.statusLines(run);
    if (status.join('\n') !== shownStatus) lines.push(...status);
    shownStatus = status.join('\n');
    if (lines.length > 0) options.onChange(lines, run);
    if (run.ended_at !== null) return run;
  }
}

async function readNext({ read, onOutage, clock }: FollowOptions): Promise<RollingUpdate> {
  const startedMs = clock.monotonicMs();
  for (let attempt = 0; ; attempt += 1) {
    await delay(clock, intervalMs);
    try {
      return await read();
    } catch (error) {
      if (!(error instanceof ServerUnreachableError) || clock.monotonicMs() - startedMs > maxOutageMs)
        throw error;
      if (attempt === 0) onOutage(messages.reconnecting({ reason: error.message }));
    }
  }
}
