import * as z from 'zod';
import type { PageBlock, PageHead, TableChange } from './page.ts';
import { pageActionSchema } from './pageElements.ts';

/** The messages between a page and its host. */

/** A message from the host with the whole page, or with the changes since the last message. */
export interface HostToPageMessage {
  readonly type: 'show';
  /** The host's time, so that elapsed times are correct if the browser's clock differs. */
  readonly nowMs: number;
  /** Identifies the page's subject. The webview saves it across window reloads. */
  readonly pageKey: string;
  /** Editor only. A new `id` replaces the webview's page, and its messages carry that ID as `pageId`. */
  readonly page?: { readonly id: number; readonly type: string };
  /** `null` if unchanged. */
  readonly head: PageHead | null;
  /** Every block of the page, in order. */
  readonly blocks: readonly (PageBlock | UnchangedBlock | TableChange)[];
  /** Whether more rows follow. The page requests them after it has rendered these. */
  readonly hasMore: boolean;
}

/** A placeholder for an unchanged block. */
export interface UnchangedBlock {
  readonly kind: 'same';
  readonly id: string;
}

/** The messages that a page can send. The host validates them. */
export const pageToHostSchema = z.discriminatedUnion('type', [
  /** The page has loaded and is waiting for content. */
  z.strictObject({ type: z.literal('ready') }),
  /** The page failed to render its content. */
  z.strictObject({ type: z.literal('renderFailed'), reason: z.string().max(400) }),
  z.strictObject({ type: z.literal('more') }),
  z.strictObject({ type: z.literal('action'), action: pageActionSchema }),
]);
export type PageToHostMessage = z.infer<typeof pageToHostSchema>;
