import { isNicKey } from '../../../../base/deviceKeys.ts';
import type { ParsedDiff } from '../../../../contract/intent/diff.ts';
import { guestPath } from '../../../../pve/api/paths.ts';
import { configMethod, type PreparedCall } from '../../execution/guestCalls/preparedCall.ts';
import { resizeCalls } from '../../execution/guestCalls/resizeCalls.ts';
import type { GuestState } from '../../facts/cluster/guestState.ts';
import type { GuestChanges } from './guestChanges.ts';
/** Returns the calls that make these changes to a guest. The digest makes Proxmox reject them after a concurrent change. */
export function updateCalls(
  { kind, payload: { node, vmid } }: ParsedDiff,
  { params, cleared, resized }: GuestChanges,
  state: GuestState,
): PreparedCall[] {
  const resizes = resizeCalls({ node, kind, vmid }, resized, state.next);
  if (Object.keys(params).length + cleared.length === 0) return resizes;
  const replacedNics = Object.entries(state.live).filter(
    ([key]) => isNicKey(key) && (key in params || cleared.includes(key)),
  );
  const reverted = kind === 'lxc' ? cleared.filter((key) => !(key in state.live)) : [];
  return [
    {
      method: configMethod(kind, params),
      path: `${guestPath(node, kind, vmid)}/config`,
      params: state.digest === null ? params : { ...params, digest: state.digest },
      ...(replacedNics.length > 0 && { existingConfig: Object.fromEntries(replacedNics) }),
      ...(cleared.length > 0 && { cleared }),
      ...(reverted.length > 0 && { reverted }),
    },
    ...resizes,
  ];
}
