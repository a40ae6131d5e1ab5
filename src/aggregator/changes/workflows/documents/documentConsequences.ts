import { groupBy } from '../../../../base/groupBy.ts';
import { changesHaConfig } from '../../../../contract/operate/consequences.ts';
import type { Finding } from '../../../../contract/operate/finding.ts';
import { orNull } from '../../../../http/orNull.ts';
import { compareAddresses } from '../../checks/consequences/compareAddresses.ts';
import { readTransitions } from '../../checks/consequences/guestTransitions.ts';
import { previewConsequences } from '../../checks/consequences/previewConsequences.ts';
import type { PreviewContext, ProposedGuest } from '../../checks/consequences/proposal.ts';
import { mostSevere } from '../../checks/feasibility/findings.ts';
import { type CheckedEntry, findingsIn } from '../../checks/findings/checkResult.ts';
import { addressesIn } from '../../checks/guards/duplicates/addressRisks.ts';
import type { PreparedChange } from '../../checks/settings/preparedChange.ts';
import type { DocumentOperations } from './documentOperations.ts';

/** Adds the preview of consequences to the verdicts on a document. */

/**
 * Shows each consequence with the entry of its guest, or else with the last entry that can have caused it.
 *
 * @param prepared the changes to the guests, by index.
 */
export async function withConsequences(
  { verdicts, steps }: DocumentOperations,
  prepared: readonly PreparedChange[],
  context: PreviewContext,
): Promise<readonly CheckedEntry[]> {
  const changing = verdicts.filter(isChanging);
  const guests = changing.flatMap((verdict) => toProposedGuests(verdict, prepared[verdict.index]));
  const deletedVmids = changing.flatMap(({ op, vmid }) => (op === 'delete' ? (vmid ?? []) : []));
  const keeping = changing.filter(({ index }) => prepared[index]?.keepsReplicas);
  const deletedReplicas = new Map(keeping.map(({ vmid }) => [vmid ?? 0, []]));
  const preview = await previewConsequences({ guests, steps, deletedVmids, deletedReplicas }, context);
  const haVmids = new Set(steps.filter(changesHaConfig).map(({ vmid }) => vmid ?? null));
  const fallback =
    changing.findLast(({ vmid }) => haVmids.has(vmid)) ?? changing.findLast(({ op }) => op !== 'delete');
  const byVmid = new Map(changing.map((verdict) => [verdict.vmid, verdict]));
  const consequences = groupBy(preview.consequences, ({ vmid }) => byVmid.get(vmid) ?? fallback);
  const effects = groupBy(preview.ha, ({ id }) => byVmid.get(Number(id.split(':')[1])) ?? fallback);
  return verdicts.map((verdict) => {
    const added = (consequences.get(verdict) ?? []).map(({ topic: _topic, job: _job, vmid, ...finding }) =>
      vmid === verdict.vmid ? finding : { ...finding, field: null },
    );
    const findings = [...verdict.findings, ...added];
    const worst = added.length === 0 ? null : mostSevere(findings);
    return {
      ...verdict,
      ...(worst !== null && { verdict: worst.verdict, reason: worst.code, message: worst.message }),
      findings,
      ha: effects.get(verdict) ?? (haVmids.has(verdict.vmid) ? [] : verdict.ha),
    };
  });
}

/** Returns the consequences that are risks, which an apply checks without the whole preview. A failed read finds none. */
export async function findConsequenceRisks(
  { verdicts, steps }: DocumentOperations,
  prepared: readonly PreparedChange[],
  { probe, sources, nowMs }: PreviewContext,
): Promise<Finding[]> {
  const guests = verdicts
    .filter(isChanging)
    .flatMap((verdict) => toProposedGuests(verdict, prepared[verdict.index]));
  if (guests.every(({ kind, config }) => addressesIn(kind, config ?? {}).length === 0)) return [];
  const transitions = await orNull(readTransitions({ guests, steps }, probe, nowMs));
  const effects = await orNull(compareAddresses([...(transitions?.values() ?? [])], steps, probe, sources));
  return findingsIn(effects ?? []).filter(({ risk }) => risk !== undefined);
}

function isChanging({ verdict, no_change: isUnchanged }: CheckedEntry): boolean {
  return verdict !== 'blocked' && !isUnchanged;
}

function toProposedGuests(
  { op, kind, vmid, name, node }: CheckedEntry,
  prepared: PreparedChange | undefined,
): ProposedGuest[] {
  if (kind === 'unknown' || vmid === null || node === null) return [];
  const guest = { vmid, kind, name, node: prepared?.relocation?.node ?? node };
  if (prepared?.plannedConfig === undefined) return op === 'create' ? [{ ...guest, config: null }] : [];
  return [{ ...guest, config: prepared.plannedConfig, sourceConfig: prepared.sourceConfig }];
}
