import * as z from 'zod';
import { safeLinePattern } from '../../base/shellLine.ts';
import { intendedKinds } from '../model/alarms/intendedAdvisory.ts';
import { operationNames } from '../operate/operations.ts';
import type { StateView, Tone } from '../stateView.ts';
import type { TimedText } from '../timedText.ts';
import type { ColumnPriority } from './columnPriority.ts';
import type { CountdownMilestone } from './countdown.ts';
import { maxFieldLength } from './fieldLength.ts';

/*
 * Building blocks of pages: actions, banners, tables and cards. The host sends the final text, and a page only
 * renders it. The messages are in `page.ts`.
 */

/** The options that a button supplies to its operation. */
export const presetOptionsSchema = z.record(z.string().max(40), z.string().max(200));
export type PresetOptions = z.infer<typeof presetOptionsSchema>;

/** The actions that a page can request. IDs are the extension's record IDs (`guest:<connection>.<cluster>/105`). */
export const pageActionSchema = z.discriminatedUnion('kind', [
  /** Opens the page of a record, on a tab if one is given. */
  z.strictObject({ kind: z.literal('open'), id: z.string().max(400), tab: z.string().max(40).optional() }),
  /** Opens the console of a guest, or the shell of a node. */
  z.strictObject({ kind: z.literal('console'), id: z.string().max(400) }),
  /** Uploads an image or a template to a storage, or to one of a node or cluster. */
  z.strictObject({ kind: z.literal('upload'), id: z.string().max(400) }),
  z.strictObject({ kind: z.literal('reveal'), id: z.string().max(400) }),
  /** Opens the history of a cluster, node or guest, or of every cluster for `all`. `vmids` selects guests of a cluster. */
  z.strictObject({
    kind: z.literal('timeline'),
    id: z.string().max(400),
    vmids: z.array(z.number()).max(1_000).optional(),
  }),
  /** Opens the alarms that affect a record, or all alarms for `all`. */
  z.strictObject({ kind: z.literal('alarms'), id: z.string().max(400) }),
  /** Opens the guests of a cluster, or of every cluster for `all`, that match a search. */
  z.strictObject({
    kind: z.literal('guests'),
    id: z.string().max(400),
    query: z.string().max(400),
    sortBy: z.literal('memory').optional(),
  }),
  /** Opens the capacity of a cluster, or of every cluster for `all`. */
  z.strictObject({ kind: z.literal('capacity'), id: z.string().max(400) }),
  /** Opens the updates of a cluster, or of every cluster for `all`. */
  z.strictObject({ kind: z.literal('updates'), id: z.string().max(400) }),
  /** Opens What If for this cluster or node. */
  z.strictObject({ kind: z.literal('whatIf'), id: z.string().max(400) }),
  /** Opens what can be restored after the loss of this cluster. */
  z.strictObject({ kind: z.literal('dataLoss'), id: z.string().max(400) }),
  /** Opens the rolling update that this cluster has in progress. */
  z.strictObject({ kind: z.literal('rollingUpdate'), id: z.string().max(400) }),
  z.strictObject({
    kind: z.literal('openInProxmox'),
    id: z.string().max(400),
    page: z.string().max(40).optional(),
  }),
  z.strictObject({ kind: z.literal('openInNetBox'), id: z.string().max(400) }),
  /** Opens the log of a Proxmox task. `id` is its cluster. */
  z.strictObject({ kind: z.literal('taskLog'), id: z.string().max(400), upid: z.string().max(255) }),
  /** Opens a node's system log at a time on its clock, or at its end. */
  z.strictObject({ kind: z.literal('nodeLog'), id: z.string().max(400), atMs: z.number().optional() }),
  /** Shows the log of the last run of a guest's replication job to a node. */
  z.strictObject({ kind: z.literal('replicationLog'), id: z.string().max(400), target: z.string().max(63) }),
  /** Runs an operation on guests or nodes, after confirmation. */
  z.strictObject({
    kind: z.literal('operate'),
    operation: z.enum(operationNames),
    ids: z.array(z.string().max(400)).min(1).max(1_000),
    /** Options of the operation. The user is asked for the other required ones. */
    options: presetOptionsSchema.optional(),
    /** A second operation on each guest. It shares the confirmation, and runs only if the first succeeds. */
    followUp: z.enum(['add_to_ha', 'backup']).optional(),
  }),
  /** Checks an operation, and shows the command with which `root` can make the change. */
  z.strictObject({
    kind: z.literal('rootCommand'),
    operation: z.enum(operationNames),
    ids: z.array(z.string().max(400)).min(1).max(1_000),
    options: presetOptionsSchema.optional(),
  }),
  /** Edits a setting of a guest, or the tags of several, through a plan. `disk` is the key of the device to edit. */
  z.strictObject({
    kind: z.literal('editGuest'),
    setting: z.enum([
      'tags',
      'notes',
      'name',
      'onboot',
      'cpu',
      'memory',
      'disk',
      'iso',
      'network',
      'bootOrder',
      'newDisk',
      'newNetwork',
      'cloudInit',
      'devices',
    ]),
    ids: z.array(z.string().max(400)).min(1).max(1_000),
    disk: z.string().max(16).optional(),
    /** The value that the form proposes for the device. */
    value: z.string().max(64).optional(),
  }),
  /** Returns a guest's setting to a former value, through a plan. `fields` are its options; `null` resets one. */
  z.strictObject({
    kind: z.literal('undoSetting'),
    id: z.string().max(400),
    key: z.string().max(60),
    value: z.string().max(4_096).nullable(),
    fields: z.record(
      z.string().max(80),
      z.union([z.string().max(4_096), z.number(), z.boolean()]).nullable(),
    ),
  }),
  /** Opens the open approval request for a guest, or the guest if it has none. */
  z.strictObject({ kind: z.literal('request'), id: z.string().max(400) }),
  /** Lists what can be deleted from a storage, and deletes the selection through an approval request. */
  z.strictObject({ kind: z.literal('freeSpace'), id: z.string().max(400) }),
  z.strictObject({ kind: z.literal('setRetention'), id: z.string().max(400), job: z.string().max(64) }),
  /** Confirms that a guest is the one in the earlier backups or the lost record of its VMID. */
  z.strictObject({ kind: z.literal('confirmGuest'), id: z.string().max(400) }),
  /** `id` is the guest whose page lists the backup. */
  z.strictObject({ kind: z.literal('deleteBackup'), id: z.string().max(400), volume: z.string().max(400) }),
  /** Drains a node, after showing the plan for each guest. */
  z.strictObject({ kind: z.literal('drain'), id: z.string().max(400) }),
  /** Previews the rolling reboot of these nodes of a cluster. */
  z.strictObject({
    kind: z.literal('rollingReboot'),
    id: z.string().max(400),
    nodes: z.array(z.string().max(63)).min(1).max(200),
  }),
  /** Plans the recovery of the guests of a cluster or a node. */
  z.strictObject({
    kind: z.literal('recoverGuests'),
    id: z.string().max(400),
    /** Set if guests of the node may have all of their disks on shared storage. */
    usesSharedDisks: z.literal(true).optional(),
  }),
  /** Opens the progress or the report of a cluster's recovery. */
  z.strictObject({ kind: z.literal('recovery'), id: z.string().max(400), runUuid: z.string().max(255) }),
  /** Turns off the guests of a cluster that were recovered elsewhere, after a confirmation. */
  z.strictObject({ kind: z.literal('retireOriginals'), id: z.string().max(400) }),
  /** Marks the lost guests of a cluster as not needed, after a confirmation. */
  z.strictObject({ kind: z.literal('dismissLostGuests'), id: z.string().max(400) }),
  z.strictObject({ kind: z.literal('recoverFromBackups'), id: z.string().max(400) }),
  /** Stops the alarms about one file system of a guest. */
  z.strictObject({
    kind: z.literal('ignoreMount'),
    id: z.string().max(400),
    mountPoint: z.string().max(4_096),
  }),
  /** Marks a cluster's advisory as intended. With several guests, the user selects among them. */
  z.strictObject({
    kind: z.literal('markIntended'),
    id: z.string().max(400),
    advisory: z.enum(intendedKinds),
    ids: z.array(z.string().max(400)).max(1_000),
  }),
  /** Stops a cluster's alarms about backups that have only these warnings. */
  z.strictObject({
    kind: z.literal('ignoreWarnings'),
    id: z.string().max(400),
    texts: z.array(z.string().max(400)).max(10),
  }),
  /** Shows a command for `root` on a node, which the user can copy or have typed into a terminal. It is never run. */
  z.strictObject({
    kind: z.literal('nodeCommand'),
    id: z.string().max(400),
    command: z.string().regex(safeLinePattern),
    /** What to consider before running it. */
    advice: z.string().max(4_000).optional(),
  }),
  /** Clears the HA error state of guests, after showing what failed. */
  z.strictObject({ kind: z.literal('recover'), ids: z.array(z.string().max(400)).min(1).max(1_000) }),
  /** Deletes guests after a confirmation for each, or requests their deletion. */
  z.strictObject({ kind: z.literal('deleteGuests'), ids: z.array(z.string().max(400)).min(1).max(1_000) }),
  z.strictObject({ kind: z.literal('copy'), text: z.string().max(200_000) }),
  z.strictObject({ kind: z.literal('refresh') }),
  z.strictObject({ kind: z.literal('openLog') }),
  /** Opens a step of the demo's tour. */
  z.strictObject({ kind: z.literal('demoTour'), id: z.string().max(40) }),
  /** Removes the demo clusters. */
  z.strictObject({ kind: z.literal('removeDemo') }),
  /** Shows which channels got the alarm with this ID. */
  z.strictObject({ kind: z.literal('alarmDelivery'), id: z.string().max(600) }),
  /** Copies the report about an alarm, given the server's ID. `atMs` is a time of a past occurrence, on the server's clock. */
  z.strictObject({
    kind: z.literal('copyReport'),
    connectionId: z.string().max(100),
    alarm: z.string().max(1_000),
    atMs: z.number().optional(),
  }),
  /** Acknowledges the alarm with this ID. */
  z.strictObject({ kind: z.literal('acknowledge'), id: z.string().max(600) }),
  /** Prompts for the confirmation phrase that enables write access to this cluster. */
  z.strictObject({
    kind: z.literal('getAccess'),
    id: z.string().max(400),
    need: z.string().max(60).optional(),
  }),
  z.strictObject({ kind: z.literal('manual'), id: z.string().max(200) }),
  z.strictObject({ kind: z.literal('turnOnWrites'), id: z.string().max(400) }),
  z.strictObject({ kind: z.literal('manageTrust') }),
  /** Takes the new certificate and token of this cluster after its reinstallation. */
  z.strictObject({ kind: z.literal('reconnect'), id: z.string().max(400) }),
  z.strictObject({
    kind: z.literal('connection'),
    connectionId: z.string().max(100),
    command: z.enum([
      'test',
      'edit',
      'updateKey',
      'reviewCertificate',
      'reviewSettings',
      'enableHttps',
      'disableHttps',
      'disableVerify',
      'reconnect',
    ]),
    /** The key of the cluster to reconnect. */
    cluster: z.string().max(100).optional(),
    /** The failing `host:port`. If the connection has several endpoints, only this one is changed. */
    endpoint: z.string().max(300).optional(),
  }),
  /** A page-specific input: the name of a control and its value. */
  z.strictObject({
    kind: z.literal('input'),
    name: z.string().max(100),
    value: z.string().max(maxFieldLength),
  }),
]);
export type PageAction = z.infer<typeof pageActionSchema>;

