import { formatNameList } from '../../../../base/format.ts';
import { guestLabel, ownName } from '../../../../contract/guestName.ts';
import type { Finding, FindingSubject } from '../../../../contract/operate/finding.ts';
import { toGuestSubject } from '../../../../contract/operate/findingCatalog.ts';
import { type OperationName, operations } from '../../../../contract/operate/operations.ts';
import type { OptionValues } from '../../../../contract/operate/optionDeclarations.ts';
import { describeRetention } from '../../../../domain/backups/describeJob.ts';
import { haEffectMessages } from '../../checks/consequences/haEffectMessages.ts';
import { readRunningGuests } from '../../checks/feasibility/stopWarnings.ts';
import { settingName } from '../../checks/findings/describeSetting.ts';
import { effectMessages as messages } from '../../checks/findings/findingMessages.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import { movedGuestMessages } from './definitions/movedGuestMessages.ts';
import type { Subject } from './subject.ts';

/** What each operation is meant to do, which its other findings take for granted. */

interface Step {
  readonly subject: Subject;
  readonly options: OptionValues;
  readonly probe: ClusterProbe;
  /** Returns an option as text; empty if it is not set. */
  text(option: string): string;
}

type MainEffects = (step: Step) => Finding[] | Promise<Finding[]>;

/** A guest of unknown state counts as running. Rejects with `HttpFailure`. */
async function mayBeRunning({ subject, probe }: Step): Promise<boolean> {
  return (subject.status ?? (await probe.facts()).guests.get(subject.vmid ?? 0)?.status) !== 'stopped';
}

const always =
  (format: { finding(): Finding }): MainEffects =>
  () => [format.finding()];

/** The operation's own findings say what it does. */
const ownFindings: MainEffects = () => [];

const migrates =
  (isRelocation: boolean): MainEffects =>
  async (step) => {
    const params = { target: step.text('target') };
    if (!(await mayBeRunning(step))) return [messages.migratesOffline.finding(params)];
    const restarts = isRelocation || step.subject.kind === 'lxc';
    return [(restarts ? messages.restartsElsewhere : messages.migratesLive).finding(params)];
  };

const powersOff =
  (format: { finding(): Finding }): MainEffects =>
  async ({ subject, probe }) => {
    const running = await readRunningGuests(probe, subject.node ?? '');
    const describe = (text: typeof messages.guestsGoDown, guests: typeof running): Finding[] => {
      const names = guests.map((guest) => ownName(guest) ?? guestLabel(guest));
      return names.length === 0 ? [] : [text.finding({ names: formatNameList(names, 3) })];
    };
    const managed = running.filter(({ haState }) => haState != null && haState !== 'ignored');
    const others = running.filter((guest) => !managed.includes(guest));
    return [
      ...describe(messages.guestsGoDown, others),
      ...describe(messages.haGuestsGoDown, managed),
      format.finding(),
    ];
  };

/** A requested state other than `started` stops a running guest, or takes it out of HA's care. */
const setsHaState =
  (otherwise: { finding(params: { state: string }): Finding }): MainEffects =>
  async (step) => {
    const { state } = step.options;
    if (state === 'ignored') return [messages.leavesHa.finding()];
    const stops = (state === 'stopped' || state === 'disabled') && (await mayBeRunning(step));
    return [
      stops
        ? haEffectMessages.stops.finding({ guest: step.subject.name ?? '' })
        : otherwise.finding({ state: step.text('state') }),
    ];
  };

const section =
  (format: typeof messages.createsSection): MainEffects =>
  ({ subject }) => [format.finding({ name: subject.name ?? '' })];

const downloads: MainEffects = ({ text }) => [messages.downloads.finding({ storage: text('storage') })];

