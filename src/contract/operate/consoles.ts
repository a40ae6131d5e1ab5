import * as z from 'zod';
import { configSchemaMessages } from '../config/configSchemaMessages.ts';
import { noParams, noQuery, route, segment, vmid } from '../http/routeDefinition.ts';
import { lazyObject } from '../schemas/lazyObject.ts';
import { lenientFlag, lenientNumber, lenientText, openEnum } from '../schemas/lenient.ts';
import { wireName } from '../wireNames.ts';

/** The routes and schemas for guest and node consoles. */

/** The kinds of console: a terminal, or the screen of a VM. */
export const consoleDisplays = ['terminal', 'screen'] as const;
export type ConsoleDisplay = (typeof consoleDisplays)[number];

export const consoleRequestSchema = z
  .strictObject({
    cluster: z.string().min(1).max(63).optional(),
    endpoint_id: z.number().int().min(1).optional(),
    /** The target guest. Without it, the target is `node`. */
    vmid: vmid.optional(),
    /** The guest's expected name. The request is rejected if the name has changed. */
    name: z.string().max(255).nullable().optional(),
    node: segment.optional(),
    /** Defaults to the screen for VMs that have one, and to a terminal otherwise. */
    display: z.enum(consoleDisplays).optional(),
  })
  .refine((body) => (body.vmid === undefined) !== (body.node === undefined), {
    error: configSchemaMessages.guestOrNode(),
  });
export type ConsoleRequest = z.input<typeof consoleRequestSchema>;

export const openedConsoleSchema = lazyObject(() => ({
  /** Identifies the console in its WebSocket path. The WebSocket must be opened within `connectTimeoutSeconds`. */
  console_id: z.string().min(1),
  connectTimeoutSeconds: wireName('join_within_s', lenientNumber),
  display: openEnum(consoleDisplays),
  /** The guest's node, or the node itself. */
  node: lenientText,
  /** For a screen, the VNC password, which is valid only for this console. */
  password: lenientText,
  /** Whether a VM with a screen also has a terminal. */
  has_terminal: lenientFlag,
}));
export type OpenedConsole = z.output<typeof openedConsoleSchema>;

/** Subprotocol of a console's WebSocket. */
export const consoleProtocol = 'binary';

/**
 * Prefix of the subprotocol in which a web page sends its API key, encoded as base64url. Browsers cannot set other
 * WebSocket headers. The server never selects this subprotocol.
 */
export const keyProtocolPrefix = 'proxbox.key.';

/** The close codes of a console's WebSocket. */
export const consoleCloseCodes = {
  /** The guest or node ended it. */
  ended: 1000,
  /** The server is shutting down. */
  goingAway: 1001,
  /** The key was revoked. */
  keyRevoked: 4001,
  /** Write access to the cluster was disabled. */
  writesDisabled: 4002,
} as const;

/** Routes of consoles. */
export const consoleRoutes = {
  openConsole: route({
    method: 'POST',
    path: '/consoles',
    isPublic: false,
    permission: 'open_console',
    scope: 'filtered',
    summary: 'Opens the terminal or screen of a guest, or the shell of a node',
    params: noParams,
    query: noQuery,
    body: consoleRequestSchema,
    reply: openedConsoleSchema,
  }),
  console: route({
    method: 'GET',
    path: '/consoles/{console_id}',
    isPublic: false,
    permission: 'open_console',
    scope: 'filtered',
    summary:
      'WebSocket of a console, available to the key that opened it. A screen uses RFB. A terminal accepts 0:LENGTH:DATA for input, 1:COLUMNS:ROWS: to resize and 2 as a keep-alive, and sends raw output',
    params: z.strictObject({ console_id: z.uuid() }),
    query: noQuery,
    statuses: [101],
    reply: z.unknown(),
  }),
} as const;