/** A setting that has an edit command. */
export type EditableSetting = Extract<PageAction, { kind: 'editGuest' }>['setting'];

/** A button and its action. */
export interface ActionButton {
  readonly label: string;
  readonly action: PageAction;
  /** If set, the button is disabled for this reason. */
  readonly disabledReason?: string | null;
  /**
   * Whether the page shows `disabledReason` elsewhere. If so, the button uses it only as its tooltip and for screen
   * readers.
   */
  readonly isReasonShownElsewhere?: boolean;
  /** Whether the action will first ask for rights that are missing. */
  readonly needsAccess?: boolean;
  /** Whether the action would fail again, because the cause has not been fixed. Another button then comes first. */
  readonly isPremature?: boolean;
  /** Whether the action has just changed nothing, so that scripts do not get it as a remedy. */
  readonly isFutile?: boolean;
  /** Whether this is the primary action. */
  readonly isPrimary?: boolean;
  /** Whether the action cannot be undone. */
  readonly isDestructive?: boolean;
  /** Whether the content that it toggles is expanded. */
  readonly isExpanded?: boolean;
  /** Makes a menu entry a checkbox, which leaves the menu open. */
  readonly isChecked?: boolean;
}

/** A button that opens a menu. */
export interface ActionMenu {
  readonly label: string;
  readonly isPrimary?: boolean;
  /** Omitted by a host with its own navigation, which has this menu on every page. */
  readonly isInNavigation?: boolean;
  /** The entries, with a separator between the groups. */
  readonly groups: readonly (readonly ActionButton[])[];
}

