import { joinSentences } from '../../base/text.ts';
import type { Ceph, CephOsdGroup } from '../../contract/model/storage/ceph.ts';
import { formatNames } from '../../ha/checks/formatNames.ts';
import { cephStateMessages as messages } from './cephStateMessages.ts';

/** The OSDs and monitors that are not running. */
export interface MissingDaemons {
  /** Sentences that name them. Empty if none is missing. */
  readonly facts: readonly string[];
  /** Their hosts. A host is `null` if it is unknown. */
  readonly hosts: readonly (string | null)[];
  readonly nextStep: string;
}

/** Lists the missing daemons, including the OSDs that Ceph has marked out and no longer reports. */
export function missingDaemons({ status, monitors, osds }: Ceph, offline: readonly string[]): MissingDaemons {
  const downMonitors = monitors?.filter(({ isInQuorum }) => isInQuorum === false) ?? [];
  const groups = osds?.filter(({ down, outIds }) => down > 0 || outIds !== undefined) ?? [];
  const count =
    osds === null
      ? Math.max(0, (status?.osdCount ?? status?.osdsIn ?? 0) - (status?.osdsUp ?? Number.POSITIVE_INFINITY))
      : groups.reduce((sum, { down, outIds = [] }) => sum + down + outIds.length, 0);
  const outIds = groups.flatMap((group) => group.outIds ?? []);
  const names = describeOsds(groups);
  const facts = [
    count > 0 &&
      (names === null ? messages.osdsDownWithoutNodes({ count }) : messages.osdsDown({ count, ...names })),
    outIds.length > 0 && messages.osdsOut({ count: outIds.length, osds: formatOsds(outIds) }),
    downMonitors.length > 0 &&
      messages.monitorsDown({
        count: downMonitors.length,
        total: monitors?.length ?? 0,
        monitors: formatNames(downMonitors.map(({ name }) => name)),
      }),
  ].filter((fact) => fact !== false);
  const hosts = [
    ...[...downMonitors, ...groups].map(({ node }) => node),
    ...(count > 0 && osds === null ? [null] : []),
  ];
  // The daemons of an offline node cannot be started.
  const isOnline = ({ node }: { readonly node: string | null }): boolean => !offline.includes(node ?? '');
  const startableOsds = describeOsds(groups.filter(isOnline));
  const startableMonitors = downMonitors.filter(isOnline).map(({ name }) => name);
  const offlineHosts = offline.filter((node) => hosts.includes(node));
  const nextStep = joinSentences(
    startableOsds && messages.startOsds(startableOsds),
    startableMonitors.length === 0
      ? null
      : messages.startMonitors({ count: startableMonitors.length, monitors: formatNames(startableMonitors) }),
    offlineHosts.length === 0 ? null : messages.nodesOfflineNextStep({ nodes: formatNames(offlineHosts) }),
    outIds.length === 0 ? null : messages.removeFailedOsds(),
  );
  return {
    facts,
    hosts,
    nextStep: nextStep || (facts.length > 0 ? messages.degradedNextStep() : messages.checkNextStep()),
  };
}

function describeOsds(
  groups: readonly CephOsdGroup[],
): { readonly osds: string; readonly nodes: string } | null {
  const ids = groups.flatMap(({ downIds = [], outIds = [] }) => [...downIds, ...outIds]);
  const nodes = [...new Set(groups.flatMap(({ node }) => node ?? []))].sort();
  return ids.length === 0 || nodes.length === 0 ? null : { osds: formatOsds(ids), nodes: formatNames(nodes) };
}

/** Formats "osd.0 to osd.3 and osd.7". */
function formatOsds(ids: readonly number[]): string {
  const runs: { first: number; last: number }[] = [];
  for (const id of [...new Set(ids)].sort((a, b) => a - b)) {
    const run = runs.at(-1);
    if (run?.last === id - 1) run.last = id;
    else runs.push({ first: id, last: id });
  }
  return formatNames(
    runs.flatMap(({ first, last }) =>
      last - first > 1
        ? messages.osdRange({ first, last })
        : [...new Set([first, last])].map((id) => `osd.${id}`),
    ),
  );
}
