import { plainText } from '../../base/text.ts';
import type { IntentRun } from '../../contract/intent/run.ts';
import type { DrainPlan, DrainStep } from '../../contract/operate/drain.ts';
import type { Finding } from '../../contract/operate/finding.ts';
import { about, toGuestSubject } from '../../contract/operate/findingCatalog.ts';
import type { OperationStep } from '../../contract/operate/operationRoutes.ts';
import type { ChangePreview } from '../../contract/pages/changePreview.ts';
import { changeTextMessages } from '../changes/changeTextMessages.ts';
import { formatGuestLabel } from '../changes/planText.ts';
import { isItemSuccessful } from '../changes/runStates.ts';
import { sentenceFindings } from '../preview/releasedFindings.ts';
import { toPreview } from '../preview/toPreview.ts';
import { previewLines } from './consequenceText.ts';
import { nodeImpactMessages } from './nodeImpactMessages.ts';

/** Turns a drain plan into a confirmation text and run steps, and reports the guests that remain afterward. */

/** More parallel migrations would only compete for the same network. */
export const maxConcurrentMigrations = 2;

const maxListed = 10;
/** The server's finding that the users of a guest's storages will freeze. */
const usersFreezeCode = 'storageUsers.freeze';

/** Describes a drain plan: which guests will be migrated, and which will be shut down and why. */
export function drainLines({
  steps,
  stopped,
  warnings,
  consequences = [],
  can_enter_maintenance: canEnterMaintenance,
}: Omit<DrainPlan, 'node'>): string[] {
  const moved = steps.filter(({ action }) => action === 'migrate');
  const shutDown = steps.filter(({ action }) => action === 'shutdown');
  const haManagedCount = steps.filter(({ action }) => action === 'maintenance').length;
  const undecided = undecidedSteps({ steps });
  const migrating = steps.filter(({ action }) => action === 'migrating');
  const unchecked = moved.filter(({ reason }) => reason !== null);
  return [
    ...warnings.map((warning) => plainText(warning, 400)),
    ...previewLines({ consequences, ha: [] }),
    ...(moved.length === 0
      ? [nodeImpactMessages.nothingToMigrate()]
      : [nodeImpactMessages.willMigrate({ count: moved.length }), ...withTargets(moved)]),
    ...(moved.some(({ kind }) => kind === 'lxc') ? [nodeImpactMessages.containersRestart()] : []),
    ...(unchecked.length === 0 ? [] : [nodeImpactMessages.targetUnchecked(), ...withReasons(unchecked)]),
    ...(migrating.length === 0
      ? []
      : [nodeImpactMessages.alreadyMigrating({ guests: migrating.map(formatGuestLabel).join(', ') })]),
    ...(haManagedCount === 0
      ? []
      : [nodeImpactMessages[canEnterMaintenance ? 'movedByDrain' : 'movedByHa']({ count: haManagedCount })]),
    ...(shutDown.length === 0
      ? []
      : [nodeImpactMessages.willShutDown({ count: shutDown.length }), ...withReasons(shutDown)]),
    ...(undecided.length === 0
      ? []
      : [nodeImpactMessages.noSafeTarget({ count: undecided.length }), ...withReasons(undecided)]),
    ...(stopped === null || stopped === 0 ? [] : [nodeImpactMessages.stoppedRemain({ count: stopped })]),
  ];
}

/**
 * Returns the preview of a drain, whose details are its plan; `null` for a server without findings.
 *
 * @param chosen the steps that will run, if the user has already decided about the undecided guests.
 */
export function drainPreview(plan: DrainPlan, chosen: readonly OperationStep[] = []): ChangePreview | null {
  const { ranked_findings: planned, steps } = plan;
  if (planned === undefined) return null;
  const findings = planned.flatMap((finding) => {
    const { subject } = finding;
    const step = undecidedSteps(plan).find(({ vmid }) => vmid === subject?.vmid);
    const operation = step && chosen.find(({ vmid }) => vmid === step.vmid)?.operation;
    if (step === undefined || operation === undefined || finding.explanation !== (step.reason ?? undefined))
      return finding;
    const text =
      operation === 'migrate'
        ? nodeImpactMessages.movesDespite({ reason: step.reason ?? '' })
        : nodeImpactMessages.shutDownByChoice();
    return about(subject, sentenceFindings('outage', [text]));
  });
  const moves = steps.flatMap((step) =>
    step.action === 'migrate'
      ? nodeImpactMessages.guestToNode({ guest: formatGuestLabel(step), node: step.target ?? '' })
      : [],
  );
  const stopped = plan.stopped ? [nodeImpactMessages.stoppedRemain({ count: plan.stopped })] : [];
  const maintenance = plan.can_enter_maintenance ? [nodeImpactMessages.entersMaintenance()] : [];
  return toPreview(findings, { vmids: [], notes: [...maintenance, ...moves, ...stopped] });
}

