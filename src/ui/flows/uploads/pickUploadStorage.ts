import { compareNatural } from '../../../base/text.ts';
import type { ClusterStorage } from '../../../contract/model/storage/storage.ts';
import { formatFreeSpace } from '../../../domain/states/storageStates.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import { escapeIcons } from '../../text/markdown.ts';
import { rowIdOf } from '../commandArguments.ts';
import { pickUnlessSingle } from '../drafts/prompts.ts';
import type { FlowContext } from '../flowContext.ts';
import { uploadPromptMessages as messages } from './uploadPromptMessages.ts';

/** Returns a storage's name, with its node if it has one. */
export function storageLabel({ name, node }: Pick<ClusterStorage, 'name' | 'node'>): string {
  return node === null ? name : messages.localStorage({ storage: name, node });
}

/** Returns the storage that a command was invoked on if it accepts the file, or else prompts for one that does. */
export async function pickUploadStorage(
  context: FlowContext,
  clusterId: string,
  argument: unknown,
  { filename, content }: { readonly filename: string; readonly content: string },
): Promise<(ClusterStorage & { readonly rowId: string }) | undefined> {
  const { model } = context;
  const rowId = rowIdOf(argument) ?? '';
  const selected = model.storage(rowId);
  if (selected?.content.includes(content)) return { ...selected, rowId };
  const node = model.node(rowId)?.name;
  const items = [...model.index(clusterId).ids.storage]
    .flatMap((id) => {
      const storage = model.storage(id);
      return storage === undefined ? [] : { ...storage, rowId: id };
    })
    .filter((storage) => storage.content.includes(content) && isAvailable(storage, node))
    .map((storage) => ({
      storage,
      label: escapeIcons(storageLabel(storage)),
      description: formatFreeSpace(storage) ?? '',
    }))
    .sort((a, b) => compareNatural(a.label, b.label));
  if (items.length === 0) throw new UserFacingError(messages.noStorage({ content, filename }));
  const title = messages.title();
  const chosen = await (selected === undefined
    ? pickUnlessSingle(context, items, { title, placeHolder: messages.selectStorage({ filename }) })
    : context.host.pick(items, {
        title,
        placeHolder: messages.selectOtherStorage({ storage: selected.name, filename }),
      }));
  return chosen?.storage;
}

function isAvailable({ nodes, unresponsiveNodes }: ClusterStorage, node: string | undefined): boolean {
  return nodes.some((name) => name === (node ?? name) && !unresponsiveNodes.includes(name));
}
