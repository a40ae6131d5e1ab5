import { joinSentences } from '../../../../../base/text.ts';
import { guestLabel } from '../../../../../contract/guestName.ts';
import { orNull } from '../../../../../http/orNull.ts';
import type { GuestAddress } from '../../../../../pve/api/paths.ts';
import type { ClusterProbe } from '../../../facts/cluster/clusterProbe.ts';
import { checkMessages } from '../../findings/findingMessages.ts';
import { guardMessages as messages } from '../guardMessages.ts';
import { requestedHaState } from '../nodes/stoppedGuests.ts';
import { reportUnchecked } from '../notChecked.ts';
import { type Refusal, refuse } from '../rules.ts';
import { type CopyAddress, copyOf, originalOf } from './copyReader.ts';
import { guardRun } from './runRules.ts';

/** Returns why a node must not boot, which would start the second copy of a guest. Rejects with `HttpFailure`. */
export async function guardBoot(
  probe: ClusterProbe,
  node: string,
  { copiesStayOff }: { readonly copiesStayOff?: boolean } = {},
): Promise<Refusal | null> {
  const { copySources: sources } = probe.api;
  if (sources === undefined) return null;
  const addresses = (await sources.listRecovered())
    .flatMap((row) => [originalOf(row), copyOf(row)])
    .filter(({ cluster }) => cluster === sources.ownKey);
  for (const address of addresses) {
    const { vmid } = address;
    const facts = await probe.facts();
    const guest = facts.guests.get(vmid);
    if (guest === undefined) {
      const hidden = await guardUnlisted(probe, address);
      if (hidden !== null) return hidden;
      continue;
    }
    if ((guest.node ?? node) !== node || guest.template || requestedHaState(facts, guest) !== null) continue;
    const isOffline = facts.nodes.some(({ name, online }) => name === node && online === false);
    const mayStart = isOffline
      ? !copiesStayOff &&
        (await sources.readSaved(sources.ownKey))?.guests.get(vmid)?.profile?.startsOnBoot !== false
      : await isStartedByBoot(probe, { ...guest, node });
    const refusal = mayStart && (await guardRun(probe, vmid, { kind: 'runGuest' }));
    if (!refusal) continue;
    const cause = joinSentences(
      messages.startsAtBoot({ guest: guestLabel(guest), node }),
      isOffline ? messages.confirmBootOff() : null,
    );
    return refuse(refusal.code, cause, refusal.message);
  }
  return null;
}

/** A reboot changes nothing for a guest that is already running. */
async function isStartedByBoot(probe: ClusterProbe, { node, kind, vmid }: GuestAddress): Promise<boolean> {
  const [config, state] = await Promise.all([
    orNull(probe.guestConfig(node, kind, vmid)),
    orNull(probe.guestStatus(node, kind, vmid)),
  ]);
  return state?.status !== 'running' && (config === null || config.values.onboot === '1');
}

async function guardUnlisted(probe: ClusterProbe, guest: CopyAddress): Promise<Refusal | null> {
  if (await probe.isVmidFree(guest.vmid)) return null;
  const code = 'other_copy_unknown';
  if ((await probe.facts()).hasMalformedGuests)
    return refuse(code, messages.guestListMalformed(), messages.retryRead());
  const text = messages.bootGuestHidden({ guest: guestLabel(guest) });
  return reportUnchecked(probe.api, {
    finding: checkMessages.copiesUnchecked.finding(),
    code,
    text,
    needs: { 'VM.Audit': `/vms/${guest.vmid}` },
  });
}
