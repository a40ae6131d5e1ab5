import { parsePropertyString } from '../../../../../base/propertyString.ts';
import { joinSentences } from '../../../../../base/text.ts';
import { guestLabel } from '../../../../../contract/guestName.ts';
import type { ExplainedFinding } from '../../../../../contract/operate/findingCatalog.ts';
import * as declarations from '../../../../../contract/operate/guest/power.ts';
import { orNull } from '../../../../../http/orNull.ts';
import { pveApi } from '../../../../../pve/api/pveApi.ts';
import { haSid } from '../../../checks/feasibility/haConsequences.ts';
import { preflightMessages } from '../../../checks/feasibility/preflightMessages.ts';
import { startFindings, toStartWarning } from '../../../checks/feasibility/startFindings.ts';
import { findFailedHaTask, startTaskTypes } from '../../../execution/tasks/haTasks.ts';
import { listRecentTasks, listRunningTasks } from '../../../execution/tasks/listTasks.ts';
import { ClusterProbe, readGuestConfig } from '../../../facts/cluster/clusterProbe.ts';
import type { ClusterApi } from '../../../facts/clusterAccess.ts';
import { readPastNodeTime } from '../../../facts/clusterTime.ts';
import { applicabilityBlocker, guestOperation } from '../guestOperation.ts';
import { guestStepMessages } from '../guestStepMessages.ts';
import type { GuestSubject } from '../guestSubject.ts';
import { findHaFailure, haProgress, isHaInTransition, readHaState } from '../haProgress.ts';
import { requestedStateOf } from '../haResourceSubject.ts';
import type { Operation, SentOperation, StepBlocker } from '../operation.ts';

/** The operations that change the power state of a guest, including guests managed by HA. */

const isRunning = ({ status }: GuestSubject): boolean => status === 'running';
const isStopped = ({ status }: GuestSubject): boolean => status === 'stopped';

/** Maximum time until the HA manager reads a stop request: two of its rounds. */
const haCommandDelaySeconds = 20;

/** The shutdown timeout that a node uses for its guests. The API's default for HA guests is only 60s. */
const haShutdownTimeoutSeconds = 180;

/** A guest that is still booting ignores the request, and Proxmox would wait for a minute. */
const urgentShutdownTimeoutSeconds = 20;

/** How long a container's reboot waits for its shutdown. */
const containerRebootTimeoutSeconds = 60;

const shutdownTaskTypes = ['qmshutdown', 'vzshutdown'];

async function hasRunningTask(guest: GuestSubject, api: ClusterApi, ...types: string[]): Promise<boolean> {
  return (await listRunningTasks(api, { ...guest, types })).length > 0;
}

function isShuttingDown(guest: GuestSubject, api: ClusterApi): Promise<boolean> {
  return hasRunningTask(guest, api, ...shutdownTaskTypes);
}

/** Returns whether the requested HA state of the guest is `stopped` or `disabled`. */
async function isStopRequested(guest: GuestSubject, api: ClusterApi): Promise<boolean> {
  if (guest.isManaged !== true) return false;
  // Such a token cannot read the requested state, which the manager's state follows.
  if (api.onlyMyGuests)
    return /^(?:request_stop|stopped|disabled)$/.test((await readHaState(guest, api)) ?? '');
  const resource = await pveApi.haResource.read(api, { sid: haSid(guest.kind, guest.vmid) });
  return /^(?:stopped|disabled)$/.test(requestedStateOf(resource) ?? '');
}

/** Whether a stop request for the running guest is so recent that HA may not have read it. */
async function hasQueuedStop(guest: GuestSubject, api: ClusterApi): Promise<boolean> {
  if (guest.isManaged !== true) return false;
  const [request] = await listRecentTasks(api, { ...guest, types: ['hastop'] });
  if (request?.startSeconds == null) return false;
  const ageSeconds = Math.min(haCommandDelaySeconds, guest.uptimeSeconds ?? haCommandDelaySeconds);
  return (
    request.startSeconds >=
    ((await readPastNodeTime(api, guest.node, ageSeconds)) ?? Number.POSITIVE_INFINITY)
  );
}

/** Shared hooks for power operations. For an HA guest, the call only queues a request, so they wait for HA. */
const haAwareHooks = {
  isIdempotent: true,
  progress: async (guest, api) => haProgress(await readHaState(guest, api)),
  findFailure: async (guest, _options, api, sent) =>
    findHaFailure(guest, await readHaState(guest, api), api, sent),
} as const satisfies Partial<Operation<GuestSubject, unknown>>;

