import type { Effect } from '../../../../contract/operate/effects.ts';
import type { ExplainedFinding } from '../../../../contract/operate/findingCatalog.ts';
import { asRisk } from '../../../../contract/operate/risks.ts';
import { orNull } from '../../../../http/orNull.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import { effectStopWarnings, type StoppedSubject } from '../feasibility/stopWarnings.ts';
import { effectUserWarnings } from '../feasibility/storageUsers.ts';

/** What happens to guests because a change stops or interrupts one. A list is `null` if it could not be read. */
export interface EffectOutages {
  /** The guests that could not start again, with the worst first. */
  readonly stops: readonly ExplainedFinding[] | null;
  /** The guests that will lose their storage. */
  readonly users: readonly ExplainedFinding[] | null;
}

/**
 * Reads the outages of a change, and marks those that it does not ask for as risks. A failed read is no risk, because
 * a guest must remain stoppable while its cluster is failing.
 *
 * @param stoppedVmids the guests that the same change stops first.
 */
export async function readEffectOutages(
  probe: ClusterProbe,
  effects: readonly Effect[],
  subject: StoppedSubject,
  stoppedVmids?: ReadonlySet<number>,
): Promise<EffectOutages> {
  const [stops, users] = await Promise.all([
    orNull(effectStopWarnings(probe, effects, subject)),
    orNull(effectUserWarnings(probe, effects, subject, stoppedVmids)),
  ]);
  if (stops === null || effects.some(({ kind }) => kind === 'stopGuest')) return { stops, users };
  const isNodeAway = effects.some(({ kind }) => kind === 'takeNodeAway');
  const marked = stops.map(async (warning) =>
    isNodeAway && (await orNull(staysOffAfterBoot(probe, warning.subject?.vmid)))
      ? warning
      : asStayingDown(warning),
  );
  return { stops: await Promise.all(marked), users };
}

/** Whether neither its node's boot nor HA would start a guest. Rejects with `HttpFailure`. */
async function staysOffAfterBoot(probe: ClusterProbe, vmid: number | null | undefined): Promise<boolean> {
  const guest = (await probe.facts()).guests.get(vmid ?? 0);
  if (guest?.node == null || guest.haState != null) return false;
  return (await probe.guestConfig(guest.node, guest.kind, guest.vmid)).values.onboot !== '1';
}

/** Marks the warning about a guest that could not start again as a risk, for a change after which it should run. */
export function asStayingDown(warning: ExplainedFinding): ExplainedFinding {
  return warning.risk === undefined ? asRisk('stays_down', warning) : warning;
}
