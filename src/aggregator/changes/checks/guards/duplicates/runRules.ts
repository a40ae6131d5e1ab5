import { parseFlag } from '../../../../../base/propertyString.ts';
import { guestLabel } from '../../../../../contract/guestName.ts';
import type { Effect } from '../../../../../contract/operate/effects.ts';
import { isDisconnected, parseNics } from '../../../../../pve/guestConfig.ts';
import { isOriginalIn } from '../../../../collect/vmids/recoveredGuests.ts';
import type { RecoveredGuest, RecoveryRecord } from '../../../../store/repositories/recoveryRepository.ts';
import type { ClusterProbe } from '../../../facts/cluster/clusterProbe.ts';
import type { CopySources } from '../../../facts/clusterAccess.ts';
import { guardMessages as messages } from '../guardMessages.ts';
import { firstRefusal, type Refusal, type Rules, refuse } from '../rules.ts';
import { type CopyAddress, CopyReader, type CopyState, copyOf, originalOf } from './copyReader.ts';

/** Keeps every change from letting a recovered guest run beside its original, or the other way around. */

type RunEffect = Extract<Effect, { kind: 'runGuest' }>;

/** What is known about another copy of the guest that would run. */
interface OtherCopy extends CopyState {
  readonly label: { readonly guest: string; readonly cluster: string };
  /** Whether it is the copy from the guest's latest recovery. */
  readonly isReplacement: boolean;
  /** That recovery, while it runs and if it has restored the guest that would run. */
  readonly recovery: RecoveryRecord | null;
  readonly isInSource: boolean;
  wasLastSeenOff(): Promise<boolean>;
}

const secondCopy = (advice: string, code = 'other_copy_active'): Refusal =>
  refuse(code, messages.secondCopy(), advice);

/** An original that is offline stops nothing, because that is the reason for a recovery. */
export const runRules = {
  running: ({ state, label }) => state === 'running' && secondCopy(messages.running(label)),
  startedByHa: ({ state, label }) => state === 'haStarts' && secondCopy(messages.haStarts(label)),
  isolated: ({ state, label }) => state === 'isolated' && secondCopy(messages.isolated(label)),
  lostDuringRecovery: ({ state, recovery, isInSource }) =>
    state === 'unknown' &&
    isInSource &&
    recovery?.isConfirmed === false &&
    secondCopy(messages.sourceLostMeanwhile(), 'confirmation_required'),
  unreadable: ({ isUnread, recovery, label }) =>
    isUnread && !recovery?.isConfirmed && secondCopy(messages.copyUnreadable(label), 'other_copy_unknown'),
  replacementOffline: async ({ state, isReplacement, wasLastSeenOff, label }) =>
    state === 'unknown' &&
    isReplacement &&
    !(await wasLastSeenOff()) &&
    secondCopy(messages.replacementOffline(label), 'other_copy_unknown'),
  replacementStartsAtBoot: ({ isReplacement, found, label }) =>
    isReplacement &&
    found?.config.values.onboot === '1' &&
    secondCopy(messages.replacementStartsAtBoot(label)),
} satisfies Rules<OtherCopy>;

/** All entries of a document share one probe, so they wait only once for a cluster that is down. */
const readers = new WeakMap<ClusterProbe, CopyReader>();

/** Reads the other copies of a guest now, and returns why it must not run. */
export async function guardRun(
  probe: ClusterProbe,
  vmid: number,
  effect: RunEffect,
): Promise<Refusal | null> {
  const { copySources: sources, canView } = probe.api;
  if (sources === undefined) return null;
  const isOwn = (address: CopyAddress): boolean =>
    address.cluster === sources.ownKey && address.vmid === vmid;
  const addressesOf = (row: RecoveredGuest): CopyAddress[] => [originalOf(row), copyOf(row)];
  const recovered = await sources.listRecovered();
  const ownRow = recovered.find((row) => addressesOf(row).some(isOwn));
  const own = ownRow && addressesOf(ownRow).findLast(isOwn);
  if (ownRow === undefined || own === undefined) return null;
  const copies = readers.get(probe.origin) ?? new CopyReader(sources);
  readers.set(probe.origin, copies);
  const ownState = await copies.read(own);
  if (ownState.state === 'gone' || (isOffNetwork(ownState) && !effect.connects)) return null;
  const relatives = recovered.filter((row) => isOriginalIn(row, { identity: ownRow.originalIdentity }));
  const [latest = ownRow] = relatives;
  const { recovery } = latest;
  for (const other of relatives.flatMap(addressesOf)) {
    if (isOwn(other) || sources.apiOf(other.cluster) === undefined) continue;
    const state = await copies.read(other);
    if (isOffNetwork(state)) continue;
    const isNamed = other.cluster === sources.ownKey || canView?.(other.cluster);
    const label = { guest: guestLabel(other), cluster: isNamed ? other.cluster : messages.otherCluster() };
    const isReplacement = other.cluster === recovery.target && other.vmid === latest.newVmid;
    const refusal = await firstRefusal(runRules, {
      ...state,
      label,
      isReplacement,
      recovery: recovery.isRunning && isOwn(copyOf(latest)) ? recovery : null,
      isInSource: other.cluster === recovery.source,
      wasLastSeenOff: () => wasLastSeenOff(sources, other, recovery),
    });
    if (refusal !== null) return refusal;
    if (isReplacement && state.state === 'unknown')
      probe.api.unchecked?.push(messages.replacementLastSeenOff.finding(label));
  }
  return null;
}

const isOffNetwork = ({ found }: CopyState): boolean => isDisconnected(found?.config.nics ?? []);

/** After a return to the originals, the spare host is usually powered off. */
async function wasLastSeenOff(
  sources: CopySources,
  { cluster, vmid }: CopyAddress,
  { createdAtMs }: RecoveryRecord,
): Promise<boolean> {
  const saved = await sources.readSaved(cluster);
  const guest = saved?.guests.get(vmid);
  // Its host may have booted since, without becoming reachable.
  if (guest?.profile?.startsOnBoot) return false;
  // The saved list survives a restart, but can be older than the last poll. For a node that has left its cluster, it
  // repeats a state of unknown age.
  const polled = sources.recordsOf(cluster)?.guests.find((row) => row.vmid === vmid);
  if (polled !== undefined) return polled.status === 'stopped';
  if (saved == null || saved.readAtMs <= createdAtMs) return false;
  return guest === undefined ? saved.hasAllGuests : guest.setup?.wasRunning === false;
}

type Settings = Readonly<Record<string, string>>;

/** Returns the effects of replacing a guest's settings, as an edit, a rollback or an overwrite does. */
export async function effectsOfSettings(
  before: Settings,
  after: Settings,
  mayBeRunning: () => boolean | Promise<boolean>,
): Promise<Effect[]> {
  if (isDisconnected(parseNics(after))) return [];
  const connects = isDisconnected(parseNics(before));
  const isAtBoot = parseFlag(after.onboot) === true && (connects || parseFlag(before.onboot) !== true);
  return isAtBoot || (connects && (await mayBeRunning())) ? [{ kind: 'runGuest', connects }] : [];
}
