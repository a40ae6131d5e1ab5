import { isDiskKey, isNicKey } from '../../../../base/deviceKeys.ts';
import { formatBytes } from '../../../../base/format.ts';
import { parseDisk } from '../../../../base/guestDisk.ts';
import { parsePropertyString } from '../../../../base/propertyString.ts';
import { type GuestConfigValues, optionsOfKey } from '../../../../contract/intent/options/guestOptions.ts';
import type { PveGuestStatus } from '../../../../pve/guestDetail.ts';
import { pendingKeys } from '../../../../pve/guestPending.ts';
import type { PveParams } from '../../../../pve/pveClient.ts';
import type { GuestState } from '../../facts/cluster/guestState.ts';
import { type CheckResult, warning } from '../findings/checkResult.ts';
import { settingName } from '../findings/describeSetting.ts';
import { changesInstanceId } from '../settings/cloudInitData.ts';
import { normalizeNic } from '../settings/mergeDevice.ts';
import { hasHotplug } from '../settings/requiresStop.ts';
import { planFindingMessages } from './planFindingMessages.ts';

/** Warns about the side effects of a configuration update. */

/** A configuration change of an existing guest. */
export interface ConfigUpdate {
  readonly kind: 'qemu' | 'lxc';
  readonly state: GuestState;
  readonly params: PveParams;
  /** Settings that the change removes. */
  readonly cleared: readonly string[];
  /** The configuration after the change. */
  readonly config: GuestConfigValues;
  /** Reads the guest's current status; `null` when the request fails. */
  readStatus(): Promise<PveGuestStatus | null>;
}

/** Options of a network device that Proxmox changes by removing the device from a running guest and adding a new one. */
const repluggedOptions = { qemu: ['model', 'macaddr', 'queues', 'mtu'], lxc: ['hwaddr', 'name'] } as const;

/** Returns warnings about the effects of an update beyond saving the settings. */
export async function sideEffectFindings(update: ConfigUpdate): Promise<CheckResult[]> {
  const changed = [...Object.keys(update.params), ...update.cleared];
  if (changed.length === 0) return [];
  return [
    ...cloudInitRerunFindings(update, changed),
    ...(await pendingFindings(update, changed)),
    ...(await memoryFindings(update)),
    ...(await replugFindings(update)),
  ];
}

function cloudInitRerunFindings(update: ConfigUpdate, changed: readonly string[]): CheckResult[] {
  const { kind, state, config } = update;
  const hasDrive = Object.entries(state.live).some(
    ([key, value]) => isDiskKey(kind, key) && parseDisk(key, value).role === 'cloudInit',
  );
  if (kind === 'lxc' || !hasDrive || state.live.template === '1') return [];
  const keys = changed.filter(
    (key) =>
      changesInstanceId(key, state.next, config) && (!isNicKey(key) || differs(update, key, ['macaddr'])),
  );
  if (keys.length === 0) return [];
  const fields = keys.map((key) => optionsOfKey(kind, key)[0]?.field ?? key);
  return [
    warning('cloud_init_reruns', planFindingMessages.cloudInitWillRerun.finding({ keys: fields.join(', ') })),
  ];
}

async function pendingFindings(
  { kind, state, readStatus }: ConfigUpdate,
  changed: readonly string[],
): Promise<CheckResult[]> {
  const others = pendingKeys(state).filter((key) => !changed.includes(key));
  if (kind === 'lxc' || others.length === 0 || (await readStatus())?.status !== 'stopped') return [];
  return [
    warning(
      'applies_pending_changes',
      planFindingMessages.appliesPendingChanges.finding({ keys: others.join(', ') }),
    ),
  ];
}

async function memoryFindings({ kind, params, readStatus }: ConfigUpdate): Promise<CheckResult[]> {
  if (kind === 'qemu' || params.memory === undefined) return [];
  const status = await readStatus();
  if (status?.status !== 'running' || status.mem === null || status.mem <= Number(params.memory) * 1024 ** 2)
    return [];
  return [
    warning(
      'memory_below_usage',
      planFindingMessages.memoryBelowUsage.finding({ used: formatBytes(status.mem) }),
      'memory_mib',
    ),
  ];
}

async function replugFindings(update: ConfigUpdate): Promise<CheckResult[]> {
  const { kind, params, state, readStatus } = update;
  const isPending = kind === 'qemu' && !hasHotplug(state.live, 'network');
  const keys = Object.keys(params).filter(
    (key) =>
      differs(update, key, repluggedOptions[kind]) || (isPending && isNicKey(key) && !(key in state.live)),
  );
  if (keys.length === 0 || (await readStatus())?.status === 'stopped') return [];
  if (isPending)
    return keys.map((key) => ({
      ...warning('saved_as_pending', planFindingMessages.savedAsPending.finding({ key }), 'nics'),
      setting: settingName(key),
    }));
  return [
    warning(
      'network_device_replaced',
      planFindingMessages.networkDeviceReplaced.finding({ keys: keys.join(', ') }),
      'nics',
    ),
  ];
}

/** Whether the change alters one of these options of an existing network device. */
function differs({ state, params }: ConfigUpdate, key: string, options: readonly string[]): boolean {
  const before = state.live[key];
  const after = params[key];
  if (!isNicKey(key) || before === undefined || after === undefined) return false;
  const old = normalizeNic(parsePropertyString(before)).pairs;
  const next = normalizeNic(parsePropertyString(String(after))).pairs;
  return options.some((option) => old.get(option) !== next.get(option));
}
