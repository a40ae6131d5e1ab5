import { plainText } from '../../base/text.ts';
import type { SettingChange } from '../../contract/model/history.ts';
import { writeSettingMessages as messages } from './writeSettingMessages.ts';

/** Formats the changes of the aggregator's write settings. */

const labels: ReadonlyMap<string, () => string> = new Map([
  ['netbox_to_proxmox_enabled', messages.writeAccess],
  ['intent_apply_authorization_self_approve_allowed', messages.selfApproval],
  ['intent_warn_plaintext_password', messages.passwordWarning],
  ['intent_deletion_request_ttl_days', messages.requestLifetime],
]);

const switchStates: ReadonlyMap<string | null, () => string> = new Map([
  ['true', messages.on],
  ['false', messages.off],
]);

/** Replaces the keys and values of the API with labels. It omits the confirmation phrase, which is not a setting. */
export function labelWriteSettings(settings: readonly SettingChange[]): SettingChange[] {
  return settings
    .filter(({ key }) => key !== 'netbox_to_proxmox_typed_confirmation')
    .map(({ key, before, after }) => ({
      key: labelOf(key),
      ...(before != null && { before: switchStates.get(before)?.() ?? before }),
      after: switchStates.get(after)?.() ?? after,
    }));
}

function labelOf(key: string): string {
  const [, cluster = '', name] = /^(.+)\.(allow_writes|protection)$/.exec(key) ?? [];
  if (name === undefined) return labels.get(key)?.() ?? key;
  const format = name === 'protection' ? messages.protection : messages.clusterWriteAccess;
  return format({ cluster: plainText(cluster, 63) });
}
