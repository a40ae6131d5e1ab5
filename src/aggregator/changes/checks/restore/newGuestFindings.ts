import { parsePropertyString } from '../../../../base/propertyString.ts';
import { joinSentences } from '../../../../base/text.ts';
import { guestLabel } from '../../../../contract/guestName.ts';
import { bindMountsOf, type NewGuestOptions, newGuestCall } from '../../execution/guestCalls/restoreCall.ts';
import { haStateOf } from '../../facts/cluster/clusterFacts.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import { newVmidFindings } from '../feasibility/newVmidFindings.ts';
import { outageFindings } from '../feasibility/outageFindings.ts';
import { preflightMessages } from '../feasibility/preflightMessages.ts';
import { missingPrivilegeFindings } from '../feasibility/privilegeFindings.ts';
import { blocked, type CheckResult, note, warning } from '../findings/checkResult.ts';
import { checkMessages } from '../findings/findingMessages.ts';
import { guardMessages } from '../guards/guardMessages.ts';
import { notChecked } from '../guards/notChecked.ts';
import { findOriginal } from './inspectBackup.ts';
import {
  isPrivileged,
  type RestoreCheck,
  readRestoreFacts,
  restorePrivilegeFindings,
  settingFindings,
  spaceFindings,
} from './restoreFindings.ts';
import { restoreMessages } from './restoreMessages.ts';

/** Checks a restore to a new VMID. Rejects with `HttpFailure`. */
export async function newGuestFindings(
  check: RestoreCheck,
  options: NewGuestOptions,
  call = newGuestCall(check.backup, check.target, options),
): Promise<CheckResult[]> {
  const { backup, target, probe } = check;
  const { vmid } = target;
  const { listEntry, config } = backup;
  const skippedKeys = options.skip_bind_mounts === true ? bindMountsOf(backup) : [];
  const allocateRequirement = { privileges: ['VM.Allocate'], paths: [`/vms/${vmid}`] } as const;
  const [facts, refusals, orphans, ...checkResults] = await Promise.all([
    readRestoreFacts(probe, target.node),
    newVmidFindings(probe, vmid),
    probe.orphanedVolumes(target.node),
    outageFindings(probe, target.node),
    missingPrivilegeFindings([{ ...allocateRequirement, purpose: preflightMessages.forNewGuest() }], probe),
    restorePrivilegeFindings(check, call, isPrivileged(backup)),
    settingFindings(check, skippedKeys),
  ]);
  const findings: CheckResult[] = [];
  const haState = haStateOf(facts, vmid);
  const isFree = refusals.length === 0;
  if (!isFree) findings.push(...refusals);
  else if (haState === undefined) findings.push(await unknownHaFinding(probe, vmid));
  else if (haState !== null) findings.push(blocked('vmid_in_ha', restoreMessages.vmidInHa({ vmid }), 'vmid'));
  const volumes = orphans.byVmid
    .get(vmid)
    ?.map(({ volid }) => volid)
    .join(', ');
  if (isFree && volumes !== undefined)
    findings.push(
      warning('vmid_has_volumes', restoreMessages.vmidHasVolumes.finding({ vmid, volumes }), 'vmid'),
    );
  findings.push(...checkResults.flat(), ...spaceFindings(backup, target, facts));

  if (skippedKeys.length > 0)
    findings.push(
      warning(
        'bind_mounts_skipped',
        restoreMessages.bindMountsSkipped.finding({ keys: skippedKeys.join(', ') }),
      ),
    );
  const keys = config.disks
    .flatMap(({ key, hasData }) => (hasData || bindMountsOf(backup).includes(key) ? [] : [key]))
    .join(', ');
  const notInBackupMessage =
    listEntry.kind === 'qemu' ? restoreMessages.disksNotInBackup : restoreMessages.mountsNotInBackup;
  if (keys !== '') findings.push(warning('disks_not_in_backup', notInBackupMessage.finding({ keys })));
  if (isPrivileged(backup))
    findings.push(warning('privileged_container', restoreMessages.privileged.finding()));

  const original = await findOriginal(probe, backup);
  if (original !== undefined && options.disconnect_network !== true) {
    const addresses = staticAddresses(config.values).join(', ');
    if (addresses !== '')
      findings.push(
        warning(
          'duplicate_address',
          restoreMessages.duplicateAddress.finding({ addresses, guest: guestLabel(original) }),
        ),
      );
    if (options.keep_mac_addresses === true)
      findings.push(
        warning('duplicate_mac', restoreMessages.duplicateMac.finding({ guest: guestLabel(original) })),
      );
    else if (addresses === '' && listEntry.kind === 'qemu')
      findings.push(
        note(
          'static_address_kept',
          restoreMessages.staticAddressKept.finding({ guest: guestLabel(original) }),
        ),
      );
  }
  if (config.values.onboot === '1') findings.push(note('onboot_off', restoreMessages.onbootOff.finding()));
  if (config.values.template === '1')
    findings.push(note('template', restoreMessages.restoredAsTemplate.finding()));
  return findings;
}

async function unknownHaFinding(probe: ClusterProbe, vmid: number): Promise<CheckResult> {
  const code = 'ha_unknown';
  const text = restoreMessages.haUnknown({ vmid });
  return (await probe.holdsPrivilege('/', 'Sys.Audit'))
    ? blocked(code, joinSentences(text, guardMessages.retryRead()))
    : notChecked(probe.api, {
        code,
        text,
        finding: checkMessages.haUnchecked.finding(),
        needs: { 'Sys.Audit': '/' },
        deletesNothing: true,
      });
}

/** Returns the static addresses of a container's interfaces or of a VM's cloud-init settings. */
function staticAddresses(values: Readonly<Record<string, string>>): string[] {
  return Object.entries(values).flatMap(([key, value]) => {
    if (!/^(?:net|ipconfig)\d+$/.test(key)) return [];
    const { pairs } = parsePropertyString(value);
    return [pairs.get('ip'), pairs.get('ip6')].flatMap(
      (address) => /^(.+)\/\d+$/.exec(address ?? '')?.[1] ?? [],
    );
  });
}