function withReasons(steps: readonly DrainStep[]): string[] {
  return listSteps(
    steps,
    (step) => `${formatGuestLabel(step)}: ${plainText(step.reason ?? nodeImpactMessages.noReason(), 200)}`,
  );
}

function withTargets(steps: readonly DrainStep[]): string[] {
  return listSteps(steps, (step) =>
    nodeImpactMessages.guestToNode({ guest: formatGuestLabel(step), node: plainText(step.target ?? '', 63) }),
  );
}

function listSteps(steps: readonly DrainStep[], describe: (step: DrainStep) => string): string[] {
  const omittedCount = steps.length - maxListed;
  return [
    ...steps.slice(0, maxListed).map(describe),
    ...(omittedCount > 0 ? [changeTextMessages.andMore({ count: omittedCount })] : []),
  ].map((line) => `    ${line}`);
}

/** Returns the steps for guests that the user must decide about. */
export function undecidedSteps({ steps }: Pick<DrainPlan, 'steps'>): DrainStep[] {
  return steps.filter(({ action }) => action === 'undecided');
}

/**
 * Converts a drain plan into the steps of a run.
 *
 * @param vmidsToShutDown the undecided guests that the user chose to shut down.
 * @param vmidsToMigrate those that the user chose to migrate despite the risk. The others keep running.
 * @param stopsUsers whether a guest that serves a storage is shut down only after all users of that storage.
 */
export function drainSteps(
  plan: Pick<DrainPlan, 'steps' | 'can_enter_maintenance'> & Partial<Pick<DrainPlan, 'node'>>,
  vmidsToShutDown: readonly number[] = [],
  vmidsToMigrate: readonly number[] = [],
  stopsUsers = false,
): OperationStep[] {
  const { steps, node } = plan;
  const chosen = steps.flatMap(
    ({ action, vmid, name, target, possible_target: possibleTarget }): OperationStep[] => {
      if (action === 'undecided' && possibleTarget !== undefined && vmidsToMigrate.includes(vmid))
        return [{ operation: 'migrate', vmid, name, options: { target: possibleTarget } }];
      if (action === 'migrate' && target !== null)
        return [{ operation: action, vmid, name, options: { target } }];
      return action === 'shutdown' || (action === 'undecided' && vmidsToShutDown.includes(vmid))
        ? [{ operation: 'shutdown', vmid, name }]
        : [];
    },
  );
  const guestSteps = stopsUsers ? withUserShutdowns(steps, chosen) : chosen;
  // HA would also move a guest that has no safe target, so all of those must be gone first.
  const isDecided = undecidedSteps(plan).every(({ vmid }) => guestSteps.some((step) => step.vmid === vmid));
  return plan.can_enter_maintenance && isDecided && node != null
    ? [
        ...guestSteps,
        { operation: 'enter_maintenance', node, options: {}, depends_on: [...guestSteps.keys()] },
      ]
    : guestSteps;
}

/** Returns whether the steps of a drain move or shut down every guest of its plan. */
export function coversAllGuests({ steps }: DrainPlan, chosen: readonly OperationStep[]): boolean {
  const entersMaintenance = chosen.some(({ operation }) => operation === 'enter_maintenance');
  return steps.every(
    ({ vmid, action }) =>
      (action === 'maintenance' && entersMaintenance) || chosen.some((step) => step.vmid === vmid),
  );
}

/** Returns the guests whose storage a drain's shutdowns take away, in the order in which to shut them down. */
export function cutOffUsers(steps: readonly DrainStep[], chosen: readonly OperationStep[]) {
  const users = steps.flatMap((step) => (isShutDown(chosen, step.vmid) ? (step.storage_users ?? []) : []));
  return [...new Map(users.map((user) => [user.vmid, user])).values()];
}

/** Returns a plan that shows the shutdowns of users that were chosen beyond it, instead of their migrations and freezes. */
export function withStoppedUsers(plan: DrainPlan, chosen: readonly OperationStep[]): DrainPlan {
  const planned = drainSteps(plan);
  const users = cutOffUsers(plan.steps, chosen).filter(
    ({ vmid }) => isShutDown(chosen, vmid) && !isShutDown(planned, vmid),
  );
  if (users.length === 0) return plan;
  const isStopped = (vmid: number | undefined): boolean => users.some((user) => user.vmid === vmid);
  const outdated = (plan.ranked_findings ?? []).filter(({ code, subject }) => {
    const own = plan.steps.find(({ vmid }) => vmid === subject?.vmid)?.storage_users;
    return (
      isStopped(subject?.vmid) ||
      (code === usersFreezeCode && own?.every(({ vmid }) => isShutDown(chosen, vmid)))
    );
  });
  const reason = nodeImpactMessages.shutDownBeforeServer();
  return {
    ...plan,
    steps: [
      ...users.map(
        ({ vmid, name, kind }): DrainStep => ({ vmid, name, kind, action: 'shutdown', target: null, reason }),
      ),
      ...plan.steps.filter(({ vmid }) => !isStopped(vmid)),
    ],
    warnings: plan.warnings.filter((text) => !outdated.some(({ explanation }) => explanation === text)),
    ranked_findings: plan.ranked_findings && [
      ...users.flatMap((user) => about(toGuestSubject(user), sentenceFindings('outage', [reason]))),
      ...plan.ranked_findings.filter((finding) => !outdated.includes(finding)),
    ],
  };
}