const mainEffects: Readonly<Record<OperationName, MainEffects>> = {
  start: always(messages.starts),
  resume: always(messages.resumes),
  shutdown: always(messages.shutsDown),
  reboot: always(messages.reboots),
  stop: always(messages.stops),
  suspend: always(messages.pauses),
  reset: always(messages.resets),
  migrate: migrates(false),
  snapshot: ({ text, options }) => [
    messages.takesSnapshot.finding({ name: text('name') }),
    ...(options.with_memory === true ? [messages.pausesForSnapshot.finding()] : []),
  ],
  delete_snapshot: ({ text }) => [messages.deletesSnapshot.finding({ name: text('name') })],
  revert: ({ text }) => {
    const names = text('settings')
      .split(',')
      .map((key) => settingName(key));
    return [messages.reverts.finding({ settings: names.join(', ') })];
  },
  set_pool: ({ text }) => [messages.setsPool.finding({ pool: text('pool') })],
  async backup(step) {
    const interruption = { stop: messages.stopsForBackup, suspend: messages.pausesForBackup }[
      step.text('mode')
    ];
    return [
      ...(interruption && (await mayBeRunning(step)) ? [interruption.finding()] : []),
      messages.backsUp.finding({ storage: step.text('storage') }),
    ];
  },
  clone: ({ text }) => [messages.clones.finding({ name: text('name') })],
  move_disk: ({ text, options }) => [
    messages.movesDisk.finding({ disk: text('disk'), storage: text('storage') }),
    (options.keep_original === true ? messages.originalKept : messages.originalDeleted).finding(),
  ],
  grow_disk: ownFindings,
  replicate: ownFindings,
  sync_replication: ownFindings,
  schedule_replication: ownFindings,
  enable_replication: ownFindings,
  disable_replication: ownFindings,
  repair_replication: ownFindings,
  remove_replication: ownFindings,
  add_to_backup_job: ownFindings,
  create_backup_job: ownFindings,
  enable_backup_job: ownFindings,
  protect_backups: ownFindings,
  remove_from_backup_job: ({ text }) => [messages.leavesJob.finding({ job: text('job') })],
  set_retention: ({ text }) => [
    messages.setsRetention.finding({ rules: describeRetention(text('retention')) }),
  ],
  reboot_node: powersOff(messages.nodeReboots),
  shut_down_node: powersOff(messages.nodeShutsDown),
  wake_node: always(messages.wakes),
  enter_maintenance: always(messages.entersMaintenance),
  leave_maintenance: always(messages.leavesMaintenance),
  start_service: ({ text }) => [messages.startsService.finding({ service: text('service') })],
  add_to_ha: setsHaState(messages.joinsHa),
  remove_from_ha: always(messages.leavesHa),
  set_ha_state: setsHaState(messages.setsHaState),
  change_ha_resource: always(messages.changesHa),
  migrate_with_ha: migrates(false),
  relocate_with_ha: migrates(true),
  arm_ha: always(messages.armsHa),
  disarm_ha: always(messages.disarmsHa),
  create_ha_group: section(messages.createsSection),
  change_ha_group: section(messages.changesSection),
  delete_ha_group: section(messages.deletesSection),
  create_ha_rule: section(messages.createsSection),
  change_ha_rule: section(messages.changesSection),
  delete_ha_rule: section(messages.deletesSection),
  restore: ({ subject }) => [messages.restores.finding({ node: subject.node ?? '' })],
  test_restore: ({ subject, options }) => [
    messages.testsRestore.finding({ node: subject.node ?? '' }),
    ...(options.delete_copy === true ? [messages.deletesCopy.finding()] : []),
  ],
  configure: always(messages.configures),
  await_move: always(movedGuestMessages.awaitsMove),
  start_moved: always(messages.starts),
  unfreeze: always(movedGuestMessages.unfreezes),
  set_boot: always(messages.setsBoot),
  ensure_pool: ({ text }) => [messages.createsPool.finding({ pool: text('pool') })],
  download_image: downloads,
  download_iso: downloads,
  download_template: downloads,
};

/** Returns the main effects of a step; none while its required options are not chosen. Rejects with `HttpFailure`. */
export async function readMainEffects(
  name: OperationName,
  subject: Subject,
  chosen: unknown,
  probe: ClusterProbe,
): Promise<Finding[]> {
  const needsOptions = Object.values(operations[name].options).some(({ isOptional }) => isOptional !== true);
  if (chosen === undefined && needsOptions) return [];
  const options = (chosen ?? {}) as OptionValues;
  return mainEffects[name]({ subject, options, probe, text: (option) => String(options[option] ?? '') });
}

/** Returns the subject of a step's findings; `null` if it acts on the cluster. */
export function subjectOf(
  operation: OperationName,
  { kind, vmid, node, name }: Subject,
  options: unknown,
): FindingSubject | null {
  if (vmid !== null) return toGuestSubject({ kind, vmid, name });
  const type = operations[operation].subject;
  const named =
    type === 'job' || type === 'storage' ? (options as OptionValues | undefined)?.[type] : undefined;
  if (typeof named === 'string') return { kind: type === 'job' ? type : 'storage', name: named };
  if (type === 'node' && node !== null) return { kind: type, name: node };
  return (type === 'group' || type === 'rule') && name !== null ? { kind: 'ha', name } : null;
}