/** A banner with a summary, a reason, a next step and at most three buttons. */
export interface Banner {
  readonly id: string;
  readonly tone: Tone;
  readonly icon: string;
  /** The condition that the banner reports. */
  readonly summary: string;
  /** The reason for the condition. */
  readonly reason: string | null;
  /** The suggested next step. */
  readonly nextStep: string | null;
  readonly buttons: readonly ActionButton[];
  /** Start time of the elapsed-time label. */
  readonly sinceMs: number | null;
  /** `summary` with the time since `sinceMs`. Defaults to `defaultTimedText(summary)`. */
  readonly timedCondition?: TimedText;
  /** Keeps the banner on one line, or on a few if it reports a problem, and shows its buttons as links. */
  readonly isOneLine?: boolean;
  /** Shows the reason even in a brief banner, because it says what will happen next. */
  readonly isReasonRequired?: boolean;
  /** Draws the banner as an outline, so that it is not mistaken for an alarm. */
  readonly isPrediction?: boolean;
  /** At the top of a page, only this label is shown, as a badge next to the title. The text becomes its tooltip. */
  readonly badge?: string;
}

/** A table cell: text with an optional icon and tone. */
export interface Cell {
  readonly text: string;
  /** Gray text after it, such as a VMID. */
  readonly detail?: string;
  readonly icon?: string;
  readonly tone?: Tone;
  /** A longer explanation, shown on hover and to screen readers. */
  readonly hint?: string;
  /** Sort key when it is not the text. */
  readonly sort?: number;
  /** Start time of the elapsed-time label. */
  readonly sinceMs?: number;
  /** `text` with the time since `sinceMs`. Defaults to `defaultTimedText(text)`. */
  readonly timedText?: TimedText;
  /** Deadlines. A countdown to the next one is shown. */
  readonly milestones?: readonly CountdownMilestone[];
  readonly action?: PageAction;
  /** 0…1, drawn as a bar behind the text. */
  readonly ratio?: number;
}

