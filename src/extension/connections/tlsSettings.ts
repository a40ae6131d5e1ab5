import { plainText } from '../../base/text.ts';
import type { ConnectionSetting } from '../settings/connectionSettings.ts';
import { isEndpoint } from './endpointAddress.ts';
import { tlsPromptMessages } from './tlsPromptMessages.ts';

/** Changes to the HTTPS and certificate verification settings of a connection. */

/**
 * Turns off certificate verification for an aggregator, or for the node at `endpoint` (`host:port`). Returns `null`
 * if the node cannot be identified, because the other nodes must remain verified.
 */
export function withoutVerification(
  setting: ConnectionSetting,
  endpoint: string | null,
): ConnectionSetting | null {
  if (setting.kind === 'aggregator') return { ...setting, verifySsl: false };
  if (setting.kind !== 'proxmox') return null;
  const all = setting.clusters.flatMap(({ endpoints }) => endpoints);
  const targets = all.length === 1 ? all : all.filter((candidate) => isEndpoint(candidate, endpoint));
  if (targets.length === 0) return null;
  return {
    ...setting,
    clusters: setting.clusters.map((cluster) => ({
      ...cluster,
      endpoints: cluster.endpoints.map((candidate) =>
        targets.includes(candidate) ? { ...candidate, verifySsl: false } : candidate,
      ),
    })),
  };
}

/** Turns on certificate verification for every endpoint of a connection. */
export function withFullVerification(setting: ConnectionSetting): ConnectionSetting {
  if (setting.kind === 'aggregator') return { ...setting, verifySsl: true };
  if (setting.kind !== 'proxmox') return setting;
  return {
    ...setting,
    clusters: setting.clusters.map((cluster) => ({
      ...cluster,
      endpoints: cluster.endpoints.map((endpoint) => ({ ...endpoint, verifySsl: true })),
    })),
  };
}

/** Returns whether every endpoint of a connection verifies its certificate. */
export function isFullyVerified(setting: ConnectionSetting): boolean {
  if (setting.kind === 'aggregator') return setting.verifySsl;
  if (setting.kind !== 'proxmox') return true;
  return setting.clusters.every(({ endpoints }) => endpoints.every(({ verifySsl }) => verifySsl));
}

/** The confirmation that turning off HTTPS requires, or the reason why it is not allowed. */
export type DisableHttpsResult =
  | { readonly state: 'refused'; readonly reason: string }
  | {
      readonly state: 'ask';
      readonly updatedSetting: ConnectionSetting;
      readonly question: string;
      readonly detail: string;
    };

/**
 * Prepares turning off HTTPS. This exposes the key, so it requires confirmation and is not allowed with a pinned
 * certificate.
 */
export function prepareDisableHttps(setting: ConnectionSetting): DisableHttpsResult | null {
  if (setting.kind !== 'aggregator') return null;
  const name = plainText(setting.name, 60);
  if (setting.fingerprint !== undefined)
    return {
      state: 'refused',
      reason: tlsPromptMessages.pinnedRequiresHttps({ name }),
    };
  return {
    state: 'ask',
    updatedSetting: { ...setting, useHttps: false },
    question: tlsPromptMessages.disableHttpsQuestion({ name }),
    detail: tlsPromptMessages.disableHttpsDetail(),
  };
}
