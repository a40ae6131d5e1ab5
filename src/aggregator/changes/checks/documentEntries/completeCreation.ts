import { isDiskKey } from '../../../../base/deviceKeys.ts';
import { parseDisk } from '../../../../base/guestDisk.ts';
import type { ParsedDiff } from '../../../../contract/intent/diff.ts';
import type { GuestConfigValues } from '../../../../contract/intent/options/guestOptions.ts';
import { guestPath } from '../../../../pve/api/paths.ts';
import { sourceOf } from '../../execution/guestCalls/devices.ts';
import { guestSettingMessages } from '../../execution/guestCalls/guestSettingMessages.ts';
import { blocked } from '../findings/checkResult.ts';
import { withoutOptions } from '../settings/deviceResets.ts';
import type { PreparedChange } from '../settings/preparedChange.ts';
import type { PlanBudgets } from './budgets.ts';
import { driveFindings } from './cloudInitFindings.ts';
import { setupMessages } from './setupMessages.ts';

/** Adds the password and the conversion to a template to the creation of a guest. */
export function completeCreation(
  diff: ParsedDiff,
  prepared: PreparedChange,
  budgets: PlanBudgets,
): PreparedChange {
  const { kind, payload } = diff;
  const { vmid, password_secret: secretName } = payload;
  const [creation] = prepared.calls;
  if (creation === undefined) return prepared;
  const node = prepared.resolvedDiff?.payload.node ?? payload.node;
  const path = guestPath(node, kind, vmid);
  const calls = [...prepared.calls];
  const changes = [...prepared.changes];
  const findings = [...prepared.findings];
  const config = { ...prepared.plannedConfig };
  if (secretName !== undefined) {
    changes.push({ key: 'password_secret', before: null, after: secretName });
    if (kind === 'lxc') calls[0] = { ...creation, secretParameter: 'password' };
    // Proxmox hashes the password in an update, but not in a creation.
    else
      calls.splice(1, 0, {
        method: 'PUT',
        path: `${path}/config`,
        params: { cipassword: '' },
        secretParameter: 'cipassword',
        completes: 'cipassword',
      });
    if (payload.cloud_init === undefined) findings.push(...driveFindings(diff, config));
    if (kind === 'qemu') config.cipassword = guestSettingMessages.hiddenPassword();
  }
  if (payload.make_template === true) {
    if (prepared.relocation !== undefined)
      findings.push(blocked('field_not_applied', setupMessages.templateRelocated(), 'make_template'));
    changes.push({ key: 'make_template', before: null, after: 'true' });
    calls.push({ method: 'POST', path: `${path}/template`, params: {}, completes: 'template' });
    config.template = '1';
    budgets.newTemplates.set(vmid, {
      kind,
      vmid,
      node,
      name: prepared.name,
      lock: null,
      digest: '',
      config: withAllocatedVolumes(diff, config),
    });
  }
  return { ...prepared, calls, changes, findings, plannedConfig: config };
}

/** Predicts the volumes of requests such as `local:32`. The size of an image is not known, so it counts as minimal. */
function withAllocatedVolumes(
  { kind, payload: { vmid } }: ParsedDiff,
  config: GuestConfigValues,
): GuestConfigValues {
  const allocated = { ...config };
  for (const [key, value] of Object.entries(config).filter(([key]) => isDiskKey(kind, key))) {
    const { volume, options } = parseDisk(key, value);
    const source = sourceOf(volume);
    if (source?.kind === 'cloudinit') allocated[key] = `${source.storage}:vm-${vmid}-cloudinit,media=cdrom`;
    if (source?.kind !== 'new') continue;
    const size = options.get('size') ?? (source.sizeGib ? `${source.sizeGib}G` : '1M');
    const disk = withoutOptions(value, ['import-from', 'size']).replace(
      volume,
      `${source.storage}:base-${vmid}-${key}`,
    );
    allocated[key] = `${disk},size=${size}`;
  }
  return allocated;
}
