import { outageRiskKinds } from '../model/nodeOutage.ts';

/** The harm that a change causes only if its call names it. */

/**
 * Besides the risks of a node's outage:
 * - `data_loss`: data that the call does not name will be lost, such as the last copy of a disk.
 * - `stays_down`: a guest that is meant to come back could not start again.
 * - `storage_users`: guests will lose the storage that another guest serves.
 * - `address_conflict`: a guest will run with the address of a running guest.
 * - `system_disk`: a backup will be written to a node's system disk, because its storage is not mounted.
 * - `unproven_backup`: an unverified backup will overwrite a guest, with no room to test it or to save the guest.
 * - `unchecked`: the API token lacks a privilege to check whether other data will be lost.
 */
export const riskKinds = [
  ...outageRiskKinds,
  'data_loss',
  'stays_down',
  'storage_users',
  'address_conflict',
  'system_disk',
  'unproven_backup',
  'unchecked',
] as const;
export type RiskKind = (typeof riskKinds)[number];

/** The `reason` of a change that has a risk which its call does not name. */
export const riskNotAccepted = 'risk_not_accepted';

/** Marks a finding as a risk. */
export function asRisk<Found extends object>(risk: RiskKind, finding: Found): Found & { risk: RiskKind } {
  return { ...finding, risk };
}

/** Returns the risks among findings, as a call names them. One that this version does not know cannot be accepted. */
export function risksIn(findings: readonly { readonly risk?: string | undefined }[] = []): RiskKind[] {
  return riskKinds.filter((kind) => findings.some(({ risk }) => risk === kind));
}

/** Returns a step that also accepts these risks. */
export function accepting<Step extends { readonly options?: Readonly<Record<string, unknown>> | undefined }>(
  step: Step,
  risks: readonly RiskKind[] = [],
): Step {
  if (risks.length === 0) return step;
  const earlier: unknown[] = [step.options?.accept_risks].flat();
  const all = riskKinds.filter((kind) => risks.includes(kind) || earlier.includes(kind));
  return { ...step, options: { ...step.options, accept_risks: all } };
}
