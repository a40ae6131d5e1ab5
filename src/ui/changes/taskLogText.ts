import { plainText } from '../../base/text.ts';
import type { DeletionRequest } from '../../contract/intent/deletionRequest.ts';
import type { IntentRun } from '../../contract/intent/run.ts';
import type { TaskLog } from '../../contract/intent/taskLog.ts';
import type { TaskAddress } from '../../domain/model/taskAddress.ts';
import { guestLabel } from './guestLabel.ts';
import { opWord } from './operateWords.ts';
import { changeLabel } from './planWords.ts';
import { wordsOf } from './requestWords.ts';
import { isItemGood } from './runStates.ts';

/** A task that the console knows of, to pick from. */
export interface KnownTask {
  readonly label: string;
  readonly address: TaskAddress;
}

/** The task that a request or another thing of a cluster names; `null` when it has none that is known. */
export function taskOfRequest(
  connectionId: string,
  { cluster, upid }: Pick<DeletionRequest, 'cluster' | 'upid'>,
): TaskAddress | null {
  return cluster === null || upid === null ? null : { connectionId, cluster, upid };
}

/** The task that a run is at, or one that went wrong, or its newest; `null` when it has begun none. */
export function taskOfRun(connectionId: string, run: IntentRun | null): TaskAddress | null {
  const begun = (run?.results ?? []).filter(({ proxmox_upid: upid }) => upid !== null);
  const item =
    begun.find(({ status }) => status === 'running') ??
    begun.find((one) => !isItemGood(one) || one.outcome === 'done_with_warnings') ??
    begun.at(-1);
  return run?.cluster == null || item?.proxmox_upid == null
    ? null
    : { connectionId, cluster: run.cluster, upid: item.proxmox_upid };
}

/** Tasks of runs and requests, newest first. */
export function knownTasks(picture: {
  readonly connectionId: string;
  readonly nameCluster: (key: string) => string;
  readonly runs: readonly IntentRun[];
  readonly requests: readonly DeletionRequest[];
}): KnownTask[] {
  const { connectionId, nameCluster } = picture;
  const asked = picture.requests.flatMap((request) => {
    const address = taskOfRequest(connectionId, request);
    const verb = wordsOf(request).command.toLowerCase();
    if (address === null) return [];
    return [
      { label: `${verb} ${guestLabel({ ...request, cluster: nameCluster(address.cluster) })}`, address },
    ];
  });
  const applied = picture.runs.flatMap(({ cluster, results }) =>
    results.flatMap((item): KnownTask[] =>
      cluster === null || item.proxmox_upid === null
        ? []
        : [
            {
              label: `${opWord(item.op)} ${changeLabel(item)} on ${plainText(nameCluster(cluster), 60)}`,
              address: { connectionId, cluster, upid: item.proxmox_upid },
            },
          ],
    ),
  );
  return [...asked, ...applied].sort((a, b) => begunS(b) - begunS(a));
}

/** Name of the document: "qmclone 9000 on pve1". */
export function taskTitle(upid: string): string {
  const [, node = '', , , , type = '', id = ''] = upid.split(':');
  const what = [type, id].filter((part) => part !== '').join(' ');
  return plainText(`${what === '' ? 'task' : what} on ${node}`, 80).replaceAll('/', ' ');
}

/** A task's log as a text: what it is and how it stands, then what it wrote. */
export function taskLogText(log: TaskLog, connectionName: string, clusterName: string): string {
  const at =
    log.read_at === null ? '' : `, read ${new Date(log.read_at * 1000).toISOString().slice(11, 19)} UTC`;
  const lines = [
    `# Task ${plainText(log.upid ?? '', 255)} of ${plainText(clusterName, 80)}, through ${plainText(connectionName, 60)}${at}.`,
    `# ${standing(log)}`,
    '',
  ];
  if (log.left_out === 'beginning') lines.push('# The beginning is left out; Proxmox has all of it.', '');
  // The lines are cut and cleaned where they are read; a document is no place for what steers a terminal either.
  lines.push(...log.lines.map((line) => plainText(line, 2_000)));
  if (log.lines.length === 0) lines.push('# No output so far.');
  if (log.left_out === 'end')
    lines.push('', '# It wrote more than could be read in time. Open it again, or look in Proxmox.');
  if (log.left_out === 'unknown') lines.push('', '# Whether lines are missing was not reported.');
  return `${lines.join('\n')}\n`;
}

function standing({ state, exit_status: exit }: TaskLog): string {
  if (state === 'running') return 'It is still running. Open the log again for newer lines.';
  if (state === 'unknown') return 'Whether it has ended was not reported.';
  return exit === null ? 'It has ended without a status.' : `It has ended: ${plainText(exit)}.`;
}

/** Start of a task, from its id; tasks whose id tells none are last. */
function begunS({ address }: KnownTask): number {
  const seconds = Number.parseInt(address.upid.split(':')[4] ?? '', 16);
  return Number.isFinite(seconds) ? seconds : 0;
}
