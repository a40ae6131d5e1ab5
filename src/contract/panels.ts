import * as z from 'zod';
import type { CountdownMark } from './countdown.ts';
import { verbNames } from './operate/verbs.ts';
import type { StateView, Tone } from './stateView.ts';

/*
 * Parts of pages: what they ask for, banners, tables, cards. The host sends finished words; a page draws them and keeps no
 * facts of its own. `page.ts` has the messages.
 */

/** What a page may ask the host to do. Ids are fleet record ids of the console (`guest:<connection>.<cluster>/105`). */
export const pageActionSchema = z.discriminatedUnion('kind', [
  z.strictObject({ kind: z.literal('open'), id: z.string().max(400) }),
  z.strictObject({ kind: z.literal('reveal'), id: z.string().max(400) }),
  /** What happened, of a cluster or guest; `all` for every cluster. */
  z.strictObject({ kind: z.literal('timeline'), id: z.string().max(400) }),
  /** What happens when nodes of this cluster fail. */
  z.strictObject({ kind: z.literal('whatIf'), id: z.string().max(400) }),
  z.strictObject({ kind: z.literal('openInProxmox'), id: z.string().max(400) }),
  z.strictObject({ kind: z.literal('openInNetBox'), id: z.string().max(400) }),
  /** What a task of Proxmox wrote; `id` is that of its cluster. */
  z.strictObject({ kind: z.literal('taskLog'), id: z.string().max(400), upid: z.string().max(255) }),
  /** Does something to guests or nodes, after its question. */
  z.strictObject({
    kind: z.literal('operate'),
    verb: z.enum(verbNames),
    ids: z.array(z.string().max(400)).min(1).max(1_000),
  }),
  /** Moves everything off a node that can go elsewhere, after saying what becomes of each guest. */
  z.strictObject({ kind: z.literal('drain'), id: z.string().max(400) }),
  /** Gets guests out of the error state of HA, after saying what failed. */
  z.strictObject({ kind: z.literal('recover'), ids: z.array(z.string().max(400)).min(1).max(1_000) }),
  z.strictObject({ kind: z.literal('copy'), text: z.string().max(200_000) }),
  z.strictObject({ kind: z.literal('refresh') }),
  z.strictObject({ kind: z.literal('openLog') }),
  /** Takes the simulated clusters away. */
  z.strictObject({ kind: z.literal('removeDemo') }),
  /** Quietens an alarm, by its id. */
  z.strictObject({ kind: z.literal('acknowledge'), id: z.string().max(600) }),
  /** Asks for the phrase that lets the server change this cluster. */
  z.strictObject({ kind: z.literal('turnOnWrites'), id: z.string().max(400) }),
  z.strictObject({ kind: z.literal('manageTrust') }),
  z.strictObject({
    kind: z.literal('connection'),
    connectionId: z.string().max(100),
    verb: z.enum([
      'test',
      'edit',
      'updateKey',
      'reviewCertificate',
      'enableHttps',
      'disableHttps',
      'disableVerify',
    ]),
    /** `host:port` whose failure the button is to mend; of a connection with several, only this one is changed. */
    endpoint: z.string().max(300).optional(),
  }),
  /** Something that only this page knows: the name of a control, and what was chosen with it. */
  z.strictObject({ kind: z.literal('input'), name: z.string().max(40), value: z.string().max(400) }),
]);
export type PageAction = z.infer<typeof pageActionSchema>;

/** A button with what it does. */
export interface ActionButton {
  readonly label: string;
  readonly action: PageAction;
  /** Why it cannot be pressed now. */
  readonly off?: string | null;
  /** Whether the page says why elsewhere, so that this button tells it only to those who point at it or listen. */
  readonly isOffSaid?: boolean;
  /** What most come for. */
  readonly isMain?: boolean;
  /** What cannot be undone. */
  readonly isDanger?: boolean;
  /** Whether what it unfolds is shown. */
  readonly isExpanded?: boolean;
}

