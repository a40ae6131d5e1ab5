import { compareNatural } from '../../../../../base/text.ts';
import { guestLabel } from '../../../../../contract/guestName.ts';
import { setPool as declaration, noPool } from '../../../../../contract/operate/guest/setPool.ts';
import { holdsPrivilege } from '../../../../../pve/api/holdsPrivilege.ts';
import { pveApi } from '../../../../../pve/api/pveApi.ts';
import { findGuest } from '../../../facts/cluster/guestState.ts';
import type { ClusterApi } from '../../../facts/clusterAccess.ts';
import { guestOperation } from '../guestOperation.ts';
import { guestStepMessages } from '../guestStepMessages.ts';

/** Returns a guest's pool, or `null` if Proxmox may be hiding it. */
async function readPool(api: ClusterApi, vmid: number): Promise<string | null> {
  return (
    (await findGuest(api, vmid))?.pool ?? ((await holdsPrivilege(api, '/pool', 'Pool.Audit')) ? noPool : null)
  );
}

/** The operation that moves a guest to another pool. */
export const setPool = guestOperation(declaration, {
  isIdempotent: true,
  async isInDesiredState({ vmid }, { pool }, api, sent) {
    const current = await readPool(api, vmid);
    return current === null ? sent?.isConfirmed === true : current === pool;
  },
  async blocker(guest, { pool }, api) {
    return pool === noPool && (await readPool(api, guest.vmid)) === null
      ? { code: 'pool_unknown', message: guestStepMessages.poolHidden({ guest: guestLabel(guest) }) }
      : null;
  },
  extraParams: async ({ vmid }, { pool }, { api }) =>
    pool === noPool ? { poolid: (await findGuest(api, vmid))?.pool ?? '' } : {},
  choices: {
    async pool(_guest, { api }) {
      const names = [...(await pveApi.pools.read(api)).rows.toSorted(compareNatural), noPool];
      return {
        unavailableReason: null,
        choices: names.map((value) => ({ value, detail: null, hasWarning: false, unavailableReason: null })),
      };
    },
  },
});
