import type { HaEvent } from '../../../src/ha/haEvent.ts';

/** Converts recorded logs of the HA daemons to scenario events and commands. */

/** The fields of a recorded frame that the replay needs. */
export interface Frame {
  readonly log?: readonly string[];
  readonly rows: readonly Readonly<Record<string, unknown>>[];
  readonly changed: Readonly<Record<string, unknown>>;
}

/** A command of the run with its time. */
export interface TimedCommand {
  readonly t: number;
  readonly command: string;
}

type Fields = Readonly<Record<string, string>>;

/** Maps the log lines of the HA daemons to scenario events. The first match wins. */
const messages: readonly (readonly [RegExp, (...parts: string[]) => readonly [string, Fields]])[] = [
  [/^execute (.*)$/, (command) => ['execute', { command }]],
  [/^status change (\S+) => (\S+)$/, (from, to) => ['agent-state', { from, to }]],
  [/^got lock '(.*)'$/, (lock) => ['lock', { lock }]],
  [
    /^node '(.*)': state changed from '(.*)' => '(.*)'$/,
    (node, from, to) => ['node-state', { node, from, to }],
  ],
  [/^adding new service '(.*)' on node '(.*)'$/, (sid, node) => ['service-added', { sid, node }]],
  [
    /^service '(.*)': state changed from '(.*)' to '(.*?)'(?: {2}\((.*)\))?$/,
    (sid, from, to, parameters = '') => [
      'service-state',
      { sid, from, to, ...Object.fromEntries(parameters.split(', ').filter(Boolean).map(pairOf)) },
    ],
  ],
  [
    /^migrate service '(.*)' to node '(.*?)' \(running\)$/,
    (sid, target) => ['service-migrate', { sid, target, mode: 'running' }],
  ],
  [
    /^(migrate|relocate) service '(.*)' to node '(.*)'$/,
    (kind, sid, target) => [`service-${kind}`, { sid, target }],
  ],
  [
    /^recover service '(.*)' from fenced node '(.*)' to node '(.*)'$/,
    (sid, from, target) => ['service-recover', { sid, from, target }],
  ],
  [
    /^recover service '(.*)' to previous failed and fenced node '(.*)' again$/,
    (sid, target) => ['service-recover-same', { sid, target }],
  ],
  [
    /^recovering service '(.*)' from fenced node '(.*)' failed, no recovery node found$/,
    (sid, from) => ['service-unplaceable', { sid, from }],
  ],
  [/^got crm command: (.*)$/, (command) => ['crm-command', { command }]],
  [/^FENCE: Try to fence node '(.*)'$/, (node) => ['fence-try', { node }]],
  [/^SUCCEED: fencing: .* for node '(.*)'$/, (node) => ['fence-done', { node }]],
  [/^starting service (\S+)$/, (sid) => ['service-start', { sid }]],
  [/^stopping service (\S+)$/, (sid) => ['service-stop', { sid }]],
  [/^stopping service (\S+) \((.*)\)$/, (sid, reason) => ['service-stop', { sid, why: reason }]],
  [/^service status (\S+) (started|stopped)$/, (sid, status) => ['service-status', { sid, status }]],
  [
    /^service (\S+) - (start|end) (migrate|relocate) to node '(.*)'$/,
    (sid, edge, mode, target) => [`transfer-${edge}`, { sid, mode, target }],
  ],
  [/^server '(.*)' stopped by poweroff \(watchdog\)$/, (node) => ['watchdog-reset', { node }]],
];

function pairOf(text: string): [string, string] {
  const [name = '', value = ''] = text.split(' = ');
  return [name, value];
}

/** Converts a log line to an event. Returns `null` for an informational line. */
export function eventOfLine(line: string): HaEvent | null {
  const [, level, seconds, source = '', text = ''] = /^(\w+)\s+(\d+)\s+(\S+): (.*)$/.exec(line.trim()) ?? [];
  const t = Number(seconds);
  for (const [pattern, toEvent] of messages) {
    const match = pattern.exec(text);
    if (match === null) continue;
    const [event, fields] = toEvent(...match.slice(1));
    return { t, source, event, ...fields };
  }
  return level === 'err' || level === 'warn' ? { t, source, event: level } : null;
}

/** Returns all events of a recorded run, in order. */
export function eventsOfFrames(frames: readonly Frame[]): HaEvent[] {
  return frames.flatMap(({ log = [] }) => log).flatMap((line) => eventOfLine(line) ?? []);
}

/**
 * Groups commands into batches that run at the recorded times. A batch runs every 100s starting at 20s, and a delay
 * postpones the next batch until the fifth round after it ends.
 */
export function batchesAt(commands: readonly TimedCommand[]): string[][] {
  const batches: string[][] = [];
  const lastSeconds = Math.max(0, ...commands.map(({ t }) => t));
  for (let nowSeconds = 20; nowSeconds <= lastSeconds; ) {
    const batch = commands.filter(({ t }) => t === nowSeconds).map(({ command }) => command);
    batches.push(batch);
    const delaySeconds = Math.max(
      0,
      ...batch.map((command) => Number(/^delay (\d+)$/.exec(command)?.[1] ?? 0)),
    );
    // The round that runs the batch counts before the delay, so four more follow it.
    nowSeconds = delaySeconds === 0 ? nowSeconds + 100 : nowSeconds + Math.ceil(delaySeconds / 20) * 20 + 80;
  }
  return batches;
}
