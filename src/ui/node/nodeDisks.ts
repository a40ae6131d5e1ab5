import { formatBytes, formatPercent } from '../../base/format.ts';
import { compareNatural, plainText } from '../../base/text.ts';
import type { NodeDisk } from '../../contract/model/nodeDetail.ts';
import { wornOutPercent, type ZfsPool } from '../../contract/model/storage/diskHealth.ts';
import type { ClusterStorage } from '../../contract/model/storage/storage.ts';
import { zfsPoolCondition } from '../../contract/model/storage/zfsPoolCondition.ts';
import { levelsOf } from '../../contract/model/usageLevel.ts';
import type { Block, Line, PageBlock } from '../../contract/pages/page.ts';
import type { StateView } from '../../contract/stateView.ts';
import { toneRank } from '../../contract/stateView.ts';
import { displayedState } from '../../domain/effective/displayedState.ts';
import { stateMessages } from '../../domain/states/stateMessages.ts';
import { notReportedState, stateView, unrecognizedState } from '../../domain/states/states.ts';
import { storageStateMessages } from '../../domain/states/storageStateMessages.ts';
import { nameText } from '../../domain/text/labels.ts';
import { explainHiddenData } from '../../ha/checks/missingPrivileges.ts';
import { storageHealthMessages } from '../capacity/storageHealthMessages.ts';
import { linkTo, problemRowTone, section } from '../pages/blocks.ts';
import { warningNotice } from '../pages/dataNotices.ts';
import { commonMessages } from '../text/commonMessages.ts';
import {
  listContent,
  mutedText,
  type NodeContext,
  notReported,
  stateLine,
  usageLine,
} from './nodeContext.ts';
import { nodeDiskMessages as messages } from './nodeTabMessages.ts';

/** Builds the Disks tab. Only the physical disks are read on demand; pools and storages are in the fleet records. */
export function diskBlocks(context: NodeContext): PageBlock[] {
  const partResult = context.partResult('disks');
  const isOutdated = context.isOutdated || partResult.errorText !== null;
  return [
    section(
      'disks',
      messages.disks(),
      ...listContent(partResult, messages.noDisks(), (disks) => [
        diskList(
          disks.map((disk) => withKnownFailure(disk, context)),
          isOutdated,
        ),
      ]),
    ),
    section('pools', storageHealthMessages.zfsPools(), ...poolBlocks(context)),
    section('storages', commonMessages.storage(), storageList(context)),
  ];
}

/** The list has only SMART's current verdict. The node's record also has unreadable sectors and earlier failures. */
function withKnownFailure(disk: NodeDisk, { node }: NodeContext): NodeDisk {
  const failure = node.diskHealth?.disks?.flagged.find(
    ({ path, serial }) => path === disk.path && serial === disk.serial,
  )?.smartFailure;
  return failure == null ? disk : { ...disk, smart: 'failed', smartText: failure };
}

function diskList(disks: readonly NodeDisk[], isOutdated: boolean): Block {
  return {
    kind: 'list',
    caption: messages.disks(),
    isDense: true,
    columns: [
      { title: messages.device() },
      { title: storageHealthMessages.smart(), isTitleRequired: true },
      { title: storageHealthMessages.ssdLife(), isTitleRequired: true, align: 'end' },
      { title: messages.size(), align: 'end' },
      { title: commonMessages.type(), priority: 3 },
      { title: messages.usage(), priority: 2 },
      { title: messages.model(), priority: 2 },
      { title: messages.serial(), priority: 3 },
    ],
    rows: disks
      .toSorted((a, b) => compareNatural(a.path, b.path))
      .map((disk) => ({
        ...problemRowTone(smartState(disk)),
        cells: [
          nameText(disk.path),
          stateLine(smartState(disk), isOutdated),
          remainingLifeLine(disk.lifeLeftPercent),
          disk.sizeBytes === null ? notReported : formatBytes(disk.sizeBytes),
          disk.type === 'nvme'
            ? 'NVMe'
            : disk.type === 'unknown'
              ? ''
              : nameText(disk.type ?? '').toUpperCase(),
          disk.osds.length > 0
            ? messages.osds({ osds: disk.osds.map((id) => `osd.${id}`).join(', ') })
            : nameText(disk.usage ?? messages.unused()),
          nameText(disk.model ?? ''),
          nameText(disk.serial ?? ''),
        ],
      })),
  };
}

function smartState({ smart, smartText }: NodeDisk): StateView {
  if (smart === 'unknown') return notReportedState(storageHealthMessages.smartPartialExplanation());
  const result = messages.smartResult({ result: plainText(smartText ?? '', 200) });
  return smart === 'passed'
    ? stateView(messages.passed, 'ok', 'pass', result)
    : stateView(messages.failed, 'fail', 'error', result, messages.replaceDisk());
}

function remainingLifeLine(lifeLeftPercent: number | null): Line {
  if (lifeLeftPercent === null) return '–';
  const percent = formatPercent(lifeLeftPercent / 100);
  return lifeLeftPercent <= wornOutPercent
    ? [{ coloredText: messages.wornOut({ percent }), tone: 'warn' }]
    : percent;
}