async function hasHaFinished(
  guest: GuestSubject,
  api: ClusterApi,
  sent: SentOperation | null,
): Promise<boolean> {
  if (sent === null) return true;
  const state = await readHaState(guest, api);
  return (
    !isHaInTransition(state) && state !== 'error' && state !== (isRunning(guest) ? 'stopped' : 'started')
  );
}

/** Returns whether a guest is stopped and will stay stopped, which is not the case while HA is starting it. */
async function staysStopped(
  guest: GuestSubject,
  api: ClusterApi,
  sent: SentOperation | null,
): Promise<boolean> {
  if (!isStopped(guest)) return false;
  if (sent !== null) return hasHaFinished(guest, api, sent);
  return !/^(?:request_start|starting|started)/.test((await readHaState(guest, api)) ?? '');
}

/** Returns why a guest would not start. HA tries other nodes, so only an obstacle on all nodes blocks its guests. */
async function startBlocker(guest: GuestSubject, api: ClusterApi): Promise<StepBlocker | null> {
  const findings = await startFindings(new ClusterProbe(api), guest);
  const obstacle = findings.find(
    ({ verdict, field }) => verdict === 'blocked' && !(guest.isManaged === true && field === 'node'),
  );
  if (obstacle === undefined) return null;
  return {
    code: obstacle.code,
    message: joinSentences(preflightMessages.wouldNotStart({ guest: guestLabel(guest) }), obstacle.message),
  };
}

async function startObstacles(guest: GuestSubject, api: ClusterApi): Promise<ExplainedFinding[]> {
  const results = await startFindings(new ClusterProbe(api), guest);
  return results.map((result) => toStartWarning(result, guest.status !== 'stopped').finding);
}

export const start = guestOperation(declarations.start, {
  ...haAwareHooks,
  isInDesiredState: async (guest, _options, api, sent) =>
    isRunning(guest) &&
    !(await isShuttingDown(guest, api)) &&
    !(await isStopRequested(guest, api)) &&
    !(sent === null && (await hasQueuedStop(guest, api))) &&
    hasHaFinished(guest, api, sent),
  async blocker(guest, _options, api) {
    // A start request is safe only once HA has processed the pending stop, which would otherwise override it.
    if (isRunning(guest))
      return (await isStopRequested(guest, api))
        ? null
        : {
            code: 'guest_stopping',
            message: guestStepMessages.shuttingDown({ guest: guestLabel(guest) }),
          };
    return guest.status === 'paused'
      ? { code: 'guest_paused', message: guestStepMessages.pausedCannotStart({ guest: guestLabel(guest) }) }
      : (applicabilityBlocker(declarations.start, guest) ?? startBlocker(guest, api));
  },
  findings: startObstacles,
});

/** HA powers the guest off when the timeout expires, and ignores the guest's own shutdown delay. */
async function readHaShutdownTimeout({ node, kind, vmid }: GuestSubject, api: ClusterApi): Promise<number> {
  const { startup = '' } = (await readGuestConfig(api, node, kind, vmid)).values;
  return Math.max(haShutdownTimeoutSeconds, Number(parsePropertyString(startup).pairs.get('down')) || 0);
}

/** A task that powers a guest off after a timeout ends with OK, so only its duration shows that. */
async function findReachedTimeout(
  guest: GuestSubject,
  api: ClusterApi,
  sent: SentOperation,
  types: readonly string[],
  seconds: number,
): Promise<string | null> {
  if (sent.elapsedSeconds < seconds) return null;
  const [task] = (await orNull(listRecentTasks(api, { ...guest, types }))) ?? [];
  // A limited token does not see HA's tasks.
  const durationSeconds =
    task?.startSeconds == null || task.endSeconds === null
      ? sent.elapsedSeconds
      : task.endSeconds - task.startSeconds;
  return durationSeconds < seconds
    ? null
    : guestStepMessages.timeoutReached({ guest: guestLabel(guest), seconds });
}

