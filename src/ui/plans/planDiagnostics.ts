import { formatNameList } from '../../base/format.ts';
import { plainText } from '../../base/text.ts';
import type { DocumentGuest, IntentDocument } from '../../contract/intent/intentDocument.ts';
import { documentEntries } from '../../contract/intent/intentDocument.ts';
import type { ClassifiedFinding, PlanFinding, PlanReply, PlanVerdict } from '../../contract/intent/plan.ts';
import type { SourcePath, SourceTree } from '../../contract/source/sourceTree.ts';
import type { IntentDiagnostic } from '../documents/parseIntent.ts';
import { planPageMessages } from './planPageMessages.ts';

/** Maps the verdicts of a plan to diagnostics in the intent document. */

/** A plan and the guests it was created for. Verdict `i` belongs to guest `i`. */
export interface PlannedGuests
  extends Pick<IntentDocument, 'ha_groups' | 'ha_rules' | 'pools' | 'downloads'> {
  readonly plan: PlanReply;
  readonly guests: readonly DocumentGuest[];
}

/**
 * Maps each index of the plan to the guest's position in the current document, matched by VMID or name. Each entry also
 * reports whether the guest is unchanged since the plan was created.
 */
export function locateGuests(
  planned: readonly DocumentGuest[],
  current: unknown,
): Map<number, { readonly index: number; readonly isUnchanged: boolean }> {
  const guests = guestList(current);
  const idOf = (guest: unknown): unknown => {
    const { vmid, kind, name }: Record<string, unknown> = Object(guest);
    return vmid ?? JSON.stringify([kind, name]);
  };
  const byId = new Map<unknown, number>();
  for (const [index, guest] of guests.entries()) if (!byId.has(idOf(guest))) byId.set(idOf(guest), index);
  const locations = new Map<number, { index: number; isUnchanged: boolean }>();
  for (const [plannedIndex, guest] of planned.entries()) {
    const index = byId.get(idOf(guest));
    if (index !== undefined)
      locations.set(plannedIndex, { index, isUnchanged: isJsonEqual(guest, guests[index]) });
  }
  return locations;
}

/** Converts a plan's verdicts to diagnostics on their source lines. Guests edited since then get none. */
export function planDiagnostics(
  { plan, guests, ...sections }: PlannedGuests,
  source: SourceTree,
  remarkOn: (finding: ClassifiedFinding) => string | null = () => null,
): IntentDiagnostic[] {
  const entries = documentEntries({ ...sections, guests: [...guests] });
  const locations = locateGuests(guests, source.value);
  const findings: IntentDiagnostic[] = [];
  for (const verdict of plan.verdicts) {
    const location = locations.get(verdict.index);
    const planned = entries[verdict.index];
    if (planned === undefined) continue;
    const [list, position] = planned.path;
    const isUnchanged =
      list === 'guests'
        ? location?.isUnchanged
        : isJsonEqual(planned.entry, Reflect.get(Object(source.value), list)?.[position]);
    if (isUnchanged !== true) continue;
    for (const finding of findingsOf(verdict)) {
      const severity = severityOf(finding);
      if (severity === null || isSummarized(finding, verdict)) continue;
      const path: SourcePath = [list, location?.index ?? position, ...fieldPath(finding.field)];
      findings.push({
        severity,
        code: plainText(finding.code, 60),
        message: [plainText(finding.message), remarkOn(finding) ?? []].flat().join(' '),
        path,
        range:
          finding.field === null ? source.valueRange([...path, planned.idField]) : source.valueRange(path),
        origin: 'semantic',
        ...(finding.suggestion == null || path.length < 3
          ? {}
          : { fix: createQuickFix(String(path.at(-1)), plainText(finding.suggestion, 63)) }),
      });
    }
  }
  const uncompared = uncomparedText(plan);
  if (uncompared !== null)
    findings.push({
      severity: 'information',
      code: 'not_compared',
      message: uncompared,
      path: ['cluster'],
      range: source.valueRange(['cluster']),
      origin: 'semantic',
    });
  for (const blocker of plan.blockers)
    findings.push({
      severity: 'warning',
      code: plainText(blocker.code, 60),
      message: plainText(blocker.message),
      path: ['cluster'],
      range: source.valueRange(['cluster']),
      origin: 'semantic',
    });
  return findings;
}