export interface Column {
  readonly id: string;
  readonly title: string;
  /** The value of a hidden column moves to a second line, unless its priority is 4. */
  readonly priority: ColumnPriority;
  readonly align?: 'end';
}

export interface TableRow {
  /** The ID of a fleet record or an event. */
  readonly id: string;
  /** The record that the row's menu applies to, if it differs from `id`. `null` if there is none. */
  readonly recordId?: string | null;
  /** Operations that do not apply in the record's current state and are hidden from its menu: "start resume". */
  readonly menuTags?: string;
  /** The ID of the parent row that summarizes this one. */
  readonly parentId?: string;
  /** The row's most severe tone, used for sorting and for the border color. */
  readonly tone: Tone;
  /** The row's value for each grouping: cluster, node, state. */
  readonly groups: Readonly<Record<string, string>>;
  /** Cells by column ID. A missing cell is empty. */
  readonly cells: Readonly<Record<string, Cell>>;
  /** The action for Enter and click. */
  readonly open?: PageAction;
  readonly hasProblem: boolean;
  /** Lowercase text that the filter searches. */
  readonly searchText: string;
}

export interface TableModel {
  readonly id: string;
  readonly title: string;
  readonly columns: readonly Column[];
  readonly rows: readonly TableRow[];
  /** The text shown when the table is empty. */
  readonly emptyText: string;
  /** Why the rows may be stale or incomplete, or `null` if they are current. */
  readonly notice: string | null;
  /** The number of rows still to come, because a long table is sent in parts. Omitted if it is complete. */
  readonly pendingRows?: number;
  /** Shows only the title until the user expands the table. */
  readonly isCollapsed?: boolean;
  /** The initial sort column, descending. By default the most severe rows come first. */
  readonly sortedBy?: string;
  /** Sorts by `sortedBy` in ascending order instead. */
  readonly isAscending?: boolean;
  /** The available groupings, as keys of {@link TableRow.groups}. */
  readonly groupings: readonly { readonly key: string; readonly label: string }[];
}

/** A line in a card or fact list: a plain value, or a state with icon and tone. */
export interface Fact {
  readonly label: string;
  readonly value: string;
  readonly state?: StateView;
  readonly hint?: string;
  readonly action?: PageAction;
  /** Shows the value in a monospace font. */
  readonly isCode?: boolean;
}

/** A change to a table: new or changed rows, and the IDs of removed ones. */
export interface TablePatch {
  readonly upserted: readonly TableRow[];
  readonly removed: readonly string[];
  /** Keeps the removed rows until the user leaves the table, instead of marking them as deleted. */
  readonly deferRemoval?: boolean;
  readonly emptyText: string;
  readonly notice: string | null;
  /** As in {@link TableModel}. */
  readonly pendingRows?: number;
}
