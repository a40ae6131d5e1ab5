import type * as z from 'zod';
import { downloadInputs } from '../../../contract/operate/downloads.ts';
import { operations } from '../../../contract/operate/operations.ts';
import { type DownloadOptions, downloadKinds } from '../../../contract/operate/preparations.ts';
import { optional } from '../../drafts/settingInputs.ts';
import type { InputParser } from '../../forms/formFields.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import { onlineNodes } from '../../onlineNodes.ts';
import { escapeIcons } from '../../text/markdown.ts';
import { argumentText, knownRecordId } from '../commandArguments.ts';
import { pickStorage } from '../drafts/pickNodeResource.ts';
import { fetchWithProgress, pickUnlessSingle, promptForValue } from '../drafts/prompts.ts';
import type { FlowContext } from '../flowContext.ts';
import { type ClusterAccess, checkClusterAccess, confirmOnCluster } from '../operations/clusterAccess.ts';
import { preflightSteps } from '../operations/preflight.ts';
import { startAndTrackRun } from '../operations/trackRun.ts';
import { pickMonitoredClusterId } from '../pickCluster.ts';
import { downloadLines } from './downloadLines.ts';
import { downloadPromptMessages as messages } from './downloadPromptMessages.ts';

type Source = Omit<DownloadOptions, 'storage'>;

/**
 * Makes a node download an ISO image or a container template.
 *
 * @param argument a cluster or a node
 */
export async function downloadFile(
  context: FlowContext,
  operation: 'download_iso' | 'download_template',
  argument: unknown,
): Promise<void> {
  const { title, progressTitle } = operations[operation];
  const { content } = downloadKinds[operation];
  const clusterId = await pickMonitoredClusterId(context, argument, messages.selectCluster());
  if (clusterId === undefined) return;
  const access = await checkClusterAccess(context, clusterId, title, operation);
  if (access === null) return;
  const node = await pickNode(context, clusterId, title, argument);
  if (node === undefined) return;
  const storage = (await pickStorage(context, { access, node, promptTitle: title }, content))?.value;
  if (storage === undefined) return;
  const source = await (content === 'iso'
    ? promptForUrl(context, title, content)
    : pickTemplate(context, access, node, title));
  if (source === null) return;
  const steps = [{ operation, node, options: { ...source, storage } }];
  await preflightSteps(access, title, steps);
  const lines = downloadLines(node, { ...source, storage });
  if (
    (await confirmOnCluster(context, clusterId, { title, lines }, { download: messages.download() })) ===
    undefined
  )
    return;
  await startAndTrackRun(context, {
    ...access,
    steps,
    progressTitle,
    targetLabel: source.filename,
    isCancellable: true,
  });
}

async function pickNode(
  context: FlowContext,
  clusterId: string,
  title: string,
  argument: unknown,
): Promise<string | undefined> {
  const { model } = context;
  const requested = model.node(knownRecordId(model, argument) ?? '')?.name ?? argumentText(argument, 'node');
  if (requested !== undefined) return requested;
  const items = onlineNodes(model, clusterId).map(({ name }) => ({ name, label: escapeIcons(name) }));
  if (items.length === 0) throw new UserFacingError(messages.noNodes());
  return (await pickUnlessSingle(context, items, { title, placeHolder: messages.selectNode() }))?.name;
}

async function pickTemplate(
  context: FlowContext,
  access: ClusterAccess,
  node: string,
  title: string,
): Promise<Source | null> {
  const { templates } = await fetchWithProgress(
    context,
    access,
    messages.loadingCatalog({ node }),
    (client, cluster) => client.templateCatalog(cluster, node),
  );
  const chosen = await context.host.pick(
    [
      { label: messages.fromUrl(), filename: null },
      ...templates.map(({ filename, description }) => ({
        filename,
        label: escapeIcons(filename),
        description: escapeIcons(description ?? ''),
      })),
    ],
    {
      title,
      placeHolder: templates.length === 0 ? messages.emptyCatalog({ node }) : messages.selectTemplate(),
      matchOnDescription: true,
    },
  );
  if (chosen === undefined) return null;
  return chosen.filename === null ? promptForUrl(context, title, 'vztmpl') : { filename: chosen.filename };
}

async function promptForUrl(
  context: FlowContext,
  title: string,
  content: 'iso' | 'vztmpl',
): Promise<Source | null> {
  const url = await promptForValue(context, { title, prompt: messages.url() }, parser(downloadInputs.url));
  if (url === null) return null;
  const value = /^\w+:\/\/[^?#]*\/([^/?#]*)/.exec(url.value)?.[1]?.replace(/%[\da-f]{2}|[^\w.-]/gi, '_');
  const filename = await promptForValue(
    context,
    { title, prompt: messages.filename(), value },
    parser(downloadInputs[content]),
  );
  if (filename === null) return null;
  const checksum = await promptForValue(
    context,
    { title, prompt: messages.checksum() },
    optional(parseChecksum),
  );
  return checksum && { url: url.value, filename: filename.value, checksum: checksum.value };
}

/** Parses a checksum, or a line of a checksum file, which continues with the file name. */
export const parseChecksum: InputParser<string> = (text) =>
  parser(downloadInputs.checksum)(text.trim().split(/\s/)[0] ?? '');

function parser(schema: z.ZodType<string>): InputParser<string> {
  return (text) => {
    const parsed = schema.safeParse(text.trim());
    return parsed.success ? { value: parsed.data } : { error: parsed.error.issues[0]?.message ?? '' };
  };
}
