import { parseDisks } from '../../../../base/guestDisk.ts';
import { guestLabel } from '../../../../contract/guestName.ts';
import type { IntentDiff, ParsedDiff } from '../../../../contract/intent/diff.ts';
import { parseDiff } from '../../../../contract/intent/diff.ts';
import type { GuestConfigValues } from '../../../../contract/intent/options/guestOptions.ts';
import type { ExplainedFinding } from '../../../../contract/operate/findingCatalog.ts';
import { orNull } from '../../../../http/orNull.ts';
import { newGuestOverrides } from '../../checks/documentEntries/overrideFindings.ts';
import { setupMessages } from '../../checks/documentEntries/setupMessages.ts';
import { mostSevere } from '../../checks/feasibility/findings.ts';
import {
  advice,
  type CheckedEntry,
  type CheckResult,
  note,
  warning,
} from '../../checks/findings/checkResult.ts';
import { isClone } from '../../checks/settings/guestParams.ts';
import type { PreparedChange } from '../../checks/settings/preparedChange.ts';
import type { ClusterFacts } from '../../facts/cluster/clusterFacts.ts';
import { hasArmCpu } from '../../facts/cluster/clusterFacts.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import { guestDiffsOf } from './documentOperations.ts';
import type { ResolvedNames } from './resolveNames.ts';

/** Adds to the verdicts what their entries left open: the VMID, and a new guest's login, overridden fields and outdated defaults. */
export async function withNewGuestAdvice(
  verdicts: readonly CheckedEntry[],
  { diffs, allocated, named }: ResolvedNames,
  prepared: readonly PreparedChange[],
  probe: ClusterProbe,
): Promise<CheckedEntry[]> {
  const facts = await orNull(probe.facts());
  const guests = guestDiffsOf(diffs);
  return verdicts.map((verdict) => {
    const { index, op, name, vmid } = verdict;
    const requested = guests[index];
    const change = prepared[index];
    if (op === 'update' && named.has(index) && requested && facts) {
      const finding = matchFinding(requested, facts);
      return verdict.no_change && finding.verdict === 'permitted'
        ? verdict
        : withFindings(verdict, [finding]);
    }
    if (op !== 'create' || verdict.verdict === 'blocked' || !requested || !change || !facts) return verdict;
    const diff = parseDiff(requested, index);
    if ('problem' in diff) return verdict;
    const overrides = newGuestOverrides(diff, change.plannedConfig ?? {});
    // NetBox has no fields with which a user could follow the other advice.
    if (diff.netboxId !== null) return withFindings(verdict, overrides);
    return withFindings(verdict, [
      ...(allocated.has(index)
        ? [
            note(
              'vmid_chosen',
              setupMessages.vmidChosen.finding({ name: name ?? '', vmid: vmid ?? 0 }),
              'name',
            ),
          ]
        : []),
      ...overrides,
      ...(lacksLogin(diff, change) ? [advice('no_login', setupMessages.noLogin.finding())] : []),
      ...(isEmptyTemplate(diff, change)
        ? [advice('empty_template', setupMessages.emptyTemplate.finding())]
        : []),
      ...outdatedDefaults(diff, change.plannedConfig ?? {}, facts).map((finding) =>
        advice('outdated_default', finding),
      ),
    ]);
  });
}

/** A guest may have moved since its creation, but a namesake in another place may also be unrelated. */
function matchFinding({ op, payload }: IntentDiff, { guests }: ClusterFacts): CheckResult {
  const vmid = Number(payload?.vmid);
  const guest = guests.get(vmid);
  const params = { guest: guestLabel({ vmid, kind: guest?.kind ?? 'unknown' }) };
  const isElsewhere = (['node', 'pool'] as const).some(
    (field) => payload?.[field] && payload[field] !== guest?.[field],
  );
  return isElsewhere && op !== 'update'
    ? warning('name_elsewhere', setupMessages.foundElsewhere.finding(params), 'name')
    : note('found_by_name', setupMessages.foundByName.finding(params), 'name');
}

function withFindings(verdict: CheckedEntry, added: readonly CheckResult[]): CheckedEntry {
  const findings = [...verdict.findings, ...added];
  const first = verdict.verdict === 'permitted' && mostSevere(findings);
  return {
    ...verdict,
    findings,
    ...(first && { verdict: first.verdict, reason: first.code, message: first.message }),
  };
}

/** An installer asks for a password, and an existing template may contain a login, although probably not if the entry relies on cloud-init. */
function lacksLogin(
  { kind, payload }: ParsedDiff,
  { plannedConfig: config = {}, sourceConfig, hasNewTemplate }: PreparedChange,
): boolean {
  if (payload.password ?? payload.password_secret ?? payload.cloud_init?.ssh_keys?.length) return false;
  if (kind === 'lxc') return !isClone(payload) && config.cmode !== 'shell';
  if (
    payload.make_template === true ||
    config.sshkeys ||
    config.cipassword ||
    /(?:user|vendor)=/.test(config.cicustom ?? '')
  )
    return false;
  const disks = parseDisks(config);
  return (
    disks.some(({ role }) => role === 'cloudInit') &&
    (hasNewTemplate === true ||
      payload.cloud_init !== undefined ||
      config.ciuser !== sourceConfig?.ciuser ||
      disks.some(({ options }) => options.has('import-from')))
  );
}

/** An export has the sizes of disks, but not their data, and a template cannot run an installer. */
function isEmptyTemplate({ kind, payload }: ParsedDiff, { plannedConfig = {} }: PreparedChange): boolean {
  if (kind !== 'qemu' || payload.make_template !== true || isClone(payload)) return false;
  return !parseDisks(plannedConfig).some(({ options }) => options.has('import-from'));
}

function outdatedDefaults(
  { kind, payload }: ParsedDiff,
  config: GuestConfigValues,
  facts: ClusterFacts,
): ExplainedFinding[] {
  const findings: ExplainedFinding[] = [];
  if (config.ostype === 'win11' && config.tpmstate0?.includes('version=') === false)
    findings.push(setupMessages.defaultTpm.finding());
  if (isClone(payload)) return findings;
  if (kind === 'qemu' && payload.cpu_type === undefined && !hasArmCpu(facts, payload.node))
    findings.push(setupMessages.defaultCpu.finding());
  const mayUseSystemd = kind === 'lxc' && !/alpine|devuan|openrc|openwrt/.test(payload.ostemplate ?? '');
  if (mayUseSystemd && payload.nesting === undefined && payload.unprivileged !== false)
    findings.push(setupMessages.defaultNesting.finding());
  return findings;
}
