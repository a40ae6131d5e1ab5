import { plural } from '../../base/format.ts';
import type { Cluster, SectionName } from '../../contract/model/cluster.ts';
import type { FleetError } from '../../contract/model/fleetError.ts';
import type { MissingRight } from '../../contract/model/missingRight.ts';
import { sectionNames } from '../../contract/model/sectionNames.ts';
import type { Banner } from '../../contract/panels.ts';
import { banner, connectionButton, refreshButton } from '../../domain/alarms/bannerParts.ts';
import type { ClusterEntry } from '../../domain/fleet/fleetModel.ts';
import { explainFleetError } from '../../domain/text/errorText.ts';
import { nameText } from '../../domain/text/labels.ts';
import { isOnObject, missingRightWords } from '../../ha/checks/hiddenParts.ts';

/** Addresses of a cluster that do not answer, or whose transport is not safe. */
export function transportBanners(entry: ClusterEntry): Banner[] {
  const hasServer = entry.connection.kind === 'aggregator';
  return entry.record.endpoints.flatMap((endpoint) => {
    const who = `${nameText(entry.record.name)}/${nameText(endpoint.node ?? endpoint.url.replace(/^https?:\/\//, ''))}`;
    const banners: Banner[] = [];
    const { error } = endpoint;
    const standsForCluster = entry.record.freshness.error?.code === error?.code;
    if (
      error !== null &&
      !standsForCluster &&
      (error.code === 'tlsFingerprintMismatch' || error.code === 'tlsUntrusted')
    ) {
      const text = explainFleetError(error, {
        connectionName: entry.connection.name,
        clusterName: entry.record.name,
        connectionId: entry.connection.id,
        hasServer,
      });
      banners.push(
        banner(
          entry,
          `endpoint/${endpoint.endpointId}/${error.code}`,
          'fail',
          'shield',
          `${who}: ${text.what}`,
          {
            why: text.why,
            next: text.next,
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
          `${who}: the certificate is not verified.`,
          {
            why: 'Anybody in between could pose as this node and read the token.',
            next: hasServer
              ? 'Enter its fingerprint in the configuration of the server.'
              : 'Pin its certificate or turn on Verify SSL.',
            buttons: hasServer
              ? []
              : [
                  connectionButton(
                    'Review Certificate',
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

const sectionWords: Readonly<Record<SectionName, string>> = {
  status: 'cluster status',
  resources: 'guests and load',
  haStatus: 'HA status',
  haResources: 'HA resources',
  haGroups: 'HA groups',
  haRules: 'HA rules',
  configNodes: 'votes',
  qdevice: 'the quorum device',
  managerStatus: 'the HA manager',
};

/** Parts that fail while the rest is read, joined by their cause; and rows that were left out. */
export function sectionBanners(entry: ClusterEntry): Banner[] {
  const { sections, freshness } = entry.record;
  const name = nameText(entry.record.name);
  const byCode = new Map<string, { readonly error: FleetError; readonly parts: string[] }>();
  for (const section of sectionNames) {
    const { state, error } = sections[section];
    if (state !== 'failed' || error === null || error.code === freshness.error?.code) continue;
    const known = byCode.get(error.code);
    if (known === undefined) byCode.set(error.code, { error, parts: [sectionWords[section]] });
    else known.parts.push(sectionWords[section]);
  }
  const banners = [...byCode].map(([code, { error, parts }]) => {
    const text = explainFleetError(error, {
      connectionName: entry.connection.name,
      clusterName: entry.record.name,
      connectionId: entry.connection.id,
      hasServer: entry.connection.kind === 'aggregator',
    });
    return banner(entry, `section/${code}`, 'warn', 'warning', `${name}: ${text.what}`, {
      why: `Missing: ${parts.join(', ')}; the rest is current.${text.why === null ? '' : ` ${text.why}`}`,
      next: text.next,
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
        `${name}: ${plural(dropped, 'row')} could not be understood.`,
        {
          why: 'They are left out, so lists may be incomplete.',
          next: 'Open the log; a newer version may understand them.',
          buttons: [{ label: 'Open Log', action: { kind: 'openLog' } }],
        },
      ),
    );
  }
  return banners;
}

export function droppedRows(cluster: Cluster): number {
  return sectionNames.reduce((sum, section) => sum + cluster.sections[section].droppedRows, 0);
}

/** Parts whose absence would be taken for "there is none", or for rest. */
const judgedParts: ReadonlySet<MissingRight['part']> = new Set([
  'guests',
  'load',
  'storages',
  'ha',
  'unknown',
]);

/** What the credential of a cluster may not see. */
export function rightsBanners(entry: ClusterEntry): Banner[] {
  const missing = (entry.record.missingRights ?? []).filter(({ part }) => judgedParts.has(part));
  const [first, ...more] = missing;
  if (first === undefined) return [];
  const rights = [...new Set(missing.map(({ privilege, path }) => `${privilege} on ${path}`))];
  return [
    banner(
      entry,
      'rights',
      'unknown',
      'key',
      `${nameText(entry.record.name)}: ${missingRightWords(first)}.`,
      {
        why:
          more.length === 0
            ? 'Lists without them are not empty, but not reported.'
            : `Nor are these reported whole: ${more.map(missingRightWords).join('; ')}.`,
        next: `Give it ${rights.join(', ')}; ${
          missing.some(isOnObject)
            ? 'a role there replaces the one from above'
            : 'the role PVEAuditor on / has all of it'
        }.`,
        buttons: [refreshButton],
      },
    ),
  ];
}

/** A cluster that seems to be read twice. */
export function duplicateBanners(entry: ClusterEntry): Banner[] {
  // By their keys, because what looks the same mostly has one name.
  const { duplicateOf, key } = entry.record;
  if (duplicateOf === null) return [];
  return [
    banner(
      entry,
      'duplicate',
      'warn',
      'warning',
      `${nameText(key)}: this looks like the same cluster as ${nameText(duplicateOf)}.`,
      {
        why: 'Certificates, nodes and guests are equal; if it is the same, its objects are listed and counted twice.',
        next: 'Compare the addresses of both entries; remove one only if both lead to the same nodes.',
        buttons: [connectionButton('Edit Connection', entry.connection, 'edit')],
      },
    ),
  ];
}
