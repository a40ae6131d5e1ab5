import { consoleRoutes } from '../../contract/consoles.ts';
import { IntentRefusal } from '../changes/intentRefusal.ts';
import type { ConsoleService } from '../consoleProxy/consoleService.ts';
import type { ConsoleSockets } from './consoleSockets.ts';
import { identityOf } from './identityRoutes.ts';
import { toReplyError } from './intentRoutes.ts';
import { ReplyError } from './replyError.ts';
import type { RouteRegistrar } from './routeRegistrar.ts';

/** Consoles of guests and nodes: one request opens it and tells why not, the next one is its websocket. */
export function registerConsoleRoutes(
  registrar: RouteRegistrar,
  consoles: ConsoleService,
  sockets: ConsoleSockets,
): void {
  registrar.route(consoleRoutes.openConsole, async ({ body }, request) => {
    const { actor, id: keyId } = identityOf(request);
    try {
      return await consoles.open(body, { actor, keyId });
    } catch (error) {
      throw error instanceof IntentRefusal ? toReplyError(error) : error;
    }
  });

  registrar.route(consoleRoutes.console, ({ params }, request, reply) => {
    if (!consoles.awaits(params.console_id, identityOf(request).id))
      throw ReplyError.refusal(
        404,
        'console_unknown',
        'No such console waits for your key. Each is joined once, soon after it was opened: open another.',
      );
    const isOpened = sockets.accept(request.raw, (socket) => consoles.join(params.console_id, socket));
    if (!isOpened)
      throw ReplyError.detail(426, 'Open this path as a websocket.', {
        upgrade: 'websocket',
        connection: 'upgrade',
      });
    reply.hijack();
  });
}
