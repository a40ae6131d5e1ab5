import assert from 'node:assert/strict';
import type { Outcome } from '../../../src/contract/intent/outcome.ts';
import type { TaskFault } from '../../../src/simulator/faults/taskFault.ts';
import { sampleOf } from '../../support/testRun.ts';
import { eventually } from '../harness.ts';
import { enableWrites, type IntentService, startIntentService } from '../intentHarness.ts';
import {
  type ActualState,
  type CallCase,
  type ChangeRequest,
  guestCallCases,
  type ReportedResult,
} from './proxmoxCallCases.ts';

/** The outcomes that may be reported for each actual state. */
const allowedOutcomes: Readonly<Record<ActualState, readonly Outcome[]>> = {
  before: ['refused'],
  wanted: ['done', 'done_with_warnings'],
  // Only a failure leaves one of these changes pending.
  waiting: ['partly_done'],
  between: ['partly_done'],
};

interface FaultCase {
  /** `null`: no fault; `lostReply`: the response to the call is dropped. */
  readonly fault: Omit<TaskFault, 'vmid' | 'times'> | 'lostReply' | null;
  /** Selects the calls that this fault applies to. */
  readonly isFor?: (sent: CallCase) => boolean;
  /** The required outcome, when the state of the guest alone does not determine it. */
  readonly outcome?: Outcome;
  /** Whether Proxmox itself does not know the result. */
  readonly isUnknown?: boolean;
  /**
   * For a result that only the timeout decides. All others get a long timeout, so that a slow machine cannot change
   * them.
   */
  readonly taskTimeoutMs?: number;
}

const isTask = ({ performedBy: by }: CallCase): boolean => by === 'task';
const hasTask = ({ performedBy: by }: CallCase): boolean => by === 'task' || by === 'ha';
const results: Readonly<Record<string, FaultCase>> = {
  succeeds: { fault: null, outcome: 'done' },
  'ends with warnings': { fault: { kind: 'warn' }, isFor: isTask, outcome: 'done_with_warnings' },
  'ends with an error': { fault: { kind: 'fail', error: 'storage is not online' }, isFor: hasTask },
  'is stopped by a user': { fault: { kind: 'stop' }, isFor: hasTask },
  'loses its worker': { fault: { kind: 'die' }, isFor: hasTask, isUnknown: true },
  'loses its worker and its log': {
    fault: { kind: 'die', error: 'unable to read tail (got 0 bytes)' },
    isFor: isTask,
    isUnknown: true,
  },
  'is rejected for a missing privilege': {
    fault: { kind: 'refuse', status: 403, error: 'Permission check failed' },
    outcome: 'refused',
  },
  'is rejected with an error': {
    fault: { kind: 'refuse', error: 'got timeout' },
    outcome: 'refused',
    taskTimeoutMs: 5_000,
  },
  'returns an error after its task started': { fault: { kind: 'unlisted' }, isFor: isTask, outcome: 'done' },
  'is partly applied': {
    fault: { kind: 'partly', key: 'net0' },
    isFor: ({ performedBy: by, hasSettings }) => by === 'settings' || hasSettings === true,
  },
  'fails between two disks': {
    fault: { kind: 'partly' },
    isFor: ({ removesDisks }) => removesDisks === true,
    outcome: 'partly_done',
  },
  'loses its response': { fault: 'lostReply', outcome: 'done' },
};

describe('the result of every guest change sent to Proxmox', () => {
  let service: IntentService;
  const firstVmid = 3_000;
  afterEach(() => service.stop());

  const resultOf = async (changeRequest: ChangeRequest): Promise<ReportedResult> => {
    const response = await service.request(
      changeRequest.person,
      'POST',
      changeRequest.route,
      changeRequest.body,
    );
    // A request may stay approved after Proxmox rejected its call.
    if (response.status >= 400) return { status: 'failed', outcome: 'refused', message: response.text };
    await service.opened[0]?.waitForRuns();
    const [reported] = (await eventually(changeRequest.results, (results) => results !== null)) ?? [];
    assert.ok(reported);
    return reported;
  };

  let earlier: Promise<unknown> = Promise.resolve();
  const serialized = (work: () => Promise<ReportedResult>): Promise<ReportedResult> => {
    const result = earlier.then(work);
    earlier = result;
    return result;
  };

  for (const [
    result,
    { fault, isFor = () => true, outcome, isUnknown = false, taskTimeoutMs = 120_000 },
  ] of sampleOf(Object.entries(results), 2))
    it(`is reported correctly when the call ${result}`, async () => {
      service = await startIntentService({ taskPollMs: 50, taskTimeoutMs, callDeadlineMs: 60_000 });
      await enableWrites(service);
      const cases = Object.entries(guestCallCases(service))
        .filter(([, item]) => isFor(item))
        .map(([label, item], index) => ({ what: label, one: item, vmid: firstVmid + index }));
      await Promise.all(cases.map(({ one: item, vmid: own }) => item.prepare(own)));
      const { workers, world } = service.simulator.world.cluster('lab');
      // Before version 9.2, nothing identifies the task of a quick clone whose response is lost.
      Object.assign(world, { release: { ...world.release, namesCloneTarget: true } });
      const faults = service.simulator.faults.get('lab');
      if (fault === 'lostReply') faults?.set({ kind: fault });
      else if (fault !== null)
        for (const { vmid: own } of cases) workers.faults.add({ ...fault, vmid: own, times: 1 });
      const mismatches = await Promise.all(
        cases.map(async ({ what: label, one: item, vmid: own }) => {
          const reported = await (item.usesNextVmid
            ? serialized(() => resultOf(item.changeRequest(own)))
            : resultOf(item.changeRequest(own)));
          const actualState = item.actualState(own);
          return matchesActual(reported, actualState)
            ? []
            : [`${label}: ${reported.outcome} (${reported.message}), and it is ${actualState}`];
        }),
      );
      faults?.set({ kind: 'none' });
      const unused = workers.faults.list.map(
        ({ vmid: own }) => cases.find((item) => item.vmid === own)?.what,
      );
      workers.faults.clear();
      assert.deepEqual([mismatches.flat(), unused], [[], []]);

      function matchesActual(reported: ReportedResult, actualState: ActualState): boolean {
        if (reported.outcome === null) return false;
        if (isUnknown && reported.outcome === 'unknown') return true;
        return (
          allowedOutcomes[actualState].includes(reported.outcome) &&
          (outcome === undefined || outcome === reported.outcome)
        );
      }
    });
});
