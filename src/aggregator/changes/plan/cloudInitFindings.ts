import type { ReadDiff } from '../../../contract/intent/diff.ts';
import type { GuestPayload } from '../../../contract/intent/guestPayload.ts';
import type { PlanFinding } from '../../../contract/intent/plan.ts';
import { HttpFailure } from '../../../http/httpFailure.ts';
import type { PveParams } from '../../../pve/pveClient.ts';
import { cloudInitParams, inspectUserData } from '../guest/cloudInit.ts';
import { isDiskKey } from '../guest/deviceRules.ts';
import { blocked, warning } from '../preflight/findings.ts';
import type { ClusterProbe } from '../probe/clusterProbe.ts';

/** What is wrong or risky about cloud-init settings. */
export function cloudInitFindings(
  kind: 'qemu' | 'lxc',
  payload: GuestPayload,
  warnPlainPassword: boolean,
): PlanFinding[] {
  const settings = payload.cloud_init;
  if (settings === undefined) return [];
  const findings: PlanFinding[] = [];
  if (kind === 'lxc') {
    const { ssh_keys: _keys, ...others } = settings;
    if (Object.keys(others).length > 0)
      findings.push(
        warning(
          'cloud_init_not_for_containers',
          'Containers take only the public keys of cloud_init; the rest has no effect.',
          'cloud_init',
        ),
      );
    return findings;
  }
  const userData = inspectUserData(settings);
  if (userData === null || userData.isSnippet) return findings;
  if (userData.plainPasswords.length > 0 && warnPlainPassword)
    findings.push(
      warning(
        'plaintext_password_warning',
        `The user data holds a readable password (${userData.plainPasswords.join(', ')}). Use a hash or a public key.`,
        'cloud_init.user_data',
      ),
    );
  findings.push(
    userData.yamlError === null
      ? blocked(
          'user_data_needs_snippet',
          'Proxmox takes user data only as a snippet file. Put it on a storage that holds snippets and write user=STORAGE:snippets/FILE.',
          'cloud_init.user_data',
        )
      : blocked(
          'user_data_not_yaml',
          `The user data does not read as YAML (${userData.yamlError}).`,
          'cloud_init.user_data',
        ),
  );
  return findings;
}

/**
 * Whether the guest has the drive that cloud-init reads its settings from.
 *
 * @param config what the guest has once the change is made
 */
export function driveFindings(
  { kind, payload }: Pick<ReadDiff, 'kind' | 'payload'>,
  config: PveParams,
): PlanFinding[] {
  if (kind === 'lxc' || payload.cloud_init === undefined) return [];
  return Object.entries(config).some(
    ([key, value]) => isDiskKey(kind, key) && /cloudinit/.test(String(value)),
  )
    ? []
    : [
        warning(
          'no_cloud_init_drive',
          'Without a cloud-init drive the cloud-init settings have no effect. Add one under disks, as { key: ide0, value: "STORAGE:cloudinit" }.',
          'cloud_init',
        ),
      ];
}

/** A part of `cicustom`: what the snippet is for, and its volume. */
const snippet = /^(user|network|vendor|meta)=(([A-Za-z][\w.-]*):snippets\/\S+)$/;

/**
 * Whether the node has the snippets that cloud-init is to read. Proxmox takes the name of one that is not there, and then the guest
 * does not start. It lists snippets only to who may change their storage (`Datastore.Allocate`), and to others none.
 */
export async function snippetFindings(
  { kind, payload }: Pick<ReadDiff, 'kind' | 'payload'>,
  node: string,
  probe: ClusterProbe,
): Promise<PlanFinding[]> {
  const settings = kind === 'qemu' ? payload.cloud_init : undefined;
  if (settings === undefined || inspectUserData(settings)?.isSnippet !== true) return [];
  const findings: PlanFinding[] = [];
  const field = 'cloud_init.user_data';
  const unknown = (volid: string, why: string): PlanFinding =>
    warning('snippet_unknown', `Whether ${node} has ${volid} cannot be read: ${why}.`, field);
  const given = new Set<string>();
  for (const part of (cloudInitParams(settings).cicustom ?? '').split(',')) {
    const [, use = '', volid, storage] = snippet.exec(part) ?? [];
    // The text is not repeated: user data that went astray may hold secrets.
    if (volid === undefined || storage === undefined || given.has(use)) {
      findings.push(
        blocked(
          'snippet_invalid',
          'The user data names no snippets that Proxmox can read. Write user=STORAGE:snippets/FILE, and each part once.',
          field,
        ),
      );
      break;
    }
    given.add(use);
    try {
      const files = await probe.storageFiles(node, storage, 'snippets');
      if (files.length === 0)
        findings.push(unknown(volid, `the token sees no snippets on ${storage} (Datastore.Allocate)`));
      else if (!files.some((file) => file.volid === volid))
        findings.push(
          blocked(
            'snippet_missing',
            `${volid} is not there on ${node}, and without it the guest does not start.`,
            field,
          ),
        );
    } catch (error) {
      if (!(error instanceof HttpFailure)) throw error;
      findings.push(unknown(volid, error.message));
    }
  }
  return findings;
}
