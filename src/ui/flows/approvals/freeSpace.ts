import { formatAge } from '../../../base/format.ts';
import { groupBy } from '../../../base/groupBy.ts';
import { joinSentences, plainText } from '../../../base/text.ts';
import { longTimeoutMs } from '../../../client/apiCaller.ts';
import { guestLabel, guestTitle } from '../../../contract/guestName.ts';
import { intentRoutes } from '../../../contract/intent/intentRoutes.ts';
import {
  type DeletableVolume,
  deletableBackupsOf,
  type ReclaimableSpace,
} from '../../../contract/intent/reclaimableSpace.ts';
import type { ClusterEntry } from '../../../domain/model/fleetRecordLookup.ts';
import { rightsMessages } from '../../access/rightsMessages.ts';
import { capacityMessages } from '../../capacity/capacityMessages.ts';
import type { PickItem } from '../../host/prompts.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import { escapeIcons } from '../../text/markdown.ts';
import { retentionViewMessages } from '../../text/retentionViewMessages.ts';
import { storageTitle } from '../../text/storageTitle.ts';
import { volumeMessages as messages } from '../../text/volumeMessages.ts';
import { emptyListText, sizeText, volumeLossWarning, withoutGrouped } from '../../text/volumeText.ts';
import { obtainAccess } from '../access/obtainAccess.ts';
import type { FlowContext } from '../flowContext.ts';
import { readAccessTo } from '../operations/clusterAccess.ts';
import { showNodeCommand } from '../operations/showNodeCommand.ts';
import { callServer } from '../pickServer.ts';
import { thinBackups } from './deleteBackups.ts';
import { requestVolumeDeletion } from './requestVolumeDeletion.ts';

interface Choice extends PickItem {
  readonly volumes?: readonly DeletableVolume[];
  readonly snapshot?: { readonly id: string; readonly options: { readonly name: string } };
}

/** Lets the user select what to delete from a storage. It shows the command for what the token may not delete. */
export async function freeSpace(context: FlowContext, storageId: string): Promise<void> {
  const { model, host } = context;
  const storage = model.storage(storageId);
  const entry = model.entryOf(storageId);
  if (storage === undefined || entry === undefined)
    throw new UserFacingError(capacityMessages.storageNotFound());
  const { active, cluster } = readAccessTo(context, entry);
  const me = await callServer(active, (intent) => intent.me());
  if (!me.guarded_actions.includes('delete_volumes'))
    throw new UserFacingError(messages.unsupported({ name: active.name }));
  const request = {
    params: { cluster, storage: storage.name },
    query: { node: storage.node ?? undefined },
    timeoutMs: longTimeoutMs,
  };
  const readList = () =>
    host.progress(messages.checking(), () =>
      callServer(active, (intent) => intent.call(intentRoutes.reclaimableSpace, request)),
    );
  const list = await readList();
  const choices = toChoices(context, entry.id, list);
  const thin: Choice = {
    label: retentionViewMessages.thin(),
    description: retentionViewMessages.thinDetail(),
    picked: choices.length === 0,
  };
  if (list.has_guest_backups) choices.push(thin);
  if (choices.length === 0) {
    void host.notify('info', joinSentences(emptyListText(list), ...list.notes));
    return host.runCommand('proxbox.cluster.capacity', storageId);
  }
  const title = messages.pickTitle({ storage: storageTitle(model, storageId, storage) });
  const chosen =
    (await host.pickMany(choices, { title, placeHolder: messages.pickPrompt(), matchOnDescription: true })) ??
    [];
  const volumes = chosen.flatMap((choice) => choice.volumes ?? []);
  const permitted = await findDeletable(context, entry, volumes, async () => {
    const { volumes: offered, optional_volumes: optional = [] } = await readList();
    return [...offered, ...optional];
  });
  if (permitted === undefined) return;
  if (
    permitted.length > 0 &&
    !(await requestVolumeDeletion(context, entry.id, { ...list, volumes: permitted }, title))
  )
    return;
  for (const [node, group] of groupBy(
    volumes.filter((volume) => !permitted.includes(volume)),
    (volume) => volume.node,
  ))
    await showNodeCommand(context, {
      kind: 'nodeCommand',
      id: model.nodeId(entry.id, node),
      command: group.flatMap(({ command }) => command ?? []).join(' && '),
      advice: joinSentences(
        messages.commandAdvice({ privilege: group[0]?.missing_privilege ?? '' }),
        volumeLossWarning(group),
      ),
    });
  if (chosen.some(({ label }) => label === thin.label)) await thinBackups(context, entry, storage, title);
  for (const { snapshot } of chosen)
    if (snapshot !== undefined)
      await host.runCommand('proxbox.guest.deleteSnapshot', snapshot, [snapshot.id]);
}

