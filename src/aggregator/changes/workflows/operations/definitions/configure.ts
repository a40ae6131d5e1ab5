import type { ParsedDiff } from '../../../../../contract/intent/diff.ts';
import type { ConfigureOptions } from '../../../../../contract/operate/configure.ts';
import { HttpFailure } from '../../../../../http/httpFailure.ts';
import { createBudgets } from '../../../checks/documentEntries/budgets.ts';
import { isInLine } from '../../../checks/documentEntries/resolveEntry.ts';
import { findingsIn } from '../../../checks/findings/checkResult.ts';
import { readSettingAddressRisks } from '../../../checks/guards/duplicates/addressRisks.ts';
import { deviceFindings } from '../../../checks/settings/deviceRules.ts';
import { guestChanges } from '../../../checks/settings/guestChanges.ts';
import { blockedChange, type PreparedChange } from '../../../checks/settings/preparedChange.ts';
import { ClusterProbe } from '../../../facts/cluster/clusterProbe.ts';
import { readGuestState } from '../../../facts/cluster/guestState.ts';
import type { ClusterApi } from '../../../facts/clusterAccess.ts';
import { permissionFor } from '../../../facts/intentActor.ts';
import { prepareChange } from '../../guestPlans/makePlan.ts';
import { guestStepMessages } from '../guestStepMessages.ts';
import { type GuestSubject, guests } from '../guestSubject.ts';
import type { Operation, StepBlocker } from '../operation.ts';

/** The operation that changes the settings of a guest, with the checks and the call of a document's update. */
export const configure: Operation<GuestSubject, ConfigureOptions> = {
  subjectKind: guests,
  extraPermission: ({ kind }) => permissionFor('update', kind),
  successMessage: () => guestStepMessages.configured(),
  noOpMessage: () => guestStepMessages.alreadyConfigured(),
  taskTypes: [],
  isIdempotent: true,

  async isInDesiredState(guest, options, api) {
    const { live, next } = await readGuestState(api, guest.node, guest.kind, guest.vmid);
    const update = toUpdate(guest, options);
    return isInLine(update, next) && (guest.status === 'stopped' || isInLine(update, live));
  },

  blocker: async (guest, options, api) => blockerOf(await prepare(guest, options, api)),

  async findings(guest, api, options) {
    if (options === undefined) return [];
    const { findings } = await prepare(guest, options, api);
    return findingsIn(findings.filter(({ verdict }) => verdict === 'warning'));
  },

  async risks(guest, options, probe) {
    const { next } = await probe.guestState(guest.node, guest.kind, guest.vmid);
    return readSettingAddressRisks(probe, guest, next, guestChanges(toUpdate(guest, options), next).config);
  },

  async call(guest, options, { api }) {
    const prepared = await prepare(guest, options, api);
    const blocker = blockerOf(prepared);
    // Network devices are changed by a single PUT.
    const [call] = prepared.calls;
    if (blocker !== null || call === undefined)
      throw new HttpFailure(
        'unexpectedShape',
        guest.node,
        blocker?.message ?? guestStepMessages.settingsPending(),
      );
    return { method: 'PUT', path: call.path, params: call.params };
  },
};

function toUpdate({ kind, vmid, node }: GuestSubject, options: ConfigureOptions): ParsedDiff {
  const { address } = options;
  const nics = options.nics.map(({ key, bridge, tag }) => ({
    key,
    ...(bridge && { bridge }),
    ...(tag && { tag }),
    ...(kind === 'lxc' && key === 'net0' && address),
  }));
  const payload = {
    vmid,
    node,
    nics,
    ...(kind === 'qemu' &&
      address && {
        cloud_init: {
          network: { ipconfig0: `ip=${address.ip}${address.gw === undefined ? '' : `,gw=${address.gw}`}` },
        },
      }),
  };
  return { index: 0, op: 'update', kind, netboxId: null, reason: null, payload };
}

async function prepare(
  guest: GuestSubject,
  options: ConfigureOptions,
  api: ClusterApi,
): Promise<PreparedChange> {
  const update = toUpdate(guest, options);
  const problems = deviceFindings(update);
  if (problems.length > 0) return blockedChange(problems, 'devices', guest.name, guest.node);
  return prepareChange(update, new ClusterProbe(api), createBudgets(), false);
}

function blockerOf({ findings }: PreparedChange): StepBlocker | null {
  return findings.find(({ verdict }) => verdict === 'blocked') ?? null;
}
