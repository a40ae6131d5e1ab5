import type { AuditEntry } from '../../../contract/intent/audit.ts';
import { isListAction } from '../../../contract/intent/listActions.ts';
import type { SettingChange } from '../../../contract/model/history.ts';
import { operationNames, operations } from '../../../contract/operate/operations.ts';
import { isJsonObject } from '../../../pve/values.ts';

/** The actions whose options are the values that they set. */
const settingActions: ReadonlySet<string | null> = new Set(
  operationNames
    .filter((name) => name === 'set_pool' || operations[name].preview === 'haConfig')
    .map((name) => `operate_${name}`),
);

/** Returns the values that a journaled action set outside a guest's configuration: its pool, HA, the write settings, or the volumes of a request or an upload. */
export function actionSettings({ action, details }: AuditEntry): SettingChange[] {
  if (!isJsonObject(details)) return [];
  if (isListAction(details.action)) return [{ key: 'volumes', after: toText(details.volumes) }];
  if (action === 'upload') return [{ key: 'volumes', after: toText(details.volume) }];
  if (settingActions.has(action))
    return textEntries(details.options)
      .filter(([key]) => !/digest|^expected/.test(key))
      .map(([key, after]) => ({ key, after }));
  if (action !== 'settings_change') return [];
  const previous = new Map(writeSettings(details.was));
  return writeSettings(details.to).map(([key, after]) => ({ key, before: previous.get(key) ?? null, after }));
}

type TextEntry = readonly [key: string, value: string | null];

function writeSettings(patch: unknown): TextEntry[] {
  if (!isJsonObject(patch)) return [];
  const { endpoints, ...general } = patch;
  const ofClusters = (Array.isArray(endpoints) ? endpoints : [])
    .filter(isJsonObject)
    .flatMap(({ cluster, ...values }) => textEntries(values, `${cluster}.`));
  return [...textEntries(general), ...ofClusters];
}

function textEntries(values: unknown, prefix = ''): TextEntry[] {
  return Object.entries(isJsonObject(values) ? values : {}).map(([key, value]) => [
    prefix + key,
    toText(value) || null,
  ]);
}

function toText(value: unknown): string {
  if (Array.isArray(value)) return value.map(toText).join(' ');
  return isJsonObject(value)
    ? Object.values(value).map(toText).filter(Boolean).join(':')
    : String(value ?? '');
}
