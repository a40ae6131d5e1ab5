import type { Alarm } from '../../../domain/alarms/alarm.ts';
import { canBeSilenced } from '../../../domain/alarms/suppression/silences.ts';
import { intentionallyOffMarkOf } from '../../../domain/model/intentionallyOff.ts';
import { alarmsInScope } from '../../alarms/alarmScope.ts';
import type { PickItem } from '../../host/prompts.ts';
import { silenceUiMessages as messages } from '../../silences/silenceUiMessages.ts';
import { criteriaText } from '../../silences/suppressionRows.ts';
import { escapeIcons } from '../../text/markdown.ts';
import { argumentText, knownRecordId } from '../commandArguments.ts';
import type { FlowContext } from '../flowContext.ts';
import { acknowledgeAlarm, alarmItem, alarmLabel } from './acknowledge.ts';
import { dismissAdvisory } from './dismissAdvisory.ts';
import { ignoreMount, ignoreWarnings } from './ignoreProblem.ts';
import { unmarkIntentionallyOff } from './manageSuppressions.ts';
import { markIntentionallyOff } from './markIntentionallyOff.ts';
import { silenceAlarms } from './silenceAlarms.ts';
import { silenceKind, silenceObject } from './silenceNow.ts';
import { criteriaOfRecord } from './silenceScopes.ts';

/** The one command that stops notifications. The scope that the user selects decides what is stored. */

interface Scope extends PickItem {
  run(): Promise<void>;
}

/**
 * Prompts for a scope and a duration, and silences the alarms in that scope.
 *
 * @param argument `{ alarm }` with the ID of an alarm, or a row. Without one, the user selects from all alarms.
 */
export async function silence(context: FlowContext, argument: unknown): Promise<void> {
  const { model, host } = context;
  const alarmId = argumentText(argument, 'alarm');
  if (alarmId !== undefined) {
    const alarm = model.alarms.all().find(({ id }) => id === alarmId);
    return alarm === undefined
      ? void host.notify('info', messages.alarmCleared())
      : silenceAlarm(context, alarm);
  }
  const rowId = knownRecordId(model, argument);
  const alarms = (rowId === null ? model.alarms.all() : alarmsInScope(model, rowId))
    .filter(({ acknowledged }) => acknowledged === null)
    .map((alarm): Scope => ({ ...alarmItem(model, alarm), run: () => silenceAlarm(context, alarm) }));
  const scopes = [
    ...alarms,
    ...objectScopes(context, rowId),
    ...(criteriaOfRecord(model, rowId ?? '') === null
      ? [
          {
            label: messages.offScope(),
            detail: messages.offDetail(),
            run: () => markIntentionallyOff(context, argument),
          },
        ]
      : offScopes(context, rowId ?? '')),
    customScope(context, argument),
  ];
  await (await host.pick(scopes, { placeHolder: messages.selectScope() }))?.run();
}

/** Offers the scopes that cover an alarm, the narrowest first. */
async function silenceAlarm(context: FlowContext, alarm: Alarm): Promise<void> {
  const { model, host } = context;
  const occurrence: Scope = {
    label: messages.occurrenceScope(),
    detail: messages.occurrenceDetail(),
    run: () =>
      alarm.advisory !== undefined ? dismissAdvisory(context, alarm) : acknowledgeAlarm(context, alarm.id),
  };
  const kind: Scope = {
    label: messages.kindScope(),
    detail: messages.kindDetail(),
    run: () => silenceKind(context, alarm),
  };
  const [guest, otherGuest] = alarm.guests;
  const isAboutCluster = alarm.recordId === alarm.clusterId;
  const objectId =
    isAboutCluster && guest !== undefined && otherGuest === undefined ? guest.id : alarm.recordId;
  const isOff = ['nodeLost', 'storageUnavailable', 'storageUnused'].includes(alarm.kind);
  const scopes = [
    ...(alarm.acknowledged === null ? [occurrence] : []),
    ...ignoreScopes(context, alarm),
    ...(isOff ? offScopes(context, alarm.recordId) : []),
    ...(canBeSilenced(alarm)
      ? [kind, ...objectScopes(context, objectId), customScope(context, alarm.clusterId)]
      : []),
  ];
  const title = escapeIcons(messages.silenceTitle({ scope: alarmLabel(model, alarm) }));
  const chosen =
    scopes.length > 1 ? await host.pick(scopes, { title, placeHolder: messages.selectScope() }) : scopes[0];
  await chosen?.run();
}

function objectScopes(context: FlowContext, id: string | null): Scope[] {
  const { model } = context;
  const entry = model.entryOf(id ?? '');
  const criteria = criteriaOfRecord(model, id ?? '');
  if (entry === undefined || criteria === null) return [];
  const guest = criteria.vmid == null ? undefined : model.guest(model.guestId(entry.id, criteria.vmid));
  const label = escapeIcons(messages.objectScope({ object: criteriaText(criteria, guest) }));
  return [{ label, detail: messages.objectDetail(), run: () => silenceObject(context, entry, criteria) }];
}

/** Offers to mark a node or a storage as intentionally off, or to remove its mark. */
function offScopes(context: FlowContext, id: string): Scope[] {
  const { model } = context;
  const type = model.node(id) === undefined ? 'storage' : 'node';
  const name = (model.node(id) ?? model.storage(id))?.name;
  if (name === undefined) return [];
  const object = escapeIcons(criteriaText({ [type]: name }));
  return intentionallyOffMarkOf(model.entryOf(id)?.record, type, name) === undefined
    ? [
        {
          label: messages.markScope({ object }),
          detail: messages.offDetail(),
          run: () => markIntentionallyOff(context, id),
        },
      ]
    : [{ label: messages.unmarkScope({ object }), run: () => unmarkIntentionallyOff(context, id) }];
}

function ignoreScopes(context: FlowContext, { actions }: Alarm): Scope[] {
  const detail = messages.ignoreDetail();
  return actions.flatMap(({ action }): Scope[] => {
    if (action.kind === 'ignoreWarnings') {
      const label = messages.warningsScope({ count: action.texts.length });
      return [{ label, detail, run: () => ignoreWarnings(context, action.id, action.texts) }];
    }
    if (action.kind !== 'ignoreMount') return [];
    const label = escapeIcons(messages.mountScope({ mountPoint: action.mountPoint }));
    return [{ label, detail, run: () => ignoreMount(context, action.id, action.mountPoint) }];
  });
}

function customScope(context: FlowContext, argument: unknown): Scope {
  return {
    label: messages.customSilence(),
    detail: messages.customSilenceDetail(),
    run: () => silenceAlarms(context, argument ?? undefined),
  };
}
