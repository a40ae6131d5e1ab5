import {
  defineMessage,
  type Message,
  type MessageFormat,
  type MessageFormatOf,
  type MessageParams,
  type ParamName,
  parseTemplate,
  renderTemplate,
} from '../../base/messageCatalog.ts';
import { guestTitle, type NamedGuest } from '../guestName.ts';
import { timedText } from '../timedText.ts';
import type { Finding, FindingRank, FindingSubject } from './finding.ts';
import type { RiskKind } from './risks.ts';

/** Catalogs that declare the rank, the label and the value of a finding beside its sentence. */

/** A finding with the sentences that released fields quote. */
export type ExplainedFinding = Finding & { readonly explanation: string };

/** A message with its finding, for the released fields that have the message's code and parameters. */
export type RankedMessage = Message & { readonly finding: ExplainedFinding };

interface FindingTemplate<Brief extends string = string, Text = string | undefined> {
  readonly traits: Pick<Finding, 'risk' | 'is_unchecked' | 'is_reassuring'> & { readonly rank: FindingRank };
  readonly label: Brief;
  readonly value: Brief;
  readonly text: Text;
}

function templateOf(traits: FindingTemplate['traits']) {
  return <
    const Label extends string,
    const Value extends string,
    const Text extends string | undefined = undefined,
  >(
    label: Label,
    value: Value,
    text?: Text,
  ) => ({ traits, label, value, text }) as FindingTemplate<Label | Value, NoInfer<Text>>;
}

/** Declares a loss of data. Like the other ranks, it takes the label, the value, and optionally the explanation. */
export const losesData = templateOf({ rank: 'loses_data' });
/** Declares a certain or likely outage. */
export const outage = templateOf({ rank: 'outage' });
/** Declares weaker backups, failover, isolation or reserves. */
export const weakens = templateOf({ rank: 'weakens_protection' });
/** Declares something that takes effect later, or is left to do. */
export const later = templateOf({ rank: 'later' });
/** Declares a neutral fact. */
export const informs = templateOf({ rank: 'information' });
/** Declares good news. */
export const reassures = templateOf({ rank: 'information', is_reassuring: true });
/** Declares a missing check that could have found a loss or an outage. Its value must say so. */
export const unchecked = templateOf({ rank: 'weakens_protection', is_unchecked: true });
/** Declares a missing check of something minor. Its value must say so. */
export const uncheckedDetail = templateOf({ rank: 'information', is_unchecked: true });

/** Declares that a finding is always this risk. */
export function risky<Template extends FindingTemplate>(risk: RiskKind, template: Template): Template {
  return { ...template, traits: { ...template.traits, risk } };
}

type Args<Name extends string> = [Name] extends [never] ? [] : [params: MessageParams<Name>];

/** Formats the sentence of a finding like any message, or creates the finding. */
export interface FindingFormat<Name extends string = never, BriefName extends string = never>
  extends MessageFormat<Name> {
  /** The label and the value, for the lists of texts. */
  readonly brief: string;
  finding(...args: Args<Name | BriefName>): ExplainedFinding;
  ranked(...args: Args<Name | BriefName>): RankedMessage;
}

/** Creates a finding that needs no sentence. */
export interface BriefFormat<Name extends string = never> extends Pick<MessageFormat, 'code' | 'template'> {
  finding(...args: Args<Name>): Finding;
}

type FormatOf<Entry> = Entry extends string
  ? MessageFormatOf<Entry>
  : Entry extends FindingTemplate<infer Brief, infer Text>
    ? Text extends string
      ? FindingFormat<ParamName<Text>, ParamName<Brief>>
      : BriefFormat<ParamName<Brief>>
    : never;

/** Like `defineMessages`, for a catalog in which some entries are findings. */
export function defineFindings<const Entries extends Readonly<Record<string, string | FindingTemplate>>>(
  prefix: string,
  entries: Entries,
): { readonly [Key in keyof Entries]: FormatOf<Entries[Key]> } {
  return Object.fromEntries(
    Object.entries(entries).map(([key, entry]) => [
      key,
      typeof entry === 'string'
        ? defineMessage(`${prefix}.${key}`, entry)
        : toFormat(`${prefix}.${key}`, entry),
    ]),
  ) as { readonly [Key in keyof Entries]: FormatOf<Entries[Key]> };
}

function toFormat(code: string, { traits, label, value, text }: FindingTemplate) {
  const brief = `${label}: ${value}`;
  const toFinding = (params: MessageParams = {}): Finding => ({
    code,
    // The other parameters may name the subject, and would keep equal findings apart.
    params: Object.fromEntries(
      parseTemplate(brief).flatMap((part) =>
        typeof part === 'string' ? [] : [[part.name, params[part.name] ?? '']],
      ),
    ),
    subject: null,
    ...traits,
    label: renderTemplate(label, params),
    value: renderTemplate(value, params),
  });
  if (text === undefined) return { code, template: brief, finding: toFinding };
  const format = defineMessage(code, text) as MessageFormat<string>;
  const finding = (params: MessageParams = {}) => explain(toFinding(params), format(params));
  const ranked = (params: MessageParams = {}) => ({ ...format.message(params), finding: finding(params) });
  return Object.assign(format, { brief, finding, ranked });
}

/** Gives a finding an explanation that is composed at run time. */
export function explain(finding: Finding, explanation: string): ExplainedFinding {
  return { ...finding, explanation };
}

/** Returns a finding as the message with its code and explanation. */
export function toRankedMessage(finding: ExplainedFinding): RankedMessage {
  return { code: finding.code, params: finding.params, text: finding.explanation, finding };
}

/** Drops the findings that repeat an explanation. */
export function distinct(findings: readonly ExplainedFinding[]): ExplainedFinding[] {
  return [...new Map(findings.map((finding) => [finding.explanation, finding])).values()];
}

/** Returns the distinct sentences of findings, for a released field. */
export function explanationsOf(findings: readonly ExplainedFinding[]): string[] {
  return [...new Set(findings.map(({ explanation }) => explanation))];
}

/** Lets a view word a finding with the time that has elapsed since `at`, in epoch seconds. */
export function withAge(finding: Finding, at: number, format: (params: { age: string }) => string): Finding {
  const timed = { at, ...timedText((age) => format({ age })) };
  return { ...finding, params: { ...finding.params, at }, timed_value: timed };
}

/** Returns a guest as the subject of findings. */
export function toGuestSubject(guest: NamedGuest & { readonly vmid: number }): FindingSubject {
  return { kind: 'guest', name: guestTitle(guest), vmid: guest.vmid };
}

/** Attributes the findings that have no subject yet. */
export function about<Found extends Finding>(
  subject: FindingSubject | null,
  findings: readonly Found[],
): Found[] {
  return findings.map((finding) => (finding.subject === null ? { ...finding, subject } : finding));
}
