import type { ReadDiff } from '../../../contract/intent/diff.ts';
import { HttpFailure } from '../../../http/httpFailure.ts';
import { wantedName } from '../guest/guestParams.ts';
import type { ClusterApi } from '../intentCluster.ts';
import { type ChangeEnd, endWith } from '../judgeOutcome.ts';
import { readGuestConfig } from '../probe/clusterProbe.ts';
import { isNumberFree } from '../probe/guestNumber.ts';
import { identifyCloneTask } from '../tasks/cloneTask.ts';
import type { TaskQuery } from '../tasks/listTasks.ts';

/*
 * Whose a guest is when the answer to its creation was lost. The task of a clone bears the number of the template, so
 * another's clone of the same moment looks like ours; the task of a creation bears the number that another may have
 * taken a moment before. A guest that is not surely ours is never called ours, and nothing is ever written to it.
 */

/** Returns the task that a creation call starts. The task of a clone carries the VMID of the template. */
export function creationTask(diff: ReadDiff, path: string): TaskQuery {
  const template = templateOf(path);
  return {
    node: decodeURIComponent(path.split('/')[2] ?? ''),
    vmid: template ?? diff.payload.vmid,
    types: [`${diff.kind === 'qemu' ? 'qm' : 'vz'}${template === null ? 'create' : 'clone'}`],
  };
}

function templateOf(path: string): number | null {
  const vmid = /\/(\d+)\/clone$/.exec(path)?.[1];
  return vmid === undefined ? null : Number(vmid);
}

/** Picks the task of a creation among the candidates; `null` if none can be identified. Rejects with `HttpFailure`. */
export async function identifyCreationTask(
  api: ClusterApi,
  diff: ReadDiff,
  path: string,
  upids: readonly string[],
): Promise<string | null> {
  if (templateOf(path) === null) return upids.length === 1 ? (upids[0] ?? null) : null;
  return identifyCloneTask(api, { ...diff.payload, kind: diff.kind }, upids);
}

/** What stands in the way of taking the guest that was made for ours; `null` when it is ours. */
export async function foreignGuest(api: ClusterApi, diff: ReadDiff): Promise<string | null> {
  const { vmid, node } = diff.payload;
  const wanted = wantedName(diff);
  let values: Readonly<Record<string, string>>;
  try {
    ({ values } = await readGuestConfig(api, node, diff.kind, vmid));
  } catch (error) {
    const why = error instanceof HttpFailure ? error.message : 'unexpected failure';
    return `whose guest ${vmid} is could not be read: ${why}`;
  }
  const name = values.name ?? values.hostname ?? null;
  if (name !== wanted)
    return `guest ${vmid} is called ${name ?? 'nothing'} and not ${wanted ?? 'as wanted'}, so somebody else may have made it`;
  return values.lock === undefined ? null : `guest ${vmid} is still locked (${values.lock})`;
}

/** A guest that was to be made. */
export interface MadeGuest {
  readonly vmid: number;
  readonly node: string;
  readonly kind: 'qemu' | 'lxc';
  readonly name: string | null;
}

/** What a creation whose task ended badly left behind. */
export async function leftOfCreation(
  api: ClusterApi,
  { vmid, node, kind, name: wanted }: MadeGuest,
  why: string,
): Promise<ChangeEnd> {
  try {
    if (await isNumberFree(api, vmid)) return endWith('none', 'error', `Proxmox: ${why}. No guest was made.`);
    const { values } = await readGuestConfig(api, node, kind, vmid);
    const name = values.name ?? values.hostname ?? null;
    if (values.lock === undefined && name !== wanted)
      return endWith(
        'none',
        'error',
        `Proxmox: ${why}. VMID ${vmid} belongs to another guest (${name ?? 'without a name'}).`,
      );
    return endWith(
      'part',
      'error',
      values.lock === undefined
        ? `Proxmox: ${why}. There is a guest ${vmid} on ${node} now. It may be half made, or somebody else's: look at it and its tasks before you try again.`
        : `Proxmox: ${why}. Guest ${vmid} is there on ${node}, locked (${values.lock}) and half made. Remove it once none of its tasks runs, then try again.`,
      'proxmox_error',
    );
  } catch (error) {
    if (!(error instanceof HttpFailure)) throw error;
    return endWith(
      'unclear',
      'error',
      `Proxmox: ${why}. Whether something is left of guest ${vmid} could not be read: ${error.message}. Look at it on ${node} before you try again.`,
    );
  }
}