/** Offers the privileges that some volumes need, and returns those that the token may then delete. */
async function findDeletable(
  context: FlowContext,
  entry: ClusterEntry,
  chosen: readonly DeletableVolume[],
  readAgain: () => Promise<readonly DeletableVolume[]>,
): Promise<DeletableVolume[] | undefined> {
  const privileges = [...new Set(chosen.flatMap((volume) => volume.missing_privilege ?? []))].join(', ');
  if (privileges === '') return [...chosen];
  const hasCommands = chosen.every(
    ({ command, missing_privilege: name }) => name === null || command !== null,
  );
  const answer = hasCommands
    ? await context.host.ask(rightsMessages.lacksPrivileges({ privileges }), rightsMessages.grantOrRoot(), {
        grant: rightsMessages.getAccess(),
        root: rightsMessages.showRootCommand(),
      })
    : 'grant';
  if (
    answer === undefined ||
    (answer === 'grant' && (await obtainAccess(context, entry, 'space', messages.operation())) === false)
  )
    return undefined;
  const current = answer === 'grant' ? await readAgain() : chosen;
  // A volume that is no longer listed, or has no command, must get the request's refusal.
  return chosen.filter(
    ({ volume, command }) =>
      command === null || current.find((row) => row.volume === volume)?.missing_privilege == null,
  );
}

function toChoices({ model, clock }: FlowContext, clusterId: string, list: ReclaimableSpace): Choice[] {
  const { snapshots, backup_groups: groups = [] } = list;
  const age = (seconds: number | null): string[] =>
    seconds === null ? [] : [messages.age({ age: formatAge(clock.now() - seconds * 1000) })];
  return [
    ...withoutGrouped(list, list.volumes).map((volume) => ({
      label: escapeIcons(volume.volume),
      description: [messages[volume.category](), sizeText(volume.size_bytes), ...age(volume.created_at)].join(
        ', ',
      ),
      ...(volume.missing_privilege !== null && {
        detail: messages.needsRoot({ privilege: volume.missing_privilege }),
      }),
      volumes: [volume],
    })),
    ...groups.flatMap((group) => {
      const volumes = deletableBackupsOf(list, group);
      const [first] = volumes;
      if (first === undefined) return [];
      const { doubt, command, missing_privilege: privilege } = first;
      const detail = joinSentences(
        doubt === undefined ? null : plainText(doubt, 400),
        privilege && (command === null ? messages.needsPrivilege : messages.needsRoot)({ privilege }),
      );
      return {
        label: escapeIcons(messages.backupsOf({ guest: guestTitle(group) })),
        description: [
          plainText(group.verdict_text, 60),
          messages.backupCount({ count: group.count }),
          sizeText(group.size_bytes),
          ...age(group.newest_at),
        ].join(', '),
        ...(detail !== '' && { detail: escapeIcons(detail) }),
        volumes,
      };
    }),
    ...snapshots.map(({ vmid, name, created_at: createdAt }) => {
      const id = model.guestId(clusterId, vmid);
      return {
        label: escapeIcons(messages.snapshotOf({ name, guest: guestLabel(model.guest(id) ?? { vmid }) })),
        description: age(createdAt).join(),
        snapshot: { id, options: { name } },
      };
    }),
  ];
}