/** Returns whether steps shut a guest down. */
export function isShutDown(steps: readonly OperationStep[], vmid: number): boolean {
  return steps.some((step) => step.vmid === vmid && step.operation === 'shutdown');
}

/** A user is shut down instead of migrated. If that fails, its server keeps running. */
function withUserShutdowns(steps: readonly DrainStep[], chosen: readonly OperationStep[]): OperationStep[] {
  const users = cutOffUsers(steps, chosen);
  const isUser = ({ vmid }: OperationStep): boolean => users.some((user) => user.vmid === vmid);
  const others = chosen.filter((step) => !isUser(step));
  // The migrations come first, so that the users are down as briefly as possible.
  const ordered: OperationStep[] = [
    ...others.filter(({ operation }) => operation !== 'shutdown'),
    ...users.map(({ vmid, name, node }) => ({
      operation: 'shutdown' as const,
      vmid,
      name,
      ...(node !== null && { node }),
    })),
    ...others.filter(({ operation }) => operation === 'shutdown'),
  ];
  return ordered.map((step, position) => {
    const own =
      step.operation === 'shutdown' ? steps.find(({ vmid }) => vmid === step.vmid)?.storage_users : [];
    const indexes = (own ?? [])
      .map((user) => ordered.findIndex(({ vmid }) => vmid === user.vmid))
      .filter((index) => index < position);
    return indexes.length === 0 ? step : { ...step, depends_on: indexes };
  });
}

type DrainRun = Pick<IntentRun, 'results' | 'drain_node' | 'remaining_guests'>;

function remainingGuests({ steps }: DrainPlan, { results, remaining_guests: reported }: DrainRun) {
  // Aggregators before 0.3.0 do not report the remaining guests.
  return (
    reported ??
    steps.filter(({ vmid }) => !results.some((item) => item.vmid === vmid && isItemSuccessful(item)))
  );
}

/** Returns the headline of a drain that left guests on the node, or that could not list them afterward. */
export function drainSummary(nodeName: string, plan: DrainPlan, run: DrainRun): string {
  const node = plainText(nodeName, 63);
  const count = remainingGuests(plan, run).length;
  return count === 0
    ? nodeImpactMessages.unconfirmed({ node })
    : nodeImpactMessages.incomplete({ node, count });
}

/** Lists every guest that remains on the node after a drain, with the reason. Empty if the drain was complete. */
export function remainingGuestLines(plan: DrainPlan, run: DrainRun): string[] {
  const itemOf = (vmid: number) => run.results.find((item) => item.vmid === vmid);
  const isDone = (vmid: number): boolean => isItemSuccessful(itemOf(vmid) ?? { status: 'queued' });
  const reasonFor = (vmid: number): string => {
    const item = itemOf(vmid);
    if (item !== undefined)
      return isDone(vmid)
        ? nodeImpactMessages.runningAgain()
        : (item.message ?? nodeImpactMessages.stepFailed());
    const step = plan.steps.find((item) => item.vmid === vmid);
    if (step === undefined) return nodeImpactMessages.notInPlan();
    return step.action === 'maintenance'
      ? (run.results.find(({ op }) => op === 'enter_maintenance')?.message ??
          nodeImpactMessages.awaitingMaintenance())
      : (step.reason ?? nodeImpactMessages.leftRunning());
  };
  return [
    ...remainingGuests(plan, run).map(
      (guest) => `${formatGuestLabel(guest)}: ${plainText(reasonFor(guest.vmid), 200)}`,
    ),
    ...(run.drain_node != null && run.remaining_guests == null
      ? [nodeImpactMessages.remainingUnknown()]
      : []),
  ];
}

/** Returns the risks of the chosen steps of a drain. A server whose users are shut down first is none. */
export function drainRisks(plan: DrainPlan, chosen: readonly OperationStep[]): Finding[] {
  const harmless = plan.steps.filter(
    ({ vmid, storage_users: users = [] }) =>
      !chosen.some((step) => step.vmid === vmid) || users.every((user) => isShutDown(chosen, user.vmid)),
  );
  return (plan.ranked_findings ?? []).filter(
    ({ risk, subject }) => risk !== undefined && !harmless.some(({ vmid }) => vmid === subject?.vmid),
  );
}
