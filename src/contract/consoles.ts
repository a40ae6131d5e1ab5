import * as z from 'zod';
import { lenientFlag, lenientNumber, lenientText, openEnum } from './lenient.ts';
import { noParams, noQuery, route, segment, vmid } from './routes.ts';

/** What a console shows: a terminal, or the screen of a virtual machine. */
export const consoleDisplays = ['terminal', 'screen'] as const;
export type ConsoleDisplay = (typeof consoleDisplays)[number];

export const consoleRequestSchema = z
  .strictObject({
    cluster: z.string().min(1).max(63).optional(),
    endpoint_id: z.number().int().min(1).optional(),
    /** The guest that is meant; without it, `node` is. */
    vmid: vmid.optional(),
    /** Name of that guest: no console is opened of one that has another name by now. */
    name: z.string().max(255).nullable().optional(),
    node: segment.optional(),
    /** Left out: the screen of virtual machines that have one, else a terminal. */
    display: z.enum(consoleDisplays).optional(),
  })
  .refine((body) => (body.vmid === undefined) !== (body.node === undefined), {
    error: 'name either a guest (vmid) or a node',
  });
export type ConsoleRequest = z.input<typeof consoleRequestSchema>;

export const openedConsoleSchema = z.object({
  /** Names it in the path of its websocket, which has to be opened within `join_within_s`. */
  console_id: z.string().min(1),
  join_within_s: lenientNumber,
  display: openEnum(consoleDisplays),
  /** Where the guest runs, or the node itself. */
  node: lenientText,
  /** Of a screen: password of its RFB login, good for this console alone. */
  password: lenientText,
  /** Whether a virtual machine with a screen has a terminal, too. */
  has_terminal: lenientFlag,
});
export type OpenedConsole = z.output<typeof openedConsoleSchema>;

/** Subprotocol of a console's websocket. */
export const consoleProtocol = 'binary';

/**
 * Starts the subprotocol by which a web page shows its key: pages can set no other header of a websocket. The key follows in
 * base64url. The server never chooses it.
 */
export const keyProtocolPrefix = 'proxbox.key.';

/** Why a console's websocket closes, as its close code. */
export const consoleCloseCodes = {
  /** The guest or node ended it. */
  ended: 1000,
  /** The server stops. */
  goingAway: 1001,
  /** The key was revoked. */
  keyRevoked: 4001,
  /** Writing to the cluster was switched off. */
  writesOff: 4002,
} as const;

/** Routes of consoles. */
export const consoleRoutes = {
  openConsole: route({
    method: 'POST',
    path: '/consoles',
    keyless: false,
    permission: 'open_console',
    summary: 'Opens the terminal or screen of a guest, or the shell of a node',
    params: noParams,
    query: noQuery,
    body: consoleRequestSchema,
    reply: openedConsoleSchema,
  }),
  console: route({
    method: 'GET',
    path: '/consoles/{console_id}',
    keyless: false,
    permission: 'open_console',
    summary:
      'Websocket of a console, for the key that opened it. A screen speaks RFB. A terminal takes 0:LENGTH:DATA for what is typed, 1:COLUMNS:ROWS: for its size and 2 to stay open, and answers with what it writes',
    params: z.strictObject({ console_id: z.uuid() }),
    query: noQuery,
    statuses: [101],
    reply: z.unknown(),
  }),
} as const;
