import * as z from 'zod';
import { rankedFindingsField } from '../operate/finding.ts';
import { lazyObject, lazyStrictObject } from '../schemas/lazyObject.ts';
import { lenientText, openEnum } from '../schemas/lenient.ts';
import { plainLine } from '../schemas/plainLine.ts';
import { vmidSchema } from './guestPayload.ts';
import { clusterSelector } from './plan.ts';

/** Schemas of a user's confirmation that a guest is the one in the earlier backups or the lost record of its VMID. */

/** Body of the preview, of the confirmation, and of its request. */
export const guestConfirmationSchema = lazyStrictObject(() => ({
  ...clusterSelector,
  vmid: vmidSchema,
  fingerprint: z
    .string()
    .max(64)
    .optional()
    .describe('That of a preview. The call is refused if the VMID has had another guest since.'),
  reason: z.string().trim().max(255).pipe(plainLine).optional(),
}));
export type GuestConfirmationInput = z.infer<typeof guestConfirmationSchema>;

export const confirmationPreviewSchema = lazyObject(() => ({
  vmid: z.number(),
  kind: openEnum(['qemu', 'lxc']),
  name: lenientText,
  backup_count: z.number().describe('How many listed backups will count as its own.'),
  has_unlisted_backups: z.boolean().describe('Whether it may have further backups that cannot be listed.'),
  needs_approval: z.boolean().describe('Whether it permits the removal of backups.'),
  notes: z.array(z.string()).describe('What is confirmed, as sentences. The worst consequence is the first.'),
  ranked_findings: rankedFindingsField(),
  fingerprint: z.string().describe('Changes when the VMID gets another guest.'),
}));
export type ConfirmationPreview = z.infer<typeof confirmationPreviewSchema>;
