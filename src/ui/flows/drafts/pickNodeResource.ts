import type { NodeResources } from '../../../contract/intent/guidedChanges.ts';
import { editMessages } from '../../drafts/editMessages.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import { optionRows } from '../../operations/optionRows.ts';
import type { FlowContext } from '../flowContext.ts';
import type { ClusterAccess } from '../operations/clusterAccess.ts';
import { fetchWithProgress, pickUnlessSingle } from './prompts.ts';

interface NodeTarget {
  readonly access: ClusterAccess;
  readonly node: string;
  readonly promptTitle: string;
}

function readResources(context: FlowContext, { access, node }: NodeTarget): Promise<NodeResources> {
  return fetchWithProgress(context, access, editMessages.loadingNode({ node }), (client, cluster) =>
    client.nodeResources(cluster, node),
  );
}

/** Prompts for a storage with a content type, and lists `preferred` first. */
export async function pickStorage(
  context: FlowContext,
  target: NodeTarget,
  content: string,
  preferred?: string,
): Promise<NodeResources['storages'][number] | undefined> {
  const storages = (await readResources(context, target)).storages
    .filter((storage) => storage.content.includes(content))
    .sort((a, b) => Number(b.value === preferred) - Number(a.value === preferred));
  if (storages.length === 0)
    throw new UserFacingError(editMessages.noStorages({ node: target.node, content }));
  const chosen = await pickUnlessSingle(context, optionRows(storages), {
    title: target.promptTitle,
    placeHolder: editMessages.selectStorage(),
  });
  return storages.find(({ value }) => value === chosen?.value);
}