/** Returns the warnings that the server has not exempted, each with the index and the VMID of its entry. */
export function planWarnings(
  { verdicts }: PlanReply,
  includesAdvice = false,
): (PlanFinding & Pick<PlanVerdict, 'index' | 'vmid'>)[] {
  return verdicts.flatMap((verdict) =>
    findingsOf(verdict)
      .filter((finding) => severityOf(finding) === 'warning')
      .filter(
        ({ exemption = 'unknown' }) => exemption === 'unknown' || (includesAdvice && exemption === 'advice'),
      )
      .map((finding) => ({ index: verdict.index, vmid: verdict.vmid, ...finding })),
  );
}

function createQuickFix(field: string, text: string): NonNullable<IntentDiagnostic['fix']> {
  return { title: planPageMessages.quickFix({ field, value: text }), text };
}

/** Returns a verdict's findings, or the verdict itself as a finding if it has none. */
function findingsOf(verdict: PlanVerdict): ClassifiedFinding[] {
  if (verdict.findings.length > 0) return verdict.findings;
  return [
    {
      code: verdict.reason ?? 'verdict',
      verdict: verdict.verdict,
      message: verdict.message ?? planPageMessages.noReason(),
      field: null,
    },
  ];
}

/** Returns the severity of a finding's diagnostic, or `null` for a note, which has none. */
export function severityOf(finding: PlanFinding): IntentDiagnostic['severity'] | null {
  switch (finding.verdict) {
    case 'blocked':
      return 'error';
    case 'warning':
      // Every deletion requires approval, so this finding is informational.
      return finding.code === 'delete_routed_to_deletion_request' ? 'information' : 'warning';
    case 'unknown':
      return 'warning';
    case 'permitted':
      return ['not_compared', 'addresses_unchecked'].includes(finding.code) ? 'information' : null;
  }
}

/** Converts `disks.0` or `payload.disks.0` to a path within the document's guest entry. */
function fieldPath(field: string | null): (string | number)[] {
  if (field === null || field === '') return [];
  const steps = field.split('.').map((step) => (/^\d+$/.test(step) ? Number(step) : step));
  return steps[0] === 'payload' ? steps.slice(1) : steps;
}

function guestList(value: unknown): readonly unknown[] {
  if (typeof value !== 'object' || value === null || !('guests' in value)) return [];
  return Array.isArray(value.guests) ? value.guests : [];
}

/** Compares two JSON values, ignoring the order of keys. */
export function isJsonEqual(left: unknown, right: unknown): boolean {
  return canonical(left) === canonical(right);
}

function canonical(value: unknown): string {
  return JSON.stringify(value, (_key, inner: unknown) =>
    typeof inner === 'object' && inner !== null && !Array.isArray(inner)
      ? Object.fromEntries(Object.entries(inner).sort(([a], [b]) => (a < b ? -1 : 1)))
      : inner,
  );
}

/** Returns the one line that names what a plan did not compare, or `null`. */
export function uncomparedText({ verdicts }: PlanReply): string | null {
  const names = [...new Set(verdicts.flatMap((verdict) => verdict.not_compared ?? []))];
  return names.length === 0
    ? null
    : planPageMessages.uncompared({ count: names.length, names: plainText(formatNameList(names, 20), 600) });
}

/** Returns whether {@link uncomparedText} covers a finding. */
export function isSummarized({ code, verdict }: PlanFinding, entry: PlanVerdict): boolean {
  return code === 'not_compared' && verdict === 'permitted' && entry.not_compared !== undefined;
}
