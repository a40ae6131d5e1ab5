import type { HaResource } from '../../contract/model/placement.ts';
import type { StateView } from '../../contract/stateView.ts';
import { guestState, type Standstill } from './guestStates.ts';
import type { ShutdownMode } from './nodeStates.ts';
import { isProblemTone, notReportedState, stateView, unlistedState } from './states.ts';

export interface ResourceFacts {
  readonly nowMs: number;
  readonly clockOffsetMs: number;
  /** Its node left the quorate part: HA repeats the last state until the node is fenced. */
  readonly nodeLost: boolean;
  /** Set while its node shuts down cleanly or is offline after that. */
  readonly nodeShutdown?: ShutdownMode | null;
  /** The list of guests says that its guest does no work. Left out where no such list was read. */
  readonly standstill?: Standstill | null;
  /** Why no node takes it, as What If foresees it while its node is lost; `null` or left out where one does. */
  readonly whyStuck?: string | null;
}

/** The list of guests is up to 10 s old at Proxmox itself, so a guest that has just started may still be off in it. */
const startReportedMs = 30_000;

/** States that tell what happens on the node itself; the others are the manager's own decisions. */
const reportedByNode: ReadonlySet<string> = new Set([
  'started',
  'request_start',
  'starting',
  'request_stop',
  'stopping',
  'migrate',
  'relocate',
]);

/** After this long in recovery no node fits, and the resource waits for somebody. */
const recoveryLimitMs = 3 * 60_000;

/** The verbose state of an HA resource: what its status row says happens. */
export function haResourceState(resource: HaResource, facts: ResourceFacts): StateView {
  if (resource.state === null) return notReportedState('No status row reports the state of this resource.');
  const sinceMs = resource.stateSinceMs === null ? null : resource.stateSinceMs + facts.clockOffsetMs;
  const reported = resourceWord(resource.state, { node: resource.node, sinceMs, nowMs: facts.nowMs });
  // HA looks for a node for minutes, also where there is none to find.
  if (facts.whyStuck != null && (resource.state === 'fence' || resource.state === 'recovery'))
    return noNodeFits(sinceMs, facts.whyStuck);
  if (facts.nodeShutdown != null && facts.standstill === 'stopped' && isMeantToRun(resource))
    return stoppedWithNode(facts.nodeShutdown);
  if (isStartedButOff(resource, facts)) return startedButOff(sinceMs, facts.nowMs);
  // HA looks at the process alone, which goes on while the guest is paused or its disk fails.
  if (resource.state === 'started' && !facts.nodeLost && facts.standstill != null)
    return guestState({ status: facts.standstill, template: false }, { nodeLost: false });
  return facts.nodeLost && reportedByNode.has(resource.state)
    ? stateView(
        `last seen ${reported.label}`,
        'unknown',
        'question',
        'Its node does not answer, so this is not known.',
        'See the node.',
      )
    : reported;
}

/**
 * Whether HA calls a resource started whose guest does not run: it keeps the word while a node reboots in less time than a
 * fence takes, or while nobody looks after the guest there.
 */
function isStartedButOff({ state }: HaResource, { nodeLost, standstill }: ResourceFacts): boolean {
  return state === 'started' && !nodeLost && standstill === 'stopped';
}

/** Whether HA has started a resource and still wants it to run. A node's shutdown stops the guest without changing this. */
export function isMeantToRun(resource: HaResource): boolean {
  return wantedWord(resource) === 'started' && (resource.state === 'started' || resource.state === 'freeze');
}

function stoppedWithNode(mode: ShutdownMode): StateView {
  return stateView(
    'stopped with its node',
    'warn',
    'vm-outline',
    mode === 'freeze'
      ? 'HA stopped the guest for a reboot or shutdown of its node. The guest will stay down until the node is back.'
      : 'HA stopped the guest for a shutdown of its node. HA will look for another node about a minute after the node goes offline.',
  );
}

/** HA reports it as started and its guest is off: at first because the list of guests is late. */
export function startedButOff(sinceMs: number | null, nowMs: number): StateView {
  return sinceMs !== null && nowMs - sinceMs <= startReportedMs
    ? stateView(
        'started just now',
        'busy',
        'sync',
        'HA has started it; the list of guests does not show it yet.',
      )
    : stateView(
        'not running',
        'warn',
        'vm-outline',
        'HA reports it as started, but the guest is not running.',
        'If over 3 min: check pve-ha-lrm on its node.',
      );
}

/** A CRM state by itself, for detail pages. */
export function crmState(resource: HaResource, facts: Pick<ResourceFacts, 'nowMs'>): StateView {
  return resource.crmState === null
    ? notReportedState('The HA manager does not know this resource (yet).')
    : resourceWord(resource.crmState, { node: resource.node, sinceMs: null, nowMs: facts.nowMs });
}

function noNodeFits(
  sinceMs: number | null,
  why = 'No node is allowed or able to take it; HA retries every round.',
): StateView {
  return stateView(
    'stuck: no node fits',
    'fail',
    'debug-restart',
    why,
    'Loosen the rule or bring a node back.',
    sinceMs,
  );
}

interface WordFacts {
  readonly node: string | null;
  readonly sinceMs: number | null;
  readonly nowMs: number;
}

const openTasks = 'If over 3 min: look at its tasks.';

/** A state of an HA resource by its word alone, as in a record of the past. */
export function resourceWordState(word: string, node: string | null): StateView {
  return resourceWord(word, { node, sinceMs: null, nowMs: 0 });
}

