import { formatBytes } from '../../base/format.ts';
import { joinSentences, plainText } from '../../base/text.ts';
import { guestLabel, ownName } from '../../contract/guestName.ts';
import type { StorageUsage } from '../../contract/model/storage/storageDetail.ts';
import type { Line, PageBlock } from '../../contract/pages/page.ts';
import type { ActionButton } from '../../contract/pages/pageElements.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { operationButton } from '../../domain/text/operationButtons.ts';
import { section, text } from '../pages/blocks.ts';
import type { ProxmoxPage } from '../proxmoxUrl.ts';
import { guestNameLine } from '../table/guestNameCells.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { spaceMessages as messages } from './spaceMessages.ts';

const maxRows = 12;

type Consumer = StorageUsage['consumers'][number];

const contentTypes = new Map<
  string | null,
  { readonly describe: (params: { count: number }) => string; readonly page: ProxmoxPage }
>([
  ['images', { describe: messages.disks, page: 'vmDisks' }],
  ['rootdir', { describe: messages.disks, page: 'containerVolumes' }],
  ['backup', { describe: messages.backups, page: 'backupFiles' }],
  ['iso', { describe: messages.isoImages, page: 'isoImages' }],
  ['vztmpl', { describe: messages.templates, page: 'containerTemplates' }],
]);

const roleLabels = {
  replica: messages.replicas,
  leftover: messages.leftovers,
  newerData: messages.newerData,
  unknown: messages.disks,
};

/** Lists the largest consumers of a storage's space, each with the way to free it. */
export function spaceBlock(model: FleetModel, storageId: string, consumers: readonly Consumer[]): PageBlock {
  const largestBytes = consumers[0]?.sizeBytes || 1;
  const others = consumers.slice(maxRows);
  const size = formatBytes(others.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0));
  const note = joinSentences(
    others.length === 0 ? null : messages.others({ count: others.length, size }),
    consumers.some(({ role }) => role === 'leftover') ? messages.leftoverAdvice() : null,
  );
  const block = section(
    'space',
    messages.title(),
    {
      kind: 'list',
      caption: messages.title(),
      isDense: true,
      columns: [
        { title: commonMessages.content() },
        { title: commonMessages.guest(), isWide: true },
        { title: messages.size() },
        { title: '', align: 'end' },
      ],
      rows: consumers
        .slice(0, maxRows)
        .map((consumer) => ({ cells: consumerCells(model, storageId, consumer, largestBytes) })),
    },
    note === '' ? null : text([{ muted: note }]),
  );
  return {
    ...block,
    title: [messages.title(), ' ', { icon: 'info', tone: 'neutral', label: messages.limits() }],
  };
}

/** Returns a short name for a consumer: its guest, or else its kind of files. */
export function consumerLabel(
  model: FleetModel,
  storageId: string,
  { content, vmid, count }: Consumer,
): string {
  if (vmid === null) return (contentTypes.get(content)?.describe ?? messages.files)({ count });
  const guest = model.guest(model.guestId(model.clusterIdOf(storageId) ?? '', vmid)) ?? { vmid };
  return plainText(ownName(guest) ?? guestLabel(guest), 60);
}

function consumerCells(
  model: FleetModel,
  storageId: string,
  { content, vmid, count, sizeBytes, role }: Consumer,
  largestBytes: number,
): Line[] {
  const { describe = messages.files, page } = contentTypes.get(content) ?? {};
  const guestId = model.guestId(model.clusterIdOf(storageId) ?? '', vmid ?? 0);
  const guest = model.guest(guestId);
  const { label, action }: ActionButton =
    guest !== undefined && role === undefined && (content === 'images' || content === 'rootdir')
      ? operationButton('move_disk', [guestId])
      : { label: messages.openInProxmox(), action: { kind: 'openInProxmox', id: storageId, page } };
  const unlisted = vmid === null ? '' : messages.unlistedGuest({ vmid });
  return [
    (role === undefined ? describe : roleLabels[role])({ count }),
    guest === undefined ? unlisted : guestNameLine(guest, guestId),
    [{ meter: sizeBytes / largestBytes }, formatBytes(sizeBytes)],
    [{ link: label, action }],
  ];
}