/** One sentence what, one why, one next step, at most three buttons. */
export interface Banner {
  readonly id: string;
  readonly tone: Tone;
  readonly icon: string;
  readonly what: string;
  readonly why: string | null;
  readonly next: string | null;
  readonly buttons: readonly ActionButton[];
  /** Age that ticks behind the first fact. */
  readonly sinceMs: number | null;
  /** Of an alarm: the guests that suffer, each leading to its page, and how many more there are. */
  readonly guests?: { readonly named: readonly ActionButton[]; readonly more: number };
}

/** A cell of a table: words first, icon and tone beside them. */
export interface Cell {
  readonly text: string;
  readonly icon?: string;
  readonly tone?: Tone;
  /** Longer explanation, shown on hover and told to screen readers. */
  readonly hint?: string;
  /** Sort key when it is not the text. */
  readonly sort?: number;
  /** Age that ticks behind the first fact of the text. */
  readonly sinceMs?: number;
  /** Countdowns that tick behind it; the next one is shown. */
  readonly marks?: readonly CountdownMark[];
  readonly action?: PageAction;
  /** 0…1, drawn as a bar behind the text. */
  readonly ratio?: number;
}

export interface Column {
  readonly id: string;
  readonly title: string;
  /** 1 always shown, 2 from 640 px, 3 from 900 px; below that the value moves to the row's second line. */
  readonly priority: 1 | 2 | 3;
  readonly align?: 'end';
}

export interface TableRow {
  /** Fleet record id, or that of an event. */
  readonly id: string;
  /** Record that the row's menu is for, where that is not the row itself; `null` when there is none. */
  readonly about?: string | null;
  /** Verbs that make no sense for it as it is, which its menu leaves out: "start resume". */
  readonly unfit?: string;
  /** Id of the row that this one unfolds from, as one of the steps it sums up. */
  readonly partOf?: string;
  /** Worst tone of the row, for sorting and for the edge mark. */
  readonly tone: Tone;
  /** Group keys by which the reader may group the table: cluster, node, state. */
  readonly groups: Readonly<Record<string, string>>;
  /** Cells by column id; a missing one reads as empty. */
  readonly cells: Readonly<Record<string, Cell>>;
  /** What Enter and click open. */
  readonly open?: PageAction;
  readonly problem: boolean;
  /** Text that the filter looks in, lower case. */
  readonly haystack: string;
}

export interface TableModel {
  readonly id: string;
  readonly title: string;
  readonly columns: readonly Column[];
  readonly rows: readonly TableRow[];
  /** Sentence for an empty table. */
  readonly empty: string;
  /** Why the rows may be old or incomplete; `null` when they are current. */
  readonly notice: string | null;
  /** Number of rows that follow, because a long table is sent in parts; missing when all are here. */
  readonly awaited?: number;
  /** Column by which it is sorted at first, the greatest on top; without it, the worst rows come first. */
  readonly sortedBy?: string;
  /** Names of groupings offered, keys of {@link TableRow.groups}. */
  readonly groupings: readonly { readonly key: string; readonly label: string }[];
}

/** A line in a card or fact list: a plain value, or a state with icon and tone. */
export interface Fact {
  readonly label: string;
  readonly value: string;
  readonly state?: StateView;
  readonly hint?: string;
  readonly action?: PageAction;
  /** Written as a machine writes it. */
  readonly isCode?: boolean;
}

export interface Card {
  readonly id: string;
  readonly title: string;
  /** Its headline. */
  readonly state?: StateView;
  /** What it means, in whole sentences. */
  readonly text?: string;
  readonly facts: readonly Fact[];
  readonly buttons?: readonly ActionButton[];
}

/** Change of a table: new or changed rows, and ids of gone ones. */
export interface TablePatch {
  readonly upserted: readonly TableRow[];
  readonly removed: readonly string[];
  /** The removed rows did not end, they only are no longer asked for: they go once nobody is in the table. */
  readonly isQuiet?: boolean;
  readonly empty: string;
  readonly notice: string | null;
  /** As in {@link TableModel}. */
  readonly awaited?: number;
}
