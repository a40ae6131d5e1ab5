import { type CheckedEntry, warning } from '../../checks/findings/checkResult.ts';
/** Plans the pools and downloads of a document. They are its last entries, and are applied first. */

import { redactUrls } from '../../../../base/redactUrls.ts';
import { plainText } from '../../../../base/text.ts';
import type { IntentDiff } from '../../../../contract/intent/diff.ts';
import {
  type DocumentDownload,
  documentDownloadSchema,
  documentPoolSchema,
} from '../../../../contract/intent/preparationEntries.ts';
import type { OperationStep } from '../../../../contract/operate/operationRoutes.ts';
import { downloadKinds, isoCompressions } from '../../../../contract/operate/preparations.ts';
import { HttpFailure } from '../../../../http/httpFailure.ts';
import { pveApi } from '../../../../pve/api/pveApi.ts';
import { readText } from '../../../../pve/values.ts';
import { planFindingMessages } from '../../checks/documentEntries/planFindingMessages.ts';
import { setupMessages } from '../../checks/documentEntries/setupMessages.ts';
import type { PlanContext } from '../guestPlans/makePlan.ts';
import { accessFindings } from '../operations/accessFindings.ts';
import { targetBlocker } from '../operations/definitions/download.ts';
import {
  type DocumentOperations,
  invalidEntry,
  sectionVerdict,
  withAddedFindings,
} from './documentOperations.ts';
import type { DocumentProbe } from './documentProbe.ts';
import { type EntryOperations, noOperations, refusal } from './planOperations.ts';

type Context = Pick<PlanContext, 'cluster' | 'actor'> & { readonly isReadOnly?: boolean };

/** Returns the verdicts, the steps and the remaining entries. Afterward, the probe lists the new pools and files. */
export async function planPreparations(
  diffs: readonly IntentDiff[],
  probe: DocumentProbe,
  context: Context,
): Promise<DocumentOperations & { readonly others: readonly IntentDiff[] }> {
  const first =
    diffs.findLastIndex(({ op, kind }) => op !== 'ensure' || (kind !== 'pool' && kind !== 'download')) + 1;
  const verdicts: CheckedEntry[] = [];
  const steps: OperationStep[] = [];
  for (const [offset, diff] of diffs.slice(first).entries()) {
    // A viewer may not list the files of a storage.
    const isHidden =
      diff.kind === 'download' &&
      (context.isReadOnly === true ||
        !Object.values(downloadKinds).some(({ permission }) => context.actor.has(permission)));
    const planned = isHidden ? noOperations : await planEntry(diff, probe);
    const findings = [
      ...planned.findings,
      ...(context.isReadOnly ? [] : await accessFindings(planned.steps, probe, context)),
    ];
    const label = (field: string): string => plainText(readText(diff.payload?.[field]) ?? '', 200);
    const base: CheckedEntry = {
      ...sectionVerdict(diff, first + offset, []),
      name:
        diff.kind === 'pool'
          ? setupMessages.poolLabel({ name: label('name') })
          : setupMessages.fileLabel({ file: label('file') }),
      node: label('node') || null,
    };
    const uncompared = isHidden
      ? ['downloads']
      : ['url', 'checksum'].filter((field) => diff.payload?.[field] !== undefined);
    verdicts.push(
      planned === noOperations
        ? { ...base, not_compared: uncompared }
        : withAddedFindings(
            { ...base, op: 'create', no_change: false, changes: [...planned.changes] },
            findings,
            context,
          ),
    );
    steps.push(...planned.steps);
  }
  return { verdicts, steps, others: diffs.slice(0, first) };
}

async function planEntry({ kind, payload }: IntentDiff, probe: DocumentProbe): Promise<EntryOperations> {
  const { data, error } = (kind === 'pool' ? documentPoolSchema : documentDownloadSchema).safeParse(payload);
  if (error !== undefined) return invalidEntry(error);
  try {
    return await ('file' in data ? planDownload(data, probe) : planNewPool(data.name, probe));
  } catch (failure) {
    if (!(failure instanceof HttpFailure)) throw failure;
    return refusal(
      'not_readable',
      planFindingMessages.dependencyUnreadable({ error: failure.message }),
      kind === 'pool' ? 'name' : 'file',
    );
  }
}

async function planNewPool(pool: string, probe: DocumentProbe): Promise<EntryOperations> {
  const pools = await probe.pools();
  if (pools?.includes(pool)) return noOperations;
  if (pools === null || !(await probe.holdsPrivilege(`/pool/${pool}`, 'Pool.Audit')))
    return refusal('pool_hidden', setupMessages.poolsUnreadable(), 'name');
  const parent = pool.split('/').slice(0, -1).join('/');
  if (parent !== '' && !pools.includes(parent))
    return refusal('pool_unknown', setupMessages.parentMissing({ parent }), 'name');
  probe.newPools.push(pool);
  const [node] = (await probe.facts()).nodes
    .flatMap(({ name, online }) => (online === true ? name : []))
    .sort();
  return { ...noOperations, steps: [{ operation: 'ensure_pool', node, options: { pool } }] };
}

async function planDownload(
  { node, file, url, checksum }: DocumentDownload,
  probe: DocumentProbe,
): Promise<EntryOperations> {
  const [storage = '', folder, filename = ''] = file.split(/[:/]/);
  const operation =
    folder === 'import' ? 'download_image' : folder === 'iso' ? 'download_iso' : 'download_template';
  const packing = /\.((?:tar\.)?(?:t?gz|xz|zstd?|bz2|lzo)|zip|7z|tar|ova)(?:[?#&]|$)/.exec(
    url?.toLowerCase() ?? '',
  )?.[1];
  const compression = isoCompressions.find((format) => folder === 'iso' && packing?.startsWith(format));
  const options = { storage, filename, url, checksum, ...(compression && { compression }) };
  const blocker = await targetBlocker(node, downloadKinds[operation].content, options, probe);
  if (blocker?.code === 'file_exists') return noOperations;
  if (blocker !== null) return refusal(blocker.code, blocker.message, 'file');
  if (folder !== 'vztmpl' && packing !== undefined && compression === undefined)
    return refusal('image_compressed', setupMessages.compressedImage({ node, file }), 'url');
  if (
    url === undefined &&
    !(await pveApi.templateCatalog.read(probe.api, { node })).rows.some(
      ({ template }) => template === filename,
    )
  )
    return refusal('template_missing', setupMessages.notInCatalog({ node, filename }), 'file');
  const isShared = (await probe.facts()).storages.some((row) => row.storage === storage && row.shared);
  probe.newFiles.push({ node: isShared ? null : node, volid: file });
  return {
    drift: [],
    steps: [{ operation, node, options }],
    changes: Object.entries({ url: url && redactUrls(url), checksum }).flatMap(([key, after]) =>
      after === undefined ? [] : { key, before: null, after },
    ),
    findings:
      url !== undefined && checksum === undefined
        ? [warning('checksum_missing', setupMessages.noChecksum.finding(), 'url')]
        : [],
  };
}
