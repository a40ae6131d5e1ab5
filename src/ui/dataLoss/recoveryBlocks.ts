import { formatBytes } from '../../base/format.ts';
import { plainText } from '../../base/text.ts';
import type { DataLoss, GuestLoss } from '../../contract/model/storage/dataLoss.ts';
import type { Block, ListBlock, PageBlock } from '../../contract/pages/page.ts';
import { attachCommand } from '../../domain/backups/attachCommand.ts';
import { lossState } from '../../domain/backups/lossStates.ts';
import { clusterDisplayName } from '../../domain/fleet/clusterNames.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { buttons, lines, problemRowTone, section, text } from '../pages/blocks.ts';
import { guestNameLine } from '../table/guestNameCells.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { recoveryMessages as messages } from './recoveryMessages.ts';
import { describeRoom, recoveryColumns } from './recoveryTexts.ts';

/** Lays out the recovery list. */

/** The input that copies a storage's command. Its value is the name of the storage. */
export const copyCommandInput = 'copyCommand';
const maxOtherClusters = 3;

/** Lays out what must be done before the first restore on another cluster. */
export function preparationBlock(prediction: DataLoss, model: FleetModel, clusterId: string): PageBlock {
  const room = [describeRoom(prediction), ...describeFreeMemory(model, clusterId)].join(' ');
  const hasServer = prediction.storages.some(({ type }) => type === 'pbs');
  const commands = prediction.storages.flatMap((storage): Block[] => {
    const command = attachCommand(storage);
    if (command === null) return [];
    return [
      text([messages.attach({ storage: plainText(storage.name, 130) }), ' ', { code: command }]),
      buttons({
        label: messages.copyCommand(),
        action: { kind: 'input', name: copyCommandInput, value: storage.name },
      }),
    ];
  });
  const advice = lines([messages.isolate(), room, ...(hasServer ? [messages.readOnlyToken()] : [])]);
  return section('preparation', messages.preparation(), advice, ...commands);
}

function describeFreeMemory(model: FleetModel, lostId: string): string[] {
  return model
    .clusters()
    .filter(({ id }) => id !== lostId && model.staleReason(id) === null)
    .map((entry) => {
      const free = [...model.index(entry.id).ids.node].map((id) => {
        const node = model.node(id);
        if (node?.online !== true || node.maxMemoryBytes === null || node.memoryBytes === null) return 0;
        return node.maxMemoryBytes - node.memoryBytes;
      });
      return {
        cluster: clusterDisplayName(model, entry),
        bytes: free.reduce((sum, bytes) => sum + bytes, 0),
      };
    })
    .sort((a, b) => b.bytes - a.bytes)
    .slice(0, maxOtherClusters)
    .map(({ cluster, bytes }) => messages.freeMemory({ cluster, memory: formatBytes(bytes) }));
}

/** Lays out one row per guest, with everything that its backup does not contain. */
export function recoveryList(guests: readonly GuestLoss[]): ListBlock {
  const notesOf = (list: readonly string[]) => list.map((note) => ({ note: plainText(note, 400) }));
  return {
    kind: 'list',
    caption: messages.guests(),
    columns: [
      { title: commonMessages.guest() },
      ...recoveryColumns.map(([title]) => ({ title: title(), isTitleRequired: true })),
    ],
    rows: guests.map((guest) => {
      const state = lossState(guest);
      const details = recoveryColumns.map(([, linesOf]) => {
        const [first = '', ...rest] = linesOf(guest);
        return [plainText(first, 400), ...notesOf(rest)];
      });
      return {
        ...problemRowTone(state),
        cells: [
          [...guestNameLine(guest, undefined), { state, isOwnLine: true }, ...notesOf(guest.notes)],
          ...details,
        ],
      };
    }),
  };
}
