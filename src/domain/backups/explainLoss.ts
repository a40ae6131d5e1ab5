import { formatNameList } from '../../base/format.ts';
import { guestLabel } from '../../contract/guestName.ts';
import type { GuestCoverage } from '../../contract/model/storage/backupCoverage.ts';
import type { GuestLoss, LossTarget } from '../../contract/model/storage/dataLoss.ts';
import { type Fate, type LostHardware, worstFate } from '../hardware/lostHardware.ts';
import { part } from '../hardware/parts.ts';
import type { LocatedHost } from '../hardware/storageMap.ts';
import { placeLabel } from './backupHealth.ts';
import { dataLossMessages as messages } from './dataLossMessages.ts';
import type { Scenario } from './restoreSources.ts';

/** Says what else is lost with the target of a prediction, and what the prediction assumes. */

/** Returns one sentence for each further loss. */
export function explainFurtherLosses(
  target: LossTarget,
  guests: readonly GuestCoverage[],
  { hardware, isKeyLost }: Scenario,
): string[] {
  const { map } = hardware;
  const others = map.site.storages.filter(
    ({ name, server, isShared }) =>
      (isShared || target.storage !== undefined) &&
      !hardware.isWholeCluster &&
      name !== target.storage &&
      server !== (target.server ?? ''),
  );
  const storagesWith = (fate: Fate): string[] =>
    others.flatMap(({ name }) =>
      worstFate(map.partsOfStorage(name, null).map((id) => hardware.fateOf([id]))) === fate ? name : [],
    );
  const lostCopies = guests.flatMap(({ copies = [] }) =>
    copies.filter((copy) => copy.usableMs !== null && hardware.fateOfCopy(copy) === 'lost'),
  );
  const systems = map.nodes.filter(
    (node) => hardware.fateOf([part.root(node)]) === 'lost' && hardware.fateOf([part.node(node)]) !== 'lost',
  );
  return [
    ...map.hosts.flatMap((host) => explainHost(host, hardware)),
    ...listIn(messages.sameHost, storagesWith('lost')),
    ...listIn(messages.maybeSameHost, storagesWith('unknown')),
    ...listIn(messages.backupsLost, lostCopies.map(placeLabel)),
    ...listIn(hardware.isConfigurationLost ? messages.configurationLost : messages.systemLost, systems),
    ...map.site.storages
      .filter(({ key }) => isKeyLost(key))
      .map(({ name }) => messages.keyOnlyHere({ storage: name })),
  ];
}

function explainHost(host: LocatedHost, hardware: LostHardware): string[] {
  const { nodes, guests, isCertain } = host.identity;
  const served = [...hardware.map.servedBy].flatMap(([id, other]) => (other === host ? id : []));
  const names = [
    ...nodes.map((node) => messages.node({ node })),
    ...guests.map((guest) => guestLabel({ ...guest, kind: guest.kind ?? 'unknown' })),
  ];
  if (names.length === 0 || hardware.fateOf(served) === 'survives') return [];
  return [
    (isCertain ? messages.hostIs : messages.hostMayBe)({ host: host.name, names: formatNameList(names, 3) }),
  ];
}

/** Returns one sentence for each assumption that the outcomes rest on. */
export function explainAssumptions(outcomes: readonly GuestLoss[], hardware: LostHardware): string[] {
  const { map } = hardware;
  const sources = outcomes.flatMap(({ source }) => source ?? []);
  const isDeclared = (name: string): boolean => map.site.declarations.some(({ storage }) => storage === name);
  const separateHosts = map.hosts.filter(
    ({ name, identity, isDeclared: hasDeclaration }) =>
      !hasDeclaration &&
      identity.nodes.length + identity.guests.length === 0 &&
      hardware.fateOf([part.host(name)]) === 'survives',
  );
  const surviving = map.site.storages.filter(
    ({ name }) => !isDeclared(name) && hardware.fateOfStorage(name, null) === 'survives',
  );
  const losesNode = map.nodes.some((node) => hardware.fateOf([part.node(node)]) === 'lost');
  const onSameNode = sources.filter(
    ({ node, storage }) => node !== null && !losesNode && !isDeclared(storage ?? ''),
  );
  const namesWith = (kind: string): string[] =>
    surviving.flatMap((site) => (site.hardware === kind ? site.name : []));
  return [
    ...map.invalidDeclarations.map(({ storage, server, path, on }) =>
      messages.invalidDeclaration({ name: storage ?? server ?? path ?? '', on }),
    ),
    ...listIn(
      messages.assumedSeparate,
      separateHosts.map(({ name }) => name),
    ),
    ...listIn(messages.assumedOwnDisks, onSameNode.map(placeLabel)),
    ...listIn(messages.hardwareUnknown, namesWith('unknown')),
    ...listIn(messages.assumedRedundant, losesNode ? namesWith('cluster') : []),
  ];
}

function listIn(
  message: (params: { names: string; count: number }) => string,
  all: readonly string[],
): string[] {
  const names = [...new Set(all)];
  return names.length === 0 ? [] : [message({ names: formatNameList(names, 5), count: names.length })];
}