function resourceWord(word: string, facts: WordFacts): StateView {
  const from = facts.node === null ? '' : ` from ${facts.node}`;
  switch (word) {
    case 'started':
      return stateView('started', 'calm', 'play-circle', 'Runs, and HA keeps it running.');
    case 'request_start':
    case 'starting':
      return stateView('starting', 'busy', 'sync', 'The node is working on it.', openTasks);
    case 'queued':
      return stateView('queued', 'busy', 'clock', 'HA has not picked it up yet.', openTasks);
    case 'request_start_balance':
      return stateView(
        'moving before start',
        'busy',
        'arrow-swap',
        'A better node was chosen before its first start.',
        openTasks,
      );
    case 'request_stop':
    case 'stopping':
      return stateView('stopping', 'busy', 'sync', 'Shutting down as requested.');
    case 'stopped':
      return stateView(
        'stopped (kept)',
        'off',
        'stop-circle',
        'Off as requested; still moved to another node if its own dies.',
      );
    case 'disabled':
      return stateView('disabled', 'off', 'circle-slash', 'Off and left where it is.');
    case 'ignored':
      return stateView(
        'ignored by HA',
        'off',
        'eye-closed',
        'Configured, but HA does not touch or recover it.',
      );
    case 'migrate':
      return stateView(`migrating${from}`, 'busy', 'arrow-swap', 'Moves while running.');
    case 'relocate':
      return stateView(
        `relocating${from}`,
        'busy',
        'arrow-circle-right',
        'Stops, moves, starts: a short outage.',
      );
    case 'fence':
      return stateView(
        'waiting for fence',
        'fail',
        'zap',
        'Its node is lost; it restarts elsewhere once that node is certainly off.',
        'Wait for the countdown.',
        facts.sinceMs,
      );
    case 'recovery':
      return facts.sinceMs !== null && facts.nowMs - facts.sinceMs > recoveryLimitMs
        ? noNodeFits(facts.sinceMs)
        : stateView('finding a new node', 'busy', 'debug-restart', 'Being placed now.', null, facts.sinceMs);
    case 'freeze':
      return stateView(
        'on hold (freeze)',
        'held',
        'debug-pause',
        'Left alone during a planned reboot or while disarmed; restarting it elsewhere would be wrong.',
        'Thaws by itself when the node is back or HA is armed.',
      );
    case 'error':
      return stateView(
        'error',
        'fail',
        'error',
        'HA tried and gave up; it accepts nothing but "disabled".',
        'Fix the cause, then run Recover from HA Error.',
      );
    case 'clearing error flag':
      return stateView('clearing error', 'busy', 'sync', 'The error is being reset.');
    case 'deleting':
      return stateView('leaving HA', 'busy', 'remove', 'Being taken out of HA; the guest stays.');
    case 'not found':
      return stateView(
        'guest missing',
        'warn',
        'warning',
        'HA is set to manage a guest that does not exist.',
        'Remove the HA entry or restore the guest.',
      );
    case 'ignore':
      return stateView('not watched', 'warn', 'eye-closed', 'HA is disarmed in ignore mode.', 'Arm HA.');
    default:
      return unlistedState(word);
  }
}

/** Whether time alone can change its verdict: into "stuck", or from "started just now" into "not running". */
export function isResourceTimed(resource: HaResource, facts: ResourceFacts): boolean {
  return resource.state === 'recovery' || resource.state === 'fence' || isStartedButOff(resource, facts);
}

/** What somebody configured: "started", "stopped", or `null` when not reported. */
export function wantedWord(resource: HaResource): string | null {
  return resource.requestState === 'enabled' ? 'started' : resource.requestState;
}

/** Whether HA starts it on another node when its own is fenced, as far as its state reports. */
export function restartsElsewhere(resource: HaResource): boolean {
  return (
    wantedWord(resource) === 'started' &&
    !['error', 'freeze', 'ignore', 'ignored', 'disabled', 'not found', 'deleting'].includes(
      resource.state ?? '',
    )
  );
}

/** Verbose states that fulfil a wanted state; anything else counts as "differs". */
const fulfils: Readonly<Record<string, readonly string[]>> = {
  started: ['started'],
  stopped: ['stopped'],
  disabled: ['disabled', 'stopped'],
  ignored: ['ignored', 'ignore'],
};

/** True when the state is known and is not what was asked for; `null` when either side is not reported. */
export function differsFromWanted(resource: HaResource): boolean | null {
  const wanted = wantedWord(resource);
  if (wanted === null || resource.state === null) return null;
  return !(fulfils[wanted] ?? [wanted]).includes(resource.state);
}

/** Word under which roll-ups count a resource: "2 moving", "1 error"; `null` for those that need no mention. */
export function resourceBucket(resource: HaResource, state: StateView): string | null {
  switch (resource.state) {
    case 'migrate':
    case 'relocate':
    case 'request_start_balance':
      return 'moving';
    case 'recovery':
      return state.tone === 'fail' ? 'stuck' : 'recovering';
    case 'fence':
      return 'waiting for fence';
    case 'error':
      return 'error';
    case 'freeze':
      return state.tone === 'warn' ? state.label : 'on hold';
    case 'not found':
      return 'missing';
    case 'ignore':
      return 'not watched';
    case 'request_start':
    case 'starting':
    case 'queued':
      return 'starting';
    case 'request_stop':
    case 'stopping':
      return 'stopping';
    case null:
      return 'not reported';
    default:
      if (state.tone === 'unknown') return 'unknown';
      return isProblemTone(state.tone) ? state.label : null;
  }
}
