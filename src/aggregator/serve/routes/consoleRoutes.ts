import { consoleRoutes } from '../../../contract/operate/consoles.ts';
import { ChangeRejectedError } from '../../changes/facts/changeRejectedError.ts';
import type { ConsoleService } from '../../changes/workflows/consoleProxy/consoleService.ts';
import { apiErrorMessages } from '../apiErrorMessages.ts';
import type { ConsoleSockets } from '../consoleSockets.ts';
import { ReplyError } from '../replyError.ts';
import type { RouteRegistrar } from '../routeRegistrar.ts';
import { toReplyError } from './changeRequests.ts';
import { identityOf } from './identityRoutes.ts';

/** Registers the console routes. One request opens a console, and a second one connects to it as a WebSocket. */
export function registerConsoleRoutes(
  registrar: RouteRegistrar,
  consoles: ConsoleService,
  sockets: ConsoleSockets,
): void {
  registrar.route(consoleRoutes.openConsole, async ({ body }, request) => {
    const { actor, id: keyId, clusters } = identityOf(request);
    try {
      return await consoles.open(body, { actor, keyId }, { clusters });
    } catch (error) {
      throw error instanceof ChangeRejectedError ? toReplyError(error) : error;
    }
  });

  registrar.route(consoleRoutes.console, ({ params }, request, reply) => {
    if (!consoles.isJoinableBy(params.console_id, identityOf(request).id))
      throw ReplyError.rejection(404, 'console_unknown', apiErrorMessages.consoleNotFound());
    const isOpened = sockets.accept(request.raw, (socket) => consoles.join(params.console_id, socket));
    if (!isOpened)
      throw ReplyError.detail(426, apiErrorMessages.websocketRequired(), {
        upgrade: 'websocket',
        connection: 'upgrade',
      });
    reply.hijack();
  });
}
