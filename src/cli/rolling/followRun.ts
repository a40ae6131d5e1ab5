import { type Clock, delay } from '../../base/clock.ts';
import type { RollingUpdate } from '../../contract/rolling/rollingUpdate.ts';
import { stepLine } from './rollingLines.ts';

/** Follows a rolling update from the command line until it ends. */

const intervalMs = 2_000;

export interface FollowOptions {
  readonly read: () => Promise<RollingUpdate>;
  readonly statusLines: (run: RollingUpdate) => readonly string[];
  /** Called with the lines that describe what has changed. */
  readonly onChange: (lines: readonly string[], run: RollingUpdate) => void;
  /** Performs the manual steps. If it is set, no user is watching, so following also ends at a pause. */
  readonly attend?: ((run: RollingUpdate) => Promise<void>) | undefined;
  readonly clock: Clock;
}

/** Reports each change of a run, and resolves when it has ended. */
export async function followRun(first: RollingUpdate, options: FollowOptions): Promise<RollingUpdate> {
  const shownSteps = new Map<string, string>();
  const isUnattended = options.attend !== undefined;
  let shownStatus = '';
  for (let run = first; ; run = await options.read()) {
    const lines: string[] = [];
    for (const node of run.nodes)
      for (const step of node.steps) {
        const key = `${node.node} ${step.kind}`;
        const line = stepLine(node, step);
        if (step.state !== 'pending' && step.state !== 'cancelled' && shownSteps.get(key) !== line)
          lines.push(line);
        shownSteps.set(key, line);
      }
    // The steps already show what a running or waiting run is doing.
    const isBusy =
      run.state === 'running' ||
      run.state === 'waiting' ||
      (isUnattended && run.state === 'waiting_for_user');
    const status = isBusy ? [] : options.statusLines(run);
    if (status.join('\n') !== shownStatus) lines.push(...status);
    shownStatus = status.join('\n');
    if (lines.length > 0) options.onChange(lines, run);
    if (run.ended_at !== null || (isUnattended && run.state === 'paused')) return run;
    await options.attend?.(run);
    await delay(options.clock, intervalMs);
  }
}
