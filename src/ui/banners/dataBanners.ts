import { joinSentences } from '../../base/text.ts';
import type { Cluster, SectionName } from '../../contract/model/cluster.ts';
import type { FleetError } from '../../contract/model/fleetError.ts';
import type { MissingPrivilege } from '../../contract/model/missingPrivilege.ts';
import { sectionNames } from '../../contract/model/sectionNames.ts';
import type { Banner } from '../../contract/pages/pageElements.ts';
import { banner, connectionButton, refreshButton } from '../../domain/alarms/bannerBuilders.ts';
import type { ClusterEntry } from '../../domain/fleet/fleetModel.ts';
import { explainFleetError } from '../../domain/text/errorText.ts';
import { nameText } from '../../domain/text/labels.ts';
import { describeMissingPrivilege, isObjectLevelPrivilege } from '../../ha/checks/missingPrivileges.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { bannerMessages } from './bannerMessages.ts';

/** Banners about the quality of a cluster's data: certificates, failed sections, missing privileges and duplicates. */

/** Returns banners for cluster addresses whose certificate was rejected or is not verified. */
export function transportBanners(entry: ClusterEntry): Banner[] {
  const isOnAggregator = entry.connection.kind === 'aggregator';
  return entry.record.endpoints.flatMap((endpoint) => {
    const endpointLabel = `${nameText(entry.record.name)}/${nameText(endpoint.node ?? endpoint.url.replace(/^https?:\/\//, ''))}`;
    const banners: Banner[] = [];
    const { error } = endpoint;
    const isClusterWide = entry.record.freshness.error?.code === error?.code;
    if (
      error !== null &&
      !isClusterWide &&
      (error.code === 'tlsFingerprintMismatch' || error.code === 'tlsUntrusted')
    ) {
      const text = explainFleetError(error, {
        connectionName: entry.connection.name,
        clusterName: entry.record.name,
        connectionId: entry.connection.id,
        isOnAggregator,
      });
      banners.push(
        banner(
          entry,
          `endpoint/${endpoint.endpointId}/${error.code}`,
          'fail',
          'shield',
          `${endpointLabel}: ${text.summary}`,
          {
            reason: text.cause,
            nextStep: text.nextStep,
            buttons: text.buttons,
          },
        ),
      );
    }
    if (endpoint.tls === 'notVerified') {
      banners.push(
        banner(
          entry,
          `endpoint/${endpoint.endpointId}/notVerified`,
          'warn',
          'unlock',
          bannerMessages.certificateNotVerified({ endpoint: endpointLabel }),
          {
            reason: bannerMessages.nodeImpersonationRisk(),
            nextStep: isOnAggregator ? bannerMessages.configureFingerprint() : bannerMessages.pinOrVerify(),
            buttons: isOnAggregator
              ? []
              : [
                  connectionButton(
                    bannerMessages.reviewCertificate(),
                    entry.connection,
                    'reviewCertificate',
                    endpoint.url.replace(/^https:\/\//, ''),
                  ),
                ],
          },
        ),
      );
    }
    return banners;
  });
}

const sectionLabels: Readonly<Record<SectionName, string>> = {
  status: bannerMessages.sectionStatus(),
  resources: bannerMessages.sectionResources(),
  haStatus: bannerMessages.sectionHaStatus(),
  haResources: bannerMessages.sectionHaResources(),
  haGroups: bannerMessages.sectionHaGroups(),
  haRules: bannerMessages.sectionHaRules(),
  configNodes: bannerMessages.sectionConfigNodes(),
  qdevice: bannerMessages.sectionQdevice(),
  managerStatus: bannerMessages.sectionManagerStatus(),
};

/** Returns banners for sections that failed to load, grouped by error, and for entries that could not be parsed. */
export function sectionBanners(entry: ClusterEntry): Banner[] {
  const { sections, freshness } = entry.record;
  const name = nameText(entry.record.name);
  const byCode = new Map<string, { readonly error: FleetError; readonly parts: string[] }>();
  for (const section of sectionNames) {
    const { state, error } = sections[section];
    if (state !== 'failed' || error === null || error.code === freshness.error?.code) continue;
    const existing = byCode.get(error.code);
    if (existing === undefined) byCode.set(error.code, { error, parts: [sectionLabels[section]] });
    else existing.parts.push(sectionLabels[section]);
  }
  const banners = [...byCode].map(([code, { error, parts }]) => {
    const text = explainFleetError(error, {
      connectionName: entry.connection.name,
      clusterName: entry.record.name,
      connectionId: entry.connection.id,
      isOnAggregator: entry.connection.kind === 'aggregator',
    });
    return banner(entry, `section/${code}`, 'warn', 'warning', `${name}: ${text.summary}`, {
      reason: joinSentences(bannerMessages.missingSections({ sections: parts.join(', ') }), text.cause),
      nextStep: text.nextStep,
      buttons: text.buttons,
    });
  });
  const dropped = droppedRows(entry.record);
  if (dropped > 0) {
    banners.push(
      banner(
        entry,
        'droppedRows',
        'warn',
        'warning',
        bannerMessages.droppedRows({ cluster: name, count: dropped }),
        {
          reason: bannerMessages.droppedRowsExplanation(),
          nextStep: bannerMessages.droppedRowsNextStep(),
          buttons: [{ label: commonMessages.openLog(), action: { kind: 'openLog' } }],
        },
      ),
    );
  }
  return banners;
}

/** Returns the number of entries in all sections of a cluster that could not be parsed. */
export function droppedRows(cluster: Cluster): number {
  return sectionNames.reduce((sum, section) => sum + cluster.sections[section].droppedRows, 0);
}

/** Kinds of data whose absence could be mistaken for an empty list or an idle cluster. */
const essentialParts: ReadonlySet<MissingPrivilege['part']> = new Set([
  'guests',
  'load',
  'storages',
  'ha',
  'unknown',
]);

/** Returns a banner that lists the privileges that a cluster's token lacks. */
export function missingPrivilegeBanners(entry: ClusterEntry): Banner[] {
  const missing = (entry.record.missingReadPrivileges ?? []).filter(({ part }) =>
    entry.record.onlyMyGuests ? part === 'guests' : essentialParts.has(part),
  );
  const [first, ...otherPrivileges] = missing;
  if (first === undefined) return [];
  const privileges = [
    ...new Set(missing.map(({ privilege, path }) => bannerMessages.privilegeOnPath({ privilege, path }))),
  ].join(', ');
  return [
    banner(
      entry,
      'privileges',
      'unknown',
      'key',
      `${nameText(entry.record.name)}: ${describeMissingPrivilege(first)}`,
      {
        reason:
          otherPrivileges.length === 0
            ? bannerMessages.hiddenByPrivileges()
            : otherPrivileges.map(describeMissingPrivilege).join(' '),
        nextStep: first.isForOwnGuests
          ? bannerMessages.restoreOwnGuests()
          : missing.some(isObjectLevelPrivilege)
            ? bannerMessages.grantOnObject({ privileges })
            : bannerMessages.grantAuditor({ privileges }),
        buttons: [refreshButton],
      },
    ),
  ];
}

/** Returns a banner if a cluster appears to be configured twice. */
export function duplicateBanners(entry: ClusterEntry): Banner[] {
  // Use the keys, because duplicate clusters usually have the same name.
  const { duplicateOf, key } = entry.record;
  if (duplicateOf === null) return [];
  return [
    banner(
      entry,
      'duplicate',
      'warn',
      'warning',
      bannerMessages.duplicateCluster({ cluster: nameText(key), other: nameText(duplicateOf) }),
      {
        reason: bannerMessages.duplicateExplanation(),
        nextStep: bannerMessages.duplicateNextStep(),
        buttons: [connectionButton(bannerMessages.editConnection(), entry.connection, 'edit')],
      },
    ),
  ];
}
