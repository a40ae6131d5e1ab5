import { pveApi } from '../../../pve/api/pveApi.ts';
import { type RecordedReply, type Recording, recordingSchema } from '../recording.ts';
import { allowedFields, type FieldRule, thresholdFields } from './allowedFields.ts';
import { filterFields, type MapValue } from './filterFields.ts';
import { type NameKind, nameKinds } from './placeholders.ts';
import { type KnownNames, TextRedactor } from './textRedactor.ts';

const routes = Object.entries(pveApi).map(([name, { template }]) => ({
  segments: template.split('/'),
  pattern: new RegExp(
    `^${template.replace('{kind}', '(?:qemu|lxc)').replace(/\{\w+\}/g, '[^/?]+')}(?:\\?|$)`,
  ),
  fields: allowedFields[name as keyof typeof pveApi],
}));

/**
 * Returns a recording that can be shared. It drops the routes and fields that the allowlist lacks, and replaces the
 * words that the vocabulary lacks.
 *
 * @param secrets the configured secrets, in case an error quotes one.
 */
export function redactRecording(recording: Recording, secrets: readonly string[]): Recording {
  const redactor = new TextRedactor(findNames(recording), secrets);
  return mapValues(recording, (value, rule) =>
    typeof value === 'number' && rule === 'plain' ? value : redactValue(redactor, String(value), rule),
  );
}

/** A log can mention a name before a list does, so all names are collected first. */
function findNames(recording: Recording): KnownNames {
  const names = new Map<NameKind, Set<string>>(nameKinds.map((kind) => [kind, new Set()]));
  const namesByRule: ReadonlyMap<FieldRule, Set<string>> = names;
  const vmids = new Set<string>();
  mapValues(recording, (value, rule, field) => {
    (field === 'vmid' ? vmids : namesByRule.get(rule))?.add(String(value));
    return value;
  });
  return { names, vmids };
}

function redactValue(redactor: TextRedactor, text: string, rule: FieldRule): string {
  switch (rule) {
    case 'log':
    case 'version':
    case 'opaque':
      return redactor[rule](text);
    case 'timeZone':
      return isTimeZone(text) ? text : redactor.opaque(text);
    default:
      return redactor.plain(text);
  }
}

function isTimeZone(timeZone: string): boolean {
  try {
    return Boolean(new Intl.DateTimeFormat('en', { timeZone }));
  } catch {
    return false;
  }
}

function mapValues(recording: Recording, map: MapValue): Recording {
  const { productVersion, startedAt, durationMs, settings, alarms } = recording;
  const mapText = (text: string, rule: FieldRule): string => String(map(text, rule, ''));
  return recordingSchema.parse({
    productVersion,
    proxmoxVersions: recording.proxmoxVersions.map((version) => mapText(version, 'version')),
    startedAt,
    durationMs,
    cluster: mapText(recording.cluster, 'cluster'),
    endpoints: recording.endpoints.map(({ host, user }) => ({
      host: mapText(host, 'host'),
      user: user && mapText(user, 'user'),
    })),
    settings: { ...settings, thresholds: filterFields(settings.thresholds, thresholdFields, map) },
    alarms,
    replies: recording.replies.flatMap((reply) => mapReply(reply, map) ?? []),
  });
}

function mapReply(
  { endpoint, path, sentAtMs, latencyMs, data, error }: RecordedReply,
  map: MapValue,
): RecordedReply | null {
  const route = routes.find(({ pattern }) => pattern.test(path));
  if (route?.fields == null) return null;
  return {
    endpoint,
    path: mapPath(path, route.segments, map),
    sentAtMs,
    latencyMs,
    ...(error === undefined
      ? { data: filterFields(data, route.fields, map) }
      : { error: { ...error, message: String(map(error.message, 'log', '')) } }),
  };
}

/** Maps the parameters of a request. Their names come from the route's reader. */
function mapPath(path: string, template: readonly string[], map: MapValue): string {
  const mapParameter = (text: string): string =>
    encodeURIComponent(map(decodeURIComponent(text), 'plain', ''));
  const [pathname = '', query] = path.split('?');
  const segments = pathname
    .split('/')
    .map((text, index) => (text === template[index] ? text : mapParameter(text)));
  return segments.join('/') + (query === undefined ? '' : `?${query.replace(/(?<==)[^&]*/g, mapParameter)}`);
}
