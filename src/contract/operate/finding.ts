import * as z from 'zod';
import { lazyObject } from '../schemas/lazyObject.ts';
import { openEnum } from '../schemas/lenient.ts';
import { riskKinds } from './risks.ts';

/** What the checks of a change found, in the one form that every preview shows. */

/**
 * The ranks, worst first: the change loses data, causes an outage, weakens protection, takes effect later, or the
 * finding only informs.
 */
export const findingRanks = ['loses_data', 'outage', 'weakens_protection', 'later', 'information'] as const;
export type FindingRank = (typeof findingRanks)[number];

const subjectSchema = lazyObject(() => ({
  kind: openEnum(['guest', 'node', 'storage', 'job', 'ha', 'cluster']).describe('The type of the object.'),
  name: z.string().describe('Its name on a screen, such as `web-1 (VM 101)` or `pve1`.'),
  vmid: z.number().optional().catch(undefined).describe('The VMID of a guest.'),
  setting: z
    .string()
    .optional()
    .catch(undefined)
    .describe('The plain name of the setting that the finding is about, such as `Memory`.'),
}));
export type FindingSubject = z.infer<typeof subjectSchema>;

export const findingSchema = lazyObject(() => ({
  code: z.string().describe('A stable code for the label and the value.'),
  params: z
    .record(z.string(), z.union([z.string(), z.number()]))
    .catch({})
    .describe('The values in the label and the value. They never identify the subject.'),
  subject: subjectSchema
    .nullable()
    .catch(null)
    .describe('What it is about; `null` for the change as a whole.'),
  rank: openEnum(findingRanks).describe('How bad it is. Treat `unknown` as the worst rank.'),
  label: z.string().describe('One to three words, such as `Downtime`.'),
  value: z.string().describe('A few words. The value of a loss or an outage also serves as a headline.'),
  timed_value: z
    .object({
      at: z.number().describe('A past time, in epoch seconds.'),
      before: z.string().describe('The text before the time that has elapsed since then.'),
      after: z.string().describe('The text after it.'),
    })
    .optional()
    .catch(undefined)
    .describe('Replaces `value`, which has a time in UTC, in a view with a clock: "13h ago on nas".'),
  explanation: z.string().optional().catch(undefined).describe('Whole sentences, for the details.'),
  risk: openEnum(riskKinds)
    .optional()
    .describe('Set if the change is refused unless its call lists this value in `accept_risks`.'),
  is_unchecked: z
    .boolean()
    .optional()
    .catch(undefined)
    .describe('Set if a check could not be made. The label or the value says so.'),
  is_reassuring: z
    .boolean()
    .optional()
    .catch(undefined)
    .describe('Set for good news, such as a recent backup.'),
}));

/**
 * One fact about a change that is not refused. Refusals stay in the blockers and verdicts of each reply.
 *
 * Findings with the same `code` and `params` are equal: they have the same rank, label and value, and differ only in
 * their `subject` and `explanation`. A view merges them and lists or counts their subjects, which are several guests
 * ("20 guests: Will be shut down") or several settings of one guest ("Memory, CPU cores: At the next start").
 */
export type Finding = z.infer<typeof findingSchema>;

/**
 * The field `ranked_findings` of every reply that previews a change. A list with an invalid row counts as absent,
 * because a missing row would look like a harmless change. Clients then use the released fields, as with an older server.
 */
export const rankedFindingsField = () =>
  z
    .array(findingSchema)
    .optional()
    .catch(undefined)
    .describe('What the change will do, worst first, and most relevant first within a rank. Since 0.9.0.');

/** The field `accept_risks` of every request that can have risks. */
export const acceptRisksField = () =>
  z
    .array(z.enum(riskKinds))
    .max(riskKinds.length)
    .optional()
    .describe('The risks that the caller accepts. Any other is refused with `risk_not_accepted`.');

/** Returns findings with the worst first. Those of one rank keep their order, and an unknown rank comes first. */
export function worstFirst<Ranked extends Pick<Finding, 'rank'>>(findings: readonly Ranked[]): Ranked[] {
  const ranks: readonly string[] = findingRanks;
  return [...findings].sort((a, b) => ranks.indexOf(a.rank) - ranks.indexOf(b.rank));
}

/** Returns a key that only equal findings share. */
export function findingKey({ code, params }: Pick<Finding, 'code' | 'params'>): string {
  return JSON.stringify([code, Object.entries(params).sort(([a], [b]) => a.localeCompare(b))]);
}
