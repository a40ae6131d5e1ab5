import { formatDuration } from '../../../../../base/format.ts';
import { parsePropertyString } from '../../../../../base/propertyString.ts';
import type { RestoreTest } from '../../../../../contract/model/storage/restoreTest.ts';
import {
  defaultAgentTimeoutSeconds,
  type TestRestoreOptions,
} from '../../../../../contract/operate/testRestore.ts';
import { HttpFailure } from '../../../../../http/httpFailure.ts';
import { pveApi } from '../../../../../pve/api/pveApi.ts';
import { connectedNics, startRefusal } from '../../../checks/restore/copySafety.ts';
import { memoryBlocker } from '../../../checks/restore/testRestoreFindings.ts';
import { testRestoreMessages as messages } from '../../../checks/restore/testRestoreMessages.ts';
import { ClusterProbe } from '../../../facts/cluster/clusterProbe.ts';
import { contentsOf } from '../../approvals/volumes/drillCopies.ts';
import { start } from '../definitions/power.ts';
import type { FollowUpContext } from '../operation.ts';
import { awaitAllCopies, awaitStartOrder } from './drillOrder.ts';
import { type CopyState, TestAbortedError, type TestCopy } from './testCopy.ts';

/** Disconnects a restored copy, starts it if that is safe, and watches it boot. */

/** How far a test got, and when. */
export interface TestProgress extends Pick<RestoreTest, 'stage' | 'hasFailed' | 'problem'> {
  /** `null` if the time is unknown. */
  readonly reachedAtMs: number | null;
  /** How much of the time until then it waited for other copies. */
  readonly waitedMs?: number;
  /** What was not checked, although the test passed. */
  readonly remark?: string;
  /** The settings that the test has given the copy. */
  readonly testedWith?: CopyState['settings'];
}

type LiveContext = FollowUpContext & { readonly live: NonNullable<FollowUpContext['live']> };

/** For how many polls a copy without an agent must keep running. */
const minRunningPolls = 10;

/** Returns how far the copy got. It may leave the copy running. */
export async function bootCopy(
  copy: TestCopy,
  {
    drill,
    start: startsCopy = true,
    agent_timeout_seconds: timeoutSeconds = defaultAgentTimeoutSeconds,
  }: TestRestoreOptions,
  context: LiveContext,
): Promise<TestProgress> {
  const { clock, live } = context;
  let progress: TestProgress = {
    stage: 'restored',
    hasFailed: false,
    problem: null,
    reachedAtMs: clock.now(),
  };
  try {
    await live.report(messages.disconnecting());
    const restored = await copy.read();
    await copy.disconnect(restored);
    if (drill !== undefined) await live.record({ copyContents: contentsOf(restored.settings) });
    if (drill?.start === false) return progress;
    if (!startsCopy) return { ...progress, testedWith: (await copy.read()).settings };
    const waitingSinceMs = clock.now();
    if (drill !== undefined) {
      await live.report(messages.waitingForOthers());
      await awaitStartOrder(drill.order, context);
    }
    const waitedMs = clock.now() - waitingSinceMs;
    const disconnected = await copy.read();
    await copy.ejectMissingImages(disconnected);
    const volumes = await copy.listVolumes(disconnected);
    const obstacle = findHazard(disconnected, volumes) ?? (await findObstacle(disconnected, context));
    if (obstacle !== null) return { ...progress, problem: obstacle };

    await live.report(messages.starting());
    // The checks above took time, so read the configuration back once more, right before the start.
    const state = await copy.read();
    const hazard = findHazard(state, volumes);
    if (hazard !== null) return { ...progress, problem: hazard };
    const { status, message } = await copy.changePower(state, start, {});
    if (status !== 'succeeded')
      return { ...progress, hasFailed: true, problem: messages.startFailed({ reason: message }) };

    progress = {
      ...progress,
      stage: 'started',
      reachedAtMs: clock.now(),
      waitedMs,
      testedWith: state.settings,
    };
    if (drill !== undefined) await live.record({ nextStartMs: clock.now() + drill.delay_seconds * 1000 });
    progress = {
      ...progress,
      ...(await watch(copy, hasAgent(state) ? timeoutSeconds * 1000 : null, context)),
    };
    if (drill === undefined || progress.hasFailed) return progress;

    const upAtMs = progress.problem === null ? progress.reachedAtMs : null;
    await live.record({ isChecked: true, upAtMs: upAtMs ?? undefined });
    await live.report(messages.waitingForOthers());
    await awaitAllCopies(context);
    if ((await copy.read()).guest.status === 'running') return progress;
    return { ...progress, hasFailed: true, problem: messages.stoppedByItself() };
  } catch (error) {
    if (!(error instanceof HttpFailure || error instanceof TestAbortedError)) throw error;
    return { ...progress, problem: messages.stepFailed({ reason: error.message }) };
  }
}

