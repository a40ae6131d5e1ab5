import { joinSentences } from '../../base/text.ts';
import type { StateView } from '../../contract/stateView.ts';
import {
  backupServerState,
  datastoreState,
  serverJobLabel,
  serverJobState,
} from '../../domain/backups/backupServerStates.ts';
import { isProblemTone } from '../../domain/states/states.ts';
import { nameText } from '../../domain/text/labels.ts';
import { type ListRow, messageRow } from '../changes/listRow.ts';
import type { ServerRow } from './backupData.ts';
import { usageText } from './backupServerBlocks.ts';

/** Builds the tree of backup servers, their datastores and the jobs of each. */
export function backupServerRows(servers: readonly ServerRow[]): ListRow[] {
  return servers.map(({ connectionId, server }) => {
    const id = `${connectionId}/${server.name}`;
    const datastores = server.datastores.map((datastore) => {
      const { name } = datastore;
      const jobs = server.jobs
        .filter((job) => job.datastore === name)
        .map((job) =>
          row(`${id}/${name}/${job.type}/${job.id}`, serverJobLabel(job), serverJobState(server, job)),
        );
      return row(
        `${id}/${name}`,
        nameText(name),
        datastoreState(server, datastore),
        jobs,
        usageText(datastore),
      );
    });
    return { ...row(id, nameText(server.name), backupServerState(server), datastores), isExpanded: true };
  });
}

function row(id: string, label: string, state: StateView, children: ListRow[] = [], detail = ''): ListRow {
  return {
    ...messageRow(id, label, state, detail),
    description: state.tone === 'ok' && detail !== '' ? detail : state.label,
    tooltip: joinSentences(`${label}: ${state.label}.`, state.explanation),
    children,
    isExpanded: children.some((child) => child.state !== null && isProblemTone(child.state.tone)),
    open: { command: 'proxbox.showBackups', argument: 'servers' },
  };
}
