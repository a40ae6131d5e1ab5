import { isNicKey } from '../../../../base/deviceKeys.ts';
import {
  bindMountsOf,
  type NewGuestOptions,
  type RestoreTarget,
  restoredNic,
} from '../../execution/guestCalls/restoreCall.ts';
import type { InspectedBackup } from '../../facts/cluster/inspectedBackup.ts';
import { disksByStorage } from '../restore/restoreFindings.ts';
import { withDisksOn } from './guestTransitions.ts';
import type { GuestValues, ProposedGuest } from './proposal.ts';

/** Predicts the guest that a restore creates or overwrites. */
export function restoredGuest(
  backup: InspectedBackup,
  target: RestoreTarget,
  options: NewGuestOptions & { readonly keep_mac_addresses: boolean },
): ProposedGuest {
  const { kind } = backup.listEntry;
  const { values, disks } = backup.config;
  const unsavedKeys = kind === 'qemu' ? disks.flatMap(({ key, hasData }) => (hasData ? [] : key)) : [];
  const omittedKeys = [...unsavedKeys, ...(options.skip_bind_mounts === true ? bindMountsOf(backup) : [])];
  const shouldKeepMacs = options.keep_mac_addresses;
  const isDisconnected = options.disconnect_network === true;
  let config: GuestValues = Object.fromEntries(
    Object.entries(values)
      .filter(([key]) => !omittedKeys.includes(key))
      .map(([key, value]) => [
        key,
        isNicKey(key) ? restoredNic(value, shouldKeepMacs, isDisconnected) : value,
      ]),
  );
  for (const [storage, allocated] of disksByStorage(backup, target.storage)) {
    const keys = allocated.map(({ key }) => key);
    config = withDisksOn(config, keys, storage);
  }
  return {
    replacement: { by: 'restore' },
    vmid: target.vmid,
    kind,
    name: values.name ?? values.hostname ?? null,
    node: target.node,
    config,
  };
}
