import type { GuestReplication } from '../../contract/model/guests/guestFacts.ts';
import { defaultReplicationSchedule } from '../../contract/model/storage/replicationSchedule.ts';
import type { GuestOperation } from '../../contract/operate/guest/guestOperations.ts';
import type { ListBlock, Span } from '../../contract/pages/page.ts';
import type { ActionButton } from '../../contract/pages/pageElements.ts';
import type { StateView } from '../../contract/stateView.ts';
import { alarmMessages } from '../../domain/alarms/alarmMessages.ts';
import { nameText } from '../../domain/text/labels.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { buttonsFor, type GuestActions } from './guestActions.ts';
import { guestPageMessages as messages } from './guestPageMessages.ts';

/** Lists a guest's replication jobs, each with its operations. */
export function replicationList(
  id: string,
  jobs: readonly { readonly job: GuestReplication; readonly state: StateView }[],
  actions: GuestActions | null,
): Omit<ListBlock, 'kind'> {
  return {
    caption: messages.replication(),
    columns: [
      { title: messages.replicationTarget() },
      { title: commonMessages.state() },
      { title: messages.replicationSchedule() },
      { title: messages.actionsColumn() },
    ],
    rows: jobs.map(({ job, state }) => ({
      cells: [
        nameText(job.target),
        [{ state }],
        [{ code: nameText(job.schedule ?? defaultReplicationSchedule) }],
        [jobActions(id, job, actions)],
      ],
    })),
  };
}

function jobActions(
  id: string,
  { target, isDisabled, lastSyncSeconds }: GuestReplication,
  actions: GuestActions | null,
): Span {
  const buttons = (options: Readonly<Record<string, string>>, ...names: GuestOperation[]): ActionButton[] =>
    names
      .flatMap((name) =>
        buttonsFor(actions, name).map((button) =>
          button.action.kind === 'operate' ? { ...button, action: { ...button.action, options } } : button,
        ),
      )
      .map((button) => actions?.orAsRoot?.(button) ?? button);
  // The confirmation then says what a sync may overwrite. Everywhere else, such a sync is refused.
  const syncOptions = {
    target,
    ...((lastSyncSeconds === null || isDisabled) && { newer_data: 'overwrite' }),
  };
  return {
    button: buttons(syncOptions, isDisabled ? 'enable_replication' : 'sync_replication')[0] ?? null,
    menu: {
      label: messages.replicationActions({ target: nameText(target) }),
      groups: [
        [{ label: alarmMessages.showJobLog(), action: { kind: 'replicationLog', id, target } }],
        buttons({ target }, 'schedule_replication', ...(isDisabled ? [] : ['disable_replication' as const])),
        buttons({ target }, 'repair_replication', 'remove_replication'),
      ],
    },
  };
}
