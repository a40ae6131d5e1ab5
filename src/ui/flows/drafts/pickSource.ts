import { joinSentences, plainText } from '../../../base/text.ts';
import type { GuestKind } from '../../../contract/intent/guestPayload.ts';
import type { CreationSource } from '../../../contract/intent/guidedChanges.ts';
import { clusterDisplayName } from '../../../domain/fleet/clusterNames.ts';
import { operationLabels } from '../../../domain/text/operationLabels.ts';
import { creationMessages } from '../../drafts/creationMessages.ts';
import { describeSource } from '../../drafts/creationSettings.ts';
import { editMessages } from '../../drafts/editMessages.ts';
import { escapeIcons } from '../../text/markdown.ts';
import type { FlowContext } from '../flowContext.ts';
import type { EditedGuest } from './editedGuest.ts';
import { fetchWithProgress } from './prompts.ts';

interface SourceQuery {
  readonly kind: GuestKind;
  readonly prompt: string;
  /** Lists only the files that this node has. */
  readonly node?: string;
  /** The label of a first item that selects no source. */
  readonly noneLabel?: string;
}

/**
 * Prompts for a template or an image, and offers to download one. Resolves to `null` for no source, and to `undefined`
 * if the user cancels or starts a download.
 */
export async function pickSource(
  context: FlowContext,
  { entry, access, title }: Pick<EditedGuest, 'entry' | 'access' | 'title'>,
  { kind, prompt, node, noneLabel }: SourceQuery,
): Promise<CreationSource | null | undefined> {
  const cluster = plainText(clusterDisplayName(context.model, entry), 60);
  const {
    sources,
    problems: [problem],
  } = await fetchWithProgress(context, access, creationMessages.listingSources({ cluster }), (client, key) =>
    client.creationSources(key, kind),
  );
  const items = sources
    .filter((source) => node === undefined || (source.type !== 'template' && source.nodes.includes(node)))
    .map((source) => {
      const { name, location } = describeSource(source);
      return { label: escapeIcons(name), description: escapeIcons(location), source };
    });
  const download = operationLabels[kind === 'qemu' ? 'download_iso' : 'download_template'];
  const downloadItem = {
    label: `$(${download.icon}) ${editMessages.titleWithEllipsis({ title: download.title })}`,
    source: undefined,
  };
  const note = joinSentences(
    items.length === 0 ? creationMessages.noSources() : null,
    problem === undefined ? null : creationMessages.listIncomplete({ reason: plainText(problem) }),
  );
  const chosen = await context.host.pick(
    [...(noneLabel === undefined ? [] : [{ label: noneLabel, source: null }]), ...items, downloadItem],
    { title, placeHolder: note === '' ? prompt : `${prompt}. ${note}`, matchOnDescription: true },
  );
  if (chosen !== undefined && chosen.source === undefined)
    await context.host.runCommand(download.command, { id: entry.id, node });
  return chosen?.source;
}
