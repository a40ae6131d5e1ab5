import * as z from 'zod';

/*
 * Messages between the VNC page and the extension host. Webviews have no network access, so the host relays the
 * traffic between the VM and the viewer.
 */

/** Messages from the host to the page. */
export type HostToScreenMessage =
  /** The console has opened, and its data follows. */
  | {
      readonly type: 'opened';
      readonly title: string;
      readonly password: string;
      /** Whether the VM also has a terminal. */
      readonly hasTerminal: boolean;
    }
  | { readonly type: 'bytes'; readonly bytes: Uint8Array }
  | { readonly type: 'opening' }
  | { readonly type: 'ended'; readonly reason: string };

const bytes = z.custom<Uint8Array>((value) => ArrayBuffer.isView(value));

/** Messages from the page to the host. */
export const screenToHostSchema = z.discriminatedUnion('type', [
  z.strictObject({ type: z.literal('ready') }),
  z.strictObject({ type: z.literal('bytes'), bytes }),
  /** Reconnects the console. */
  z.strictObject({ type: z.literal('reopen') }),
  z.strictObject({ type: z.literal('openTerminal') }),
]);
export type ScreenToHostMessage = z.infer<typeof screenToHostSchema>;
