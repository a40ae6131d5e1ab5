import type { Ceph, CephPool } from '../../contract/model/storage/ceph.ts';
import type { Fact } from '../../contract/pages/pageElements.ts';
import type { StateView } from '../../contract/stateView.ts';
import { isBlockedWithoutQuorum } from '../../domain/effective/cephStorageState.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { cephState } from '../../domain/states/cephStates.ts';
import { lastKnownState } from '../../domain/states/states.ts';
import { nameText } from '../../domain/text/labels.ts';
import { countPgs } from '../../ha/ceph/pgStates.ts';
import { listText } from '../table/tableCells.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { cephCardMessages as messages } from './haStatusMessages.ts';

/** Builds the Ceph status cards for the cluster page and the Ceph details for the storage page. */

/** Marks a state as last known while its cluster's data is not current. */
export function markIfStale(model: FleetModel, clusterId: string, state: StateView): StateView {
  return model.staleReason(clusterId) === null || isBlockedWithoutQuorum(model, clusterId, state)
    ? state
    : lastKnownState(state);
}

/** Returns the card for a cluster's Ceph, or no card if it has none. */
export function cephCards(
  model: FleetModel,
  clusterId: string,
): { id: string; title: string; state: StateView; facts: Fact[] }[] {
  const ceph = model.cluster(clusterId)?.ceph ?? null;
  if (ceph === null) return [];
  const state = markIfStale(model, clusterId, cephState(ceph, model.offlineNodes(clusterId)));
  const facts = [
    ...(state.tone === 'ok' ? [] : [{ label: commonMessages.reason(), value: state.explanation }]),
    ...(ceph.state === 'read' ? daemonFacts(ceph) : []),
  ];
  return [{ id: 'ceph', title: messages.ceph(), state, facts }];
}

/** Returns the health and the pools of a storage, or no facts if it is not on Ceph. */
export function cephStorageFacts(model: FleetModel, clusterId: string, name: string): Fact[] {
  const ceph = model.cluster(clusterId)?.ceph ?? null;
  const storage = ceph?.storages.find((candidate) => candidate.name === name);
  if (ceph === null || storage === undefined) return [];
  const state = markIfStale(model, clusterId, cephState(ceph, model.offlineNodes(clusterId), storage));
  return [
    { label: messages.ceph(), value: state.label, state, hint: state.explanation },
    ...(storage.isExternal === true ? [] : poolFacts(ceph, new Set(storage.pools))),
  ];
}

function daemonFacts({ status, monitors, osds }: Ceph): Fact[] {
  const pgs = status === null ? null : countPgs(status);
  const { osdCount = null, osdsUp = null, osdsIn = null, flags = [] } = status ?? {};
  const down = (osds ?? []).flatMap(({ node, downIds = [] }) => {
    const names = listText(downIds.map((id) => `osd.${id}`));
    if (names === '') return [];
    return node === null ? names : messages.osdsOnNode({ osds: names, node: nameText(node) });
  });
  const notReported = commonMessages.unknown();
  return [
    {
      label: messages.monitors(),
      value:
        monitors === null
          ? notReported
          : messages.monitorCounts({
              count: monitors.filter(({ isInQuorum }) => isInQuorum === true).length,
              total: monitors.length,
            }),
    },
    {
      label: messages.osds(),
      value:
        osdCount === null || osdsUp === null || osdsIn === null
          ? notReported
          : messages.osdCounts({ up: osdsUp, in: osdsIn, total: osdCount }),
    },
    ...(down.length === 0 ? [] : [{ label: messages.downOsds(), value: down.join('; ') }]),
    {
      label: messages.pgs(),
      value:
        pgs === null
          ? notReported
          : messages.pgCounts({
              active: pgs.total - pgs.inactive - pgs.inTransition,
              total: pgs.total,
              degraded: pgs.degraded,
            }),
    },
    ...(flags.length === 0 ? [] : [{ label: messages.flags(), value: flags.map(nameText).join(', ') }]),
  ];
}

function poolFacts({ pools }: Ceph, names: ReadonlySet<string>): Fact[] {
  return (pools ?? [])
    .filter(({ name }) => names.has(name))
    .map((pool) => ({ label: messages.pool({ name: nameText(pool.name) }), value: describePool(pool) }));
}

/** Describes a pool's redundancy and failure domain. */
export function describePool({ type, size, minSize, rule }: CephPool): string {
  if (size === null || minSize === null) return commonMessages.unknown();
  const domains = new Set(rule?.flatMap(({ steps }) => steps.map((step) => nameText(step.type))));
  const domain = domains.size === 0 ? messages.unknownDomain() : [...domains].join(', ');
  return (type === 'erasure' ? messages.erasurePool : messages.replicatedPool)({ size, minSize, domain });
}
