import { isDiskKey } from '../../../../base/deviceKeys.ts';
import { parseDisk } from '../../../../base/guestDisk.ts';
import type { ParsedDiff } from '../../../../contract/intent/diff.ts';
import type { GuestPayload } from '../../../../contract/intent/guestPayload.ts';
import type { GuestConfigValues } from '../../../../contract/intent/options/guestOptions.ts';
import { reasonCodes } from '../../../../contract/intent/reasonCodes.ts';
import { type ExplainedFinding, explain } from '../../../../contract/operate/findingCatalog.ts';
import { HttpFailure } from '../../../../http/httpFailure.ts';
import type { PveParams } from '../../../../pve/pveClient.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import { advice, blocked, type CheckResult, warning } from '../findings/checkResult.ts';
import { inspectUserData, snippetsOf } from '../settings/cloudInit.ts';
import { optionFindingMessages } from './optionFindingMessages.ts';
import { planFindingMessages } from './planFindingMessages.ts';

/** Plan checks for cloud-init settings, drives and snippets. */

/** Returns findings for invalid or risky cloud-init settings. */
export function cloudInitFindings(
  kind: 'qemu' | 'lxc',
  payload: GuestPayload,
  warnPlaintextPassword: boolean,
): CheckResult[] {
  const settings = payload.cloud_init;
  if (settings === undefined) return [];
  const findings: CheckResult[] = [];
  if (kind === 'lxc') {
    const { ssh_keys: _keys, ...others } = settings;
    if (Object.keys(others).length > 0)
      findings.push(
        warning(
          reasonCodes.cloudInitUnsupported,
          planFindingMessages.cloudInitForContainer.finding(),
          'cloud_init',
        ),
      );
    return findings;
  }
  const userData = inspectUserData(settings);
  if (userData === null || userData.isSnippet) return findings;
  if (userData.plaintextPasswords.length > 0 && warnPlaintextPassword)
    findings.push(
      warning(
        'plaintext_password_warning',
        planFindingMessages.plainTextUserDataPassword.finding({
          paths: userData.plaintextPasswords.join(', '),
        }),
        'cloud_init.user_data',
      ),
    );
  findings.push(
    userData.yamlError === null
      ? blocked('user_data_needs_snippet', planFindingMessages.userDataNeedsSnippet(), 'cloud_init.user_data')
      : blocked(
          'user_data_not_yaml',
          planFindingMessages.userDataNotYaml({ error: userData.yamlError }),
          'cloud_init.user_data',
        ),
  );
  return findings;
}

/**
 * Warns when a guest has cloud-init settings but no cloud-init drive.
 *
 * @param config the configuration after the change
 */
export function driveFindings(
  { kind, payload }: Pick<ParsedDiff, 'kind' | 'payload'>,
  config: PveParams,
): CheckResult[] {
  if (kind === 'lxc' || (payload.cloud_init ?? payload.password_secret) === undefined) return [];
  return Object.entries(config).some(
    ([key, value]) => isDiskKey(kind, key) && parseDisk(key, String(value)).role === 'cloudInit',
  )
    ? []
    : [warning('no_cloud_init_drive', planFindingMessages.noCloudInitDrive.finding(), 'cloud_init')];
}

/** Matches one part of `cicustom`: the snippet's purpose, volume and storage. */
const snippetPattern = /^(user|network|vendor|meta)=(([A-Za-z][\w.-]*):snippets\/\S+)$/;

/**
 * Checks that the referenced snippets exist on the node. Proxmox accepts a missing snippet, but the guest then fails
 * to start. It lists snippets only for a token with `Datastore.Allocate` on the storage.
 */
export async function snippetFindings(
  { kind, payload }: Pick<ParsedDiff, 'kind' | 'payload'>,
  node: string,
  probe: ClusterProbe,
): Promise<CheckResult[]> {
  const settings = kind === 'qemu' ? payload.cloud_init : undefined;
  if (settings === undefined || inspectUserData(settings)?.isSnippet !== true) return [];
  const findings: CheckResult[] = [];
  const field = 'cloud_init.user_data';
  const unknown = (finding: ExplainedFinding): CheckResult => warning('snippet_unknown', finding, field);
  const seenNames = new Set<string>();
  for (const part of (snippetsOf(settings) ?? '').split(',')) {
    const [, snippetType = '', volid, storage] = snippetPattern.exec(part) ?? [];
    // The message does not quote the text, because misplaced user data may contain secrets.
    if (volid === undefined || storage === undefined || seenNames.has(snippetType)) {
      findings.push(blocked('snippet_invalid', planFindingMessages.snippetInvalid(), field));
      break;
    }
    seenNames.add(snippetType);
    try {
      const files = await probe.storageFiles(node, storage, 'snippets');
      const row = (await probe.facts()).storages.find(
        (other) => other.node === node && other.storage === storage,
      );
      if (files.length === 0 && row?.content.includes('snippets') === false)
        findings.push(unknown(optionFindingMessages.noSnippetContent.finding({ storage, volume: volid })));
      else if (files.length === 0)
        findings.push(unknown(planFindingMessages.snippetsHidden.finding({ volume: volid, node, storage })));
      else if (!files.some((file) => file.volid === volid))
        findings.push(
          blocked('snippet_missing', planFindingMessages.snippetMissing({ volume: volid, node }), field),
        );
    } catch (error) {
      if (!(error instanceof HttpFailure)) throw error;
      findings.push(
        unknown(planFindingMessages.snippetUnreadable.finding({ volume: volid, node, error: error.message })),
      );
    }
  }
  return findings;
}

/** Checks the snippets in the configuration of a clone that its entry does not list. */
export async function inheritedSnippetFindings(
  { kind, payload }: ParsedDiff,
  { cicustom = '' }: GuestConfigValues,
  probe: ClusterProbe,
): Promise<CheckResult[]> {
  const listed = snippetsOf(payload.cloud_init ?? {})?.split(',') ?? [];
  const inherited = cicustom
    .split(',')
    .filter((part) => !listed.includes(part))
    .join();
  if (inherited === '') return [];
  const findings = await snippetFindings(
    { kind, payload: { ...payload, cloud_init: { user_data: inherited } } },
    payload.node,
    probe,
  );
  return findings.map(({ message, finding }) => {
    const inherited = optionFindingMessages.inheritedSnippet.finding({ problem: message });
    return advice('inherited_snippet', explain(finding ?? inherited, inherited.explanation));
  });
}