function poolBlocks({ node, isOutdated }: NodeContext): Block[] {
  const pools = node.diskHealth?.zfsPools ?? null;
  const reason = node.diskHealth?.readErrors.find(({ part }) => part === 'zfsPools')?.reason;
  const notices =
    reason === undefined
      ? []
      : [warningNotice(storageHealthMessages.readFailed({ reason: plainText(reason, 200) }))];
  if (pools === null) return notices.length > 0 ? notices : [mutedText(messages.poolsNotReported())];
  if (pools.length === 0) return [...notices, mutedText(messages.noPools())];
  return [
    ...notices,
    {
      kind: 'list',
      caption: storageHealthMessages.zfsPools(),
      isDense: true,
      columns: [
        { title: messages.pool() },
        { title: messages.health() },
        { title: messages.usage() },
        { title: commonMessages.storage(), isWide: true },
      ],
      rows: pools.map((pool) => ({
        ...problemRowTone(poolState(pool)),
        cells: [
          nameText(pool.name),
          stateLine(poolState(pool), isOutdated || reason !== undefined),
          pool.usedRatio === undefined ? '' : formatPercent(pool.usedRatio),
          pool.storages.map(nameText).join(', '),
        ],
      })),
    },
  ];
}

function poolState({ health, resilverPercent, isRecovering, failedMembers }: ZfsPool): StateView {
  if (health === null) return notReportedState();
  const result = messages.poolResult({ health: plainText(health, 40) });
  switch (zfsPoolCondition(health)) {
    case 'online':
      if (failedMembers !== undefined)
        return stateView(messages.poolDeviceProblem, 'warn', 'warning', result, messages.checkPool());
      if (resilverPercent !== undefined) {
        const label = messages.poolResilvering.message({ percent: formatPercent(resilverPercent / 100) });
        return stateView(label, isRecovering ? 'warn' : 'neutral', 'sync', result);
      }
      return stateView(messages.poolOnline, 'ok', 'pass', result);
    case 'degraded':
      return stateView(messages.poolDegraded, 'warn', 'warning', result, messages.checkPool());
    case 'failed':
      return stateView(messages.poolFailed, 'fail', 'error', result, messages.checkPool());
    case 'unknown':
      return unrecognizedState(health);
  }
}

function storageList(context: NodeContext): Block {
  const { model, entry, node } = context;
  const storages = [...model.index(entry.id).ids.storage]
    .flatMap((id) => {
      const storage = model.storage(id);
      return storage?.nodes.includes(node.name) === true ? [{ id, storage }] : [];
    })
    .sort((a, b) => compareNatural(a.storage.name, b.storage.name));
  if (storages.length === 0)
    return mutedText(explainHiddenData(entry.record, 'storages') ?? messages.noStorage());
  return {
    kind: 'list',
    caption: commonMessages.storage(),
    isDense: true,
    columns: [
      { title: messages.name() },
      { title: commonMessages.type() },
      { title: messages.scope(), priority: 2 },
      { title: commonMessages.content(), priority: 3 },
      { title: messages.usage(), isWide: true },
    ],
    rows: storages.map(({ id, storage }) => ({
      id,
      cells: [
        [linkTo(id, nameText(storage.name))],
        nameText(storage.type ?? ''),
        storage.node === null ? messages.shared() : messages.local(),
        storage.content.map(nameText).join(', '),
        appendProblemState(context, id, storageUsage(context, storage)),
      ],
    })),
  };
}

/** The states that {@link storageUsage} already conveys. */
const usageCodes: ReadonlySet<string> = new Set([
  stateMessages.notReported.code,
  storageStateMessages.full.code,
  storageStateMessages.unavailable.code,
  storageStateMessages.unavailableOnNodes.code,
]);

function appendProblemState({ model }: NodeContext, id: string, usage: Line): Line {
  const state = displayedState(model, id);
  if (state === undefined || toneRank[state.tone] < toneRank.warn) return usage;
  if (usageCodes.has(state.code) || model.isStale(id)) return usage;
  return [...(typeof usage === 'string' ? [usage] : usage), ' ', { state }];
}

function storageUsage({ entry, node, isOutdated }: NodeContext, storage: ClusterStorage): Line {
  const { usedRatio, maxBytes, metadataRatio, unresponsiveNodes } = storage;
  if (isOutdated || entry.record.sections.resources.state !== 'read') return notReported;
  if (unresponsiveNodes.includes(node.name))
    return [{ coloredText: messages.storageUnavailable(), tone: 'warn' }];
  const usedBytes = usedRatio === null || maxBytes === null ? null : usedRatio * maxBytes;
  const usage = usageLine(usedBytes, maxBytes, levelsOf(storage, 'storage', entry.record.thresholds));
  return metadataRatio === null
    ? usage
    : [...usage, ' ', { muted: messages.metadata({ percent: formatPercent(metadataRatio) }) }];
}
