import { guestLabel } from '../../../../contract/guestName.ts';
import type { CheckedEntry } from '../../checks/findings/checkResult.ts';
/** Replaces the names in a document with VMIDs, so that the rest of a plan and an apply knows only those. */

import { deepEqual } from '../../../../base/deepEqual.ts';
import { forEachBounded } from '../../../../base/forEachBounded.ts';
import { formatNameList } from '../../../../base/format.ts';
import { groupBy } from '../../../../base/groupBy.ts';
import type { IntentDiff, InvalidDiff } from '../../../../contract/intent/diff.ts';
import type { GuestKind } from '../../../../contract/intent/guestPayload.ts';
import { guestPayloadSchema, vmidSchema } from '../../../../contract/intent/guestPayload.ts';
import { guestNameSchema } from '../../../../contract/intent/options/valueSchemas.ts';
import { HttpFailure } from '../../../../http/httpFailure.ts';
import { orNull } from '../../../../http/orNull.ts';
import { planFindingMessages } from '../../checks/documentEntries/planFindingMessages.ts';
import { maxConcurrentEntries } from '../../checks/documentEntries/resolveEntry.ts';
import { setupMessages } from '../../checks/documentEntries/setupMessages.ts';
import { haSid } from '../../checks/feasibility/haConsequences.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import { findGuestsByName, type NameMatches, nameScope } from './guestNames.ts';

type Problem = InvalidDiff['problem'];

/** The entries of a document with their VMIDs. */
export interface ResolvedNames {
  readonly diffs: readonly IntentDiff[];
  readonly problems: ReadonlyMap<number, Problem>;
  /** The indexes of the entries whose VMIDs the plan chose. */
  readonly allocated: ReadonlySet<number>;
  /** The indexes of the entries that have only a name. */
  readonly named: ReadonlySet<number>;
  /** The VMIDs of the entries with `make_template`. */
  readonly templates: ReadonlySet<unknown>;
  /** The indexes of the entries whose `template` was replaced with `template_vmid`. */
  readonly pinned: ReadonlySet<number>;
}

interface GuestEntry {
  readonly index: number;
  readonly op: IntentDiff['op'];
  readonly kind: GuestKind;
  readonly name: string | undefined;
  readonly payload: Record<string, unknown>;
}

/** Resolves the names of guests, of templates that the document makes, and of HA resources. Other entries stay the same objects. */
export async function resolveNames(
  diffs: readonly IntentDiff[],
  probe: ClusterProbe,
): Promise<ResolvedNames> {
  const entries = diffs.flatMap(
    ({ op, kind, payload, netbox_id: netboxId, desired_vmid: vmid }, index): GuestEntry[] =>
      (kind === 'qemu' || kind === 'lxc') && op !== 'delete' && (netboxId ?? vmid) == null
        ? [{ index, op, kind, name: guestNameSchema.safeParse(payload?.name).data, payload: { ...payload } }]
        : [],
  );
  const byName = groupBy(entries, ({ name }) => name);
  const used = new Set(diffs.map((diff) => diff.payload?.vmid ?? diff.desired_vmid));
  const problems = new Map<number, Problem>();
  const allocated = new Set<number>();
  const unnumbered = entries.filter(({ name, payload }) => payload.vmid === undefined && name !== undefined);
  // The probe caches these reads for the loop below, which must choose VMIDs in order.
  await forEachBounded(unnumbered, maxConcurrentEntries, async ({ kind, name = '' }) => {
    await orNull(findGuestsByName(probe, kind, name));
  });
  for (const entry of unnumbered) {
    const { index, payload } = entry;
    try {
      const found = await findVmid(entry, byName.get(entry.name) ?? [], probe);
      if (found === null) {
        payload.vmid = await probe.nextVmid(used, vmidSchema.safeParse(payload.min_vmid).data);
        used.add(payload.vmid);
        allocated.add(index);
      } else if (typeof found === 'number') payload.vmid = found;
      else problems.set(index, found);
    } catch (error) {
      if (!(error instanceof HttpFailure)) throw error;
      problems.set(
        index,
        nameProblem('not_readable', planFindingMessages.dependencyUnreadable({ error: error.message })),
      );
    }
  }
  const templates = entries.filter(({ payload }) => payload.make_template === true);
  for (const { index, payload } of templates)
    if (payload.start === true || payload.ha != null)
      problems.set(index, {
        code: 'field_not_applied',
        message: setupMessages.templateCannotRun(),
        path: 'make_template',
      });
  const pinned = new Set<number>();
  const resolved = diffs.map((diff) => withResourceIds(diff, byName));
  for (const entry of entries) {
    const { index, payload } = entry;
    if (vmidSchema.safeParse(payload.min_vmid).success) delete payload.min_vmid;
    if (pinTemplate(entry, templates)) pinned.add(index);
    const diff = diffs[index];
    if (diff !== undefined && !deepEqual(diff.payload ?? {}, payload)) resolved[index] = { ...diff, payload };
  }
  return {
    diffs: resolved,
    problems,
    allocated,
    pinned,
    named: new Set(unnumbered.map(({ index }) => index)),
    templates: new Set(templates.flatMap(({ payload }) => payload.vmid ?? [])),
  };
}