/** Returns how the running copy could affect anything but itself. */
function findHazard({ guest, settings }: CopyState, volumes: readonly string[]): string | null {
  const keys = connectedNics(guest.kind, settings);
  if (keys.length > 0) return messages.stillConnected({ keys: keys.join(', ') });
  return (
    startRefusal(settings, guest.vmid, volumes) ?? (guest.isManaged === true ? messages.haManaged() : null)
  );
}

async function findObstacle(
  state: CopyState,
  { cluster, findRefusal, isCancelled }: LiveContext,
): Promise<string | null> {
  const { guest, settings } = state;
  if ((await isCancelled?.()) === true) return messages.canceled();
  const reason =
    (await memoryBlocker(new ClusterProbe(cluster.api), guest.node, guest.kind, settings))?.message ??
    (await findRefusal('start'))?.message ??
    null;
  return reason === null ? null : messages.stepFailed({ reason });
}

function hasAgent({ guest, settings }: CopyState): boolean {
  const { head, pairs } = parsePropertyString(settings.agent ?? '');
  return guest.kind === 'qemu' && /^(?:1|on|yes|true)$/.test(head ?? pairs.get('enabled') ?? '');
}

/** @param agentTimeoutMs `null` if the copy has no agent. */
async function watch(
  copy: TestCopy,
  agentTimeoutMs: number | null,
  context: LiveContext,
): Promise<Partial<TestProgress>> {
  const { clock, taskRunner, live, isCancelled } = context;
  const sinceMs = clock.monotonicMs();
  if (agentTimeoutMs !== null) await live.report(messages.waitingForAgent());
  for (let poll = 0; ; poll += 1) {
    const { guest } = await copy.read();
    if (guest.status !== 'running') return { hasFailed: true, problem: messages.stoppedByItself() };
    if (agentTimeoutMs === null) {
      if (poll >= minRunningPolls) return {};
    } else {
      const answer = await askAgent(guest, context);
      if (answer === 'answered') return { stage: 'agentAnswered', reachedAtMs: clock.now() };
      if (answer === 'forbidden')
        return { ...(await watch(copy, null, context)), remark: messages.agentForbidden() };
      if (clock.monotonicMs() - sinceMs >= agentTimeoutMs)
        return { problem: messages.agentSilent({ duration: formatDuration(agentTimeoutMs) }) };
    }
    if ((await isCancelled?.()) === true) return { problem: messages.canceled() };
    await taskRunner.pause(context);
  }
}

async function askAgent(
  { node, vmid }: CopyState['guest'],
  { cluster: { api } }: LiveContext,
): Promise<'answered' | 'forbidden' | 'silent'> {
  try {
    await pveApi.agentOsInfo.read((path) => (api.getWithoutFailover ?? api.get).call(api, path), {
      node,
      vmid,
    });
    return 'answered';
  } catch (error) {
    if (!(error instanceof HttpFailure)) throw error;
    return error.httpStatus === 403 ? 'forbidden' : 'silent';
  }
}
