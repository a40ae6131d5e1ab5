import { formatBytes, formatPercent } from '../../base/format.ts';
import { formatDay, formatDayAndTime } from '../../base/formatTime.ts';
import { joinSentences, plainText } from '../../base/text.ts';
import type { BackupServer, Datastore } from '../../contract/model/storage/backupServer.ts';
import type { Line, ListRow, PageBlock, Span } from '../../contract/pages/page.ts';
import {
  backupServerState,
  datastoreState,
  serverJobLabel,
  serverJobState,
} from '../../domain/backups/backupServerStates.ts';
import { isProblemTone, worstState } from '../../domain/states/states.ts';
import { nameText } from '../../domain/text/labels.ts';
import { problemRowTone, text } from '../pages/blocks.ts';
import { commonMessages } from '../text/commonMessages.ts';
import type { ServerRow } from './backupData.ts';
import { backupPageMessages as messages } from './backupPageMessages.ts';

/** Builds one section per backup server, with a row for each datastore and its jobs. */
export function backupServerBlocks(servers: readonly ServerRow[]): PageBlock[] {
  return servers.map(({ connectionId, server }) => {
    const state = backupServerState(server);
    const { name, version, readAtMs, url } = server;
    const isOld = server.state !== 'ok' && readAtMs !== null;
    const details = [
      plainText(url, 200),
      version && messages.version({ version: plainText(version, 20) }),
      isOld && messages.lastRead({ time: formatDayAndTime(readAtMs) }),
    ].filter(Boolean);
    return {
      id: `server.${connectionId}.${name}`,
      kind: 'section',
      title: [nameText(name), ' ', { state }],
      blocks: [
        text([
          { muted: details.join(', ') },
          ...(state.explanation === '' ? [] : [{ note: state.explanation }]),
        ]),
        {
          kind: 'list',
          caption: nameText(name),
          columns: [
            { title: messages.datastore() },
            { title: commonMessages.state() },
            { title: messages.usage(), isTitleRequired: true },
            { title: messages.jobs() },
          ],
          rows: server.datastores.map((datastore) => datastoreRow(server, datastore)),
        },
      ],
    };
  });
}

function datastoreRow(server: BackupServer, datastore: Datastore): ListRow {
  const state = datastoreState(server, datastore);
  const jobs = server.jobs
    .filter((job) => job.datastore === datastore.name)
    .map((job) => ({ job, state: serverJobState(server, job) }));
  const jobLines = jobs.flatMap(({ job, state: jobState }): Span[] => [
    {
      state: {
        ...jobState,
        label: messages.copyLine({ place: serverJobLabel(job), state: jobState.label }),
        explanation: joinSentences(job.route && `${plainText(job.route)}.`, jobState.explanation),
      },
      isOwnLine: true,
    },
    ...(isProblemTone(jobState.tone) && jobState.explanation !== '' ? [{ note: jobState.explanation }] : []),
  ]);
  return {
    id: datastore.name,
    ...problemRowTone(worstState(state, ...jobs.map((job) => job.state))),
    cells: [
      nameText(datastore.name),
      [{ state }, ...(state.explanation === '' ? [] : [{ note: state.explanation }])],
      usageLine(datastore),
      jobLines,
    ],
  };
}

/** Formats a datastore's usage, such as "42% of 20 TiB". Empty if it is not known. */
export function usageText({ usedRatio, totalBytes }: Datastore): string {
  return usedRatio === null || totalBytes === null
    ? ''
    : messages.usageOf({ percent: formatPercent(usedRatio), size: formatBytes(totalBytes) });
}

function usageLine(datastore: Datastore): Line {
  const { usedRatio, fullAtMs, listedAtMs } = datastore;
  if (usedRatio === null) return [{ muted: commonMessages.unknown() }];
  // The day has no year, and an estimate beyond one means little.
  const isSoon = fullAtMs !== null && fullAtMs - (listedAtMs ?? 0) < 300 * 86_400_000;
  return [
    { meter: usedRatio },
    ' ',
    usageText(datastore),
    ...(isSoon ? [{ note: messages.fullAt({ day: formatDay(fullAtMs) }) }] : []),
  ];
}