/** Points findings at `template` instead of a `template_vmid` that the entry did not write. */
export function withWrittenFields(
  verdicts: readonly CheckedEntry[],
  { pinned }: ResolvedNames,
): CheckedEntry[] {
  return verdicts.map((verdict) =>
    pinned.has(verdict.index)
      ? {
          ...verdict,
          findings: verdict.findings.map((finding) =>
            finding.field === 'template_vmid' ? { ...finding, field: 'template' } : finding,
          ),
        }
      : verdict,
  );
}

function nameProblem(code: string, message: string): Problem {
  return { code, message, path: 'name' };
}

/** Returns the VMID of an entry's guest, or `null` if it is certain that the guest must be created. */
async function findVmid(
  { op, kind, name = '', payload }: GuestEntry,
  namesakes: readonly GuestEntry[],
  probe: ClusterProbe,
): Promise<number | Problem | null> {
  const scope = nameScope(payload);
  const isInScope = (other: GuestEntry): boolean =>
    scope === undefined || (nameScope(other.payload) ?? scope) === scope;
  if (namesakes.filter((other) => other.kind === kind && isInScope(other)).length > 1)
    return nameProblem('name_ambiguous', setupMessages.nameRepeated({ name }));
  const { matches, unknownVmid } = await findGuestsByName(probe, kind, name, scope);
  const [match] = matches;
  if (matches.length > 1)
    return nameProblem(
      'name_ambiguous',
      setupMessages.nameAmbiguous({
        name,
        vmids: formatNameList(
          matches.map(({ vmid }) => String(vmid)),
          10,
        ),
      }),
    );
  if (match?.isTemplate && op !== 'update' && payload.make_template !== true)
    return nameProblem('name_ambiguous', setupMessages.nameOfTemplate({ name, vmid: match.vmid }));
  if (unknownVmid !== undefined)
    return nameProblem(
      'not_readable',
      setupMessages.nameUnknown({ name, guest: guestLabel({ kind, vmid: unknownVmid }) }),
    );
  if (match !== undefined) {
    const field = op === 'update' ? null : await findContradiction(payload, match, probe);
    return field === null
      ? match.vmid
      : nameProblem(
          'name_ambiguous',
          setupMessages.nameContradicted({ name, guest: guestLabel({ kind, vmid: match.vmid }), field }),
        );
  }
  if (op === 'update') return nameProblem('guest_missing', setupMessages.nameMissing({ name }));
  // A token that cannot see the new guest would create it at every apply.
  const pool = guestPayloadSchema.shape.pool.safeParse(payload.pool).data;
  const isVisible =
    (await probe.holdsPrivilege('/vms', 'VM.Audit')) ||
    (pool && (await probe.holdsPrivilege(`/pool/${pool}`, 'VM.Audit')));
  return isVisible ? null : nameProblem('not_readable', setupMessages.guestsHidden({ name }));
}

/** Returns the field which shows that the entry cannot have created the guest with its name. */
async function findContradiction(
  payload: GuestEntry['payload'],
  { vmid, isTemplate }: NameMatches['matches'][number],
  probe: ClusterProbe,
): Promise<string | null> {
  const pool = (await probe.facts()).guests.get(vmid)?.pool;
  if (payload.make_template === true && !isTemplate) return 'make_template';
  if (vmid < (vmidSchema.safeParse(payload.min_vmid).data ?? 0)) return 'min_vmid';
  return pool && payload.pool && pool !== payload.pool ? 'pool' : null;
}

/** The resource list shows a new template only after several seconds, so its clones select it by VMID. */
function pinTemplate({ index, kind, payload }: GuestEntry, templates: readonly GuestEntry[]): boolean {
  if (payload.template === undefined || payload.template_vmid !== undefined) return false;
  const named = templates.filter(
    (other) => other.index < index && other.kind === kind && other.name === payload.template,
  );
  const [template, second] =
    named.length > 1 ? named.filter((other) => other.payload.node === payload.node) : named;
  if (template?.payload.vmid === undefined || second !== undefined) return false;
  payload.template_vmid = template.payload.vmid;
  delete payload.template;
  return true;
}

/** A name that selects no single entry stays, and is then refused as a resource that HA does not manage. */
function withResourceIds(diff: IntentDiff, byName: ReadonlyMap<unknown, readonly GuestEntry[]>): IntentDiff {
  const listed = diff.payload?.resources;
  if (diff.kind !== 'ha_rule' || !Array.isArray(listed)) return diff;
  const resources = listed.map((name: unknown) => {
    const [entry, second] = byName.get(name) ?? [];
    return typeof entry?.payload.vmid === 'number' && second === undefined
      ? haSid(entry.kind, entry.payload.vmid)
      : name;
  });
  return { ...diff, payload: { ...diff.payload, resources } };
}
