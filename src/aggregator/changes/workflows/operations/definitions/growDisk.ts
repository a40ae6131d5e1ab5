import { formatBytes } from '../../../../../base/format.ts';
import { type GuestDisk, sizeGibOf } from '../../../../../base/guestDisk.ts';
import { gib } from '../../../../../base/units.ts';
import { guestLabel } from '../../../../../contract/guestName.ts';
import { growDisk as declaration } from '../../../../../contract/operate/guest/growDisk.ts';
import type { GuestOperationOptions } from '../../../../../contract/operate/guest/guestOperations.ts';
import { createBudgets } from '../../../checks/documentEntries/budgets.ts';
import { blocked, type CheckResult, findingsIn } from '../../../checks/findings/checkResult.ts';
import { hasSize } from '../../../checks/settings/existingDisk.ts';
import { ClusterProbe } from '../../../facts/cluster/clusterProbe.ts';
import type { ClusterApi } from '../../../facts/clusterAccess.ts';
import { permissionFor } from '../../../facts/intentActor.ts';
import { prepareChange } from '../../guestPlans/makePlan.ts';
import { describeDisk, readDisks } from '../guestDisks.ts';
import { applicabilityBlocker, guestOperation } from '../guestOperation.ts';
import { guestStepMessages as messages } from '../guestStepMessages.ts';
import type { GuestSubject } from '../guestSubject.ts';

type Options = GuestOperationOptions<'grow_disk'>;

/** The suggested sizes, as multiples of the current one. */
const growthFactors = [1.25, 1.5, 2];

async function readGrowableDisks(api: ClusterApi, guest: GuestSubject): Promise<GuestDisk[]> {
  return (await readDisks(api, guest)).filter(({ role, storage }) => role === 'data' && storage !== null);
}

async function readSizeGib(
  api: ClusterApi,
  guest: GuestSubject,
  key: string | undefined,
): Promise<number | null> {
  const disk = (await readGrowableDisks(api, guest)).find((candidate) => candidate.key === key);
  return disk === undefined ? null : sizeGibOf(disk);
}

/** Applies the checks of a document that resizes the disk, such as those of free space and privileges. */
async function readFindings(
  guest: GuestSubject,
  { disk, size }: Options,
  api: ClusterApi,
): Promise<readonly CheckResult[]> {
  // A document would add a disk that does not exist.
  if ((await readSizeGib(api, guest, disk)) === null)
    return [blocked('disk_unknown', messages.diskNotGrowable({ guest: guestLabel(guest), disk }))];
  const { kind, vmid, node } = guest;
  const payload = { vmid, node, disks: [{ key: disk, size_gib: Number(size) }] };
  const update = { index: 0, op: 'update', kind, netboxId: null, reason: null, payload } as const;
  return (await prepareChange(update, new ClusterProbe(api), createBudgets(), false)).findings;
}

const isBlocking = ({ verdict }: CheckResult): boolean => verdict === 'blocked';
const isWarning = ({ verdict }: CheckResult): boolean => verdict === 'warning';

/** The operation that enlarges a disk. Like any edit of a guest, it needs the permission to update it. */
export const growDisk = guestOperation(declaration, {
  extraPermission: ({ kind }) => permissionFor('update', kind),
  isIdempotent: true,

  async isInDesiredState(guest, { disk, size }, api) {
    const current = await readSizeGib(api, guest, disk);
    return current !== null && hasSize(current, Number(size));
  },

  blocker: async (guest, options, api) =>
    applicabilityBlocker(declaration, guest) ??
    (await readFindings(guest, options, api)).find(isBlocking) ??
    null,

  async findings(guest, api, options) {
    if (options === undefined) return [];
    const { disk, size } = options;
    const warnings = (await readFindings(guest, options, api)).filter(isWarning);
    const current = formatBytes(((await readSizeGib(api, guest, disk)) ?? 0) * gib);
    return [
      messages.diskWillGrow.finding({ disk, current, size }),
      ...findingsIn(warnings),
      ...(guest.kind === 'qemu' ? [messages.extendInsideVm.finding()] : []),
    ];
  },

  async extraParams({ kind }, _options, { saveChoice }) {
    if (kind === 'qemu') await saveChoice({ remark: messages.extendInsideVm() });
    return {};
  },

  choices: {
    async disk(guest, { api }) {
      const disks = await readGrowableDisks(api, guest);
      return {
        unavailableReason: disks.length === 0 ? messages.noGrowableDisks() : null,
        choices: disks.map((disk) => ({
          value: disk.key,
          detail: describeDisk(disk),
          hasWarning: false,
          unavailableReason: null,
        })),
      };
    },
    async size(guest, { api, chosen: { disk = '' } }) {
      const current = await readSizeGib(api, guest, disk);
      if (current === null)
        return {
          unavailableReason: messages.diskNotGrowable({ guest: guestLabel(guest), disk }),
          choices: [],
        };
      const sizes = [...new Set(growthFactors.map((factor) => Math.ceil(current * factor)))];
      const choices = sizes.map(async (size) => {
        const findings = await readFindings(guest, { disk, size: String(size) }, api);
        const warning = findings.find(isWarning);
        return {
          value: String(size),
          detail:
            warning?.message ??
            messages.sizeChoice({
              size: formatBytes(size * gib),
              added: formatBytes((size - current) * gib),
            }),
          hasWarning: warning !== undefined,
          unavailableReason: findings.find(isBlocking)?.message ?? null,
        };
      });
      return { unavailableReason: null, choices: await Promise.all(choices) };
    },
  },
});