export const shutdown = guestOperation(declarations.shutdown, {
  ...haAwareHooks,
  isInDesiredState: (guest, _options, api, sent) => staysStopped(guest, api, sent),
  isOverruled: (guest, api) => hasRunningTask(guest, api, 'qmstop', 'vzstop'),
  blocker(guest) {
    if (guest.status === 'paused')
      return {
        code: 'guest_paused',
        message: guestStepMessages.pausedCannotShutDown({ guest: guestLabel(guest) }),
      };
    return isStopped(guest) ? null : applicabilityBlocker(declarations.shutdown, guest);
  },
  async extraParams(guest, _options, { api, isUrgent }) {
    if (isUrgent) return { timeout: urgentShutdownTimeoutSeconds };
    return guest.isManaged === true ? { timeout: await readHaShutdownTimeout(guest, api) } : {};
  },
  findWarning: async (guest, api, sent) =>
    guest.isManaged === true
      ? findReachedTimeout(guest, api, sent, shutdownTaskTypes, await readHaShutdownTimeout(guest, api))
      : null,
});

export const stop = guestOperation(declarations.stop, {
  ...haAwareHooks,
  isInDesiredState: (guest, _options, api, sent) => staysStopped(guest, api, sent),
  blocker: (guest) => (isStopped(guest) ? null : applicabilityBlocker(declarations.stop, guest)),
  // Versions before 8.2 do not support the parameter, and Proxmox rejects it for HA guests.
  extraParams: async (guest, _options, { api }) =>
    guest.isManaged !== true && (await isShuttingDown(guest, api)) ? { 'overrule-shutdown': 1 } : {},
});

/**
 * Proxmox checks the quorum only after a reboot has stopped the guest. A token that cannot read the quorum still sees
 * the offline nodes. With exactly half of them offline, a QDevice may keep it.
 */
async function quorumRisk(
  guest: GuestSubject,
  api: ClusterApi,
): Promise<{ readonly isMinority: boolean; readonly finding: ExplainedFinding } | null> {
  if (!api.onlyMyGuests) return null;
  const nodes = await pveApi.nodes.readAll(api);
  const offline = nodes.filter(({ status }) => status === 'offline').length;
  if (2 * offline < nodes.length) return null;
  const finding = guestStepMessages.rebootWithoutQuorum.finding({
    offline,
    total: nodes.length,
    guest: guestLabel(guest),
  });
  return { isMinority: 2 * offline > nodes.length, finding };
}

export const reboot = guestOperation(declarations.reboot, {
  async blocker(guest, _options, api) {
    const risk = await quorumRisk(guest, api);
    if (risk?.isMinority) return { code: 'no_quorum', message: risk.finding.explanation };
    return applicabilityBlocker(declarations.reboot, guest) ?? startBlocker(guest, api);
  },
  async findings(guest, api) {
    const risk = await quorumRisk(guest, api);
    return [...(risk === null ? [] : [risk.finding]), ...(await startObstacles(guest, api))];
  },
  recoveryHint: (guest) => (isStopped(guest) ? guestStepMessages.startAfterFailedReboot() : null),
  isInDesiredState: (guest, _options, _api, sent) =>
    sent !== null &&
    isRunning(guest) &&
    guest.uptimeSeconds !== null &&
    guest.uptimeSeconds <= sent.elapsedSeconds + 1,
  progress: haAwareHooks.progress,
  // A VM's reboot fails at its timeout.
  findWarning: async (guest, api, sent) =>
    guest.kind === 'lxc'
      ? findReachedTimeout(guest, api, sent, ['vzreboot'], containerRebootTimeoutSeconds)
      : null,
  // A VM's reboot task ends once the VM is off. Another task starts the VM, and HA retries if that fails.
  async findFailure(guest, _options, api, sent) {
    const haState = await readHaState(guest, api);
    if (haState !== null) return findHaFailure(guest, haState, api, sent);
    return isStopped(guest) ? findFailedHaTask(api, guest, startTaskTypes, sent) : null;
  },
});

export const suspend = guestOperation(declarations.suspend, {
  isIdempotent: true,
  isInDesiredState: ({ status }) => status === 'paused',
});

export const resume = guestOperation(declarations.resume, {
  isIdempotent: true,
  isInDesiredState: isRunning,
  // The task succeeds even if QEMU pauses the VM again at its next write.
  findFailure: ({ status }, _options, _api, { isConfirmed }) =>
    status === 'io-error' && isConfirmed ? { message: guestStepMessages.pausedAgain(), upid: null } : null,
});
