import type { OperationStep } from '../../../../contract/operate/operationRoutes.ts';
import type { OperationName } from '../../../../contract/operate/operations.ts';
import { parseNics } from '../../../../pve/guestConfig.ts';
import { withBridges } from '../../execution/guestCalls/restoreCall.ts';
import type { OrderedStep } from '../operations/queueOperations.ts';
import {
  type GuestDraft,
  isMoved,
  type MovedDraft,
  type MovingDraft,
  type PlacedDraft,
  startupOf,
} from './planContext.ts';

/** Turns the guests of a plan into the steps of one run. */

/** Whether an existing copy needs no further step. */
export function isFinished(draft: PlacedDraft): boolean {
  return draft.existing !== undefined && draft.settings.length + startSteps(draft).length === 0;
}

/** Returns one test restore for each guest. */
export function drillSteps(drafts: readonly PlacedDraft[], isForeign: boolean): OrderedStep[] {
  return drafts.map((draft) => {
    const { vmid, node, storage, bridges } = draft.placement;
    const { order, delayMs } = startupOf(draft);
    const options = {
      backup: draft.backup.listEntry.volume,
      ...(storage !== null && { storage }),
      bridges,
      foreign: isForeign,
      drill: { start: draft.start, order, delay_seconds: delayMs / 1000 },
    };
    return { operation: 'test_restore', vmid, node, options };
  });
}

/**
 * Returns the steps of a recovery. A step that waits occupies a worker, so each start comes some restores after its own.
 * The run itself makes every step depend on the restore of its guest.
 *
 * QEMU locks an image file, and nothing locks the disk of a container. One moved VM therefore starts before every moved
 * container, and no later guest starts if its disk is locked.
 */
export function recoverySteps(
  inStartOrder: readonly (PlacedDraft | MovedDraft)[],
  concurrency: number,
): OrderedStep[] {
  const moved = inStartOrder.filter(isMoved).filter((draft) => moveSteps(draft).some(startsGuest));
  const vms = moved.filter(({ guest }) => guest.kind === 'qemu');
  const tester = vms.find(hasImageFile) ?? vms[0];
  const isAhead =
    tester !== undefined && moved.slice(0, moved.indexOf(tester)).some(({ guest }) => guest.kind === 'lxc');
  const drafts = isAhead ? [tester, ...inStartOrder.filter((draft) => draft !== tester)] : inStartOrder;
  let lockTest: number | undefined;
  const steps: OrderedStep[] = [];
  const lastSteps = new Map<GuestDraft, number[]>();
  const append = (chain: readonly OrderedStep[], first: readonly number[] = []): number[] =>
    chain.reduce((previous, step) => [steps.push({ ...step, depends_on: previous }) - 1], [...first]);
  const groups = new Map<number, NonNullable<OrderedStep['after']>>();
  for (let index = 0; index < drafts.length + concurrency; index += 1) {
    const draft = drafts[index - concurrency];
    if (draft !== undefined) {
      const { order, delayMs } = startupOf(draft);
      const after = [...groups]
        .filter(([other]) => other < order)
        .sort(([a], [b]) => a - b)
        // A group with only the VM that started ahead has not waited for the group before it.
        .slice(isAhead ? -2 : -1)
        .flatMap(([, starts]) => starts);
      const own = isMoved(draft) ? moveSteps(draft) : startSteps(draft);
      const chain = own.map((step) =>
        startsGuest(step) ? { ...step, ...(after.length > 0 && { after }), lockTest } : step,
      );
      lastSteps.set(draft, append(chain, lastSteps.get(draft)));
      if (draft === tester) lockTest = steps.length - 1;
      if (chain.some(startsGuest))
        groups.set(order, [
          ...(groups.get(order) ?? []),
          { step: steps.length - 1, ...(delayMs > 0 && { delayMs }) },
        ]);
    }
    const next = drafts[index];
    if (next === undefined) continue;
    if (isMoved(next)) lastSteps.set(next, append([movedStep(next, 'await_move')]));
    else if (next.existing === undefined) steps.push(restoreStep(next));
  }
  const rules: OperationStep[] = [];
  for (const draft of drafts)
    for (const { steps: chain } of draft.settings)
      if (chain.at(-1)?.vmid === undefined) rules.push(...chain);
      // A guest whose start was refused must not be started by its node or by HA.
      else append(chain, lastSteps.get(draft));
  let after = steps.flatMap(({ operation }, step) => (operation === 'add_to_ha' ? { step } : []));
  for (const rule of rules) after = [{ step: steps.push({ ...rule, after }) - 1 }];
  return steps;
}

function hasImageFile({ guest }: GuestDraft): boolean {
  return guest.profile?.disks.some(({ volume }) => /:\d+\/.+\.(?:raw|qcow2|vmdk)$/.test(volume)) === true;
}

function startsGuest({ operation, options }: OperationStep): boolean {
  return operation === 'unfreeze' ? options?.state === 'started' : /^start(?:_moved)?$/.test(operation);
}

/** Returns the steps of a guest that follow the move of its configuration. */
export function moveSteps(draft: MovingDraft): OperationStep[] {
  const { haState: state } = draft.move;
  if (state !== undefined) return [movedStep(draft, 'unfreeze', { state })];
  return draft.start ? [movedStep(draft, 'start_moved')] : [];
}

function movedStep({ guest, move }: MovingDraft, operation: OperationName, options = {}): OperationStep {
  return { operation, vmid: guest.vmid, options: { from: move.from, ...options } };
}

function restoreStep({ guest, backup, placement: { vmid, node, storage } }: PlacedDraft): OperationStep {
  const options = {
    backup: backup.listEntry.volume,
    keep_mac_addresses: true,
    ...(storage !== null && { storage }),
    ...(guest.choices.skip_bind_mounts === true && { skip_bind_mounts: true }),
  };
  return { operation: 'restore', vmid, node, options };
}

/** Returns the steps that adapt a restored guest and start it. */
export function startSteps({
  backup,
  existing,
  findings,
  start,
  placement: { vmid, bridges },
}: PlacedDraft): OperationStep[] {
  if (existing?.isRunning) return [];
  const current = parseNics((existing ?? backup).config.values);
  const nics = parseNics(withBridges(backup, bridges).config.values)
    .filter(
      ({ key, bridge }) => bridge !== null && current.some((nic) => nic.key === key && nic.bridge !== bridge),
    )
    .map(({ key, bridge }) => ({ key, bridge }));
  const steps: OperationStep[] = [];
  if (findings.some(({ code }) => code === 'iso_missing'))
    steps.push({ operation: 'set_boot', vmid, options: { eject_missing: true } });
  if (nics.length > 0) steps.push({ operation: 'configure', vmid, options: { nics } });
  if (start) steps.push({ operation: 'start', vmid, name: existing?.config.name ?? null, options: {} });
  return steps;
}
