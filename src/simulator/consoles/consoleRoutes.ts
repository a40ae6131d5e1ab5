import { allowedValues, flag, integer, type Rules, text } from '../parameters.ts';
import { PveError } from '../pveError.ts';
import { guestFromPath, nodeFromPath } from '../routes/route.ts';
import { forBothGuestTypes, type WriteContext, type WriteRoute } from '../writes/writeContext.ts';
import type { ConsoleKind } from './consoleTickets.ts';

const vncRules: Rules = {
  websocket: flag,
  'generate-password': flag,
  height: integer(16, 2160),
  width: integer(16, 4096),
};
const shellRules: Rules = {
  cmd: allowedValues('ceph_install', 'login', 'upgrade'),
  'cmd-opts': text(),
};

/**
 * Routes that open a console. The node that receives the call handles it, even for another node: its process waits
 * for the WebSocket and connects to the other node itself.
 */
export const consoleRoutes: readonly WriteRoute[] = [
  ...forBothGuestTypes((type) => {
    const common = { method: 'POST', isHandledLocally: true } as const;
    const privileges = [{ path: '/vms/{vmid}', privileges: ['VM.Console'] }];
    const template = `/nodes/{node}/${type}/{vmid}`;
    return [
      {
        ...common,
        template: `${template}/termproxy`,
        privileges,
        rules: type === 'qemu' ? { serial: allowedValues('serial0', 'serial1', 'serial2', 'serial3') } : {},
        handle: (context) => openGuestConsole(context, 'terminal'),
      },
      {
        ...common,
        template: `${template}/vncproxy`,
        privileges,
        rules: vncRules,
        handle: (context) => openGuestConsole(context, 'screen'),
      },
    ];
  }),
  {
    method: 'POST',
    isHandledLocally: true,
    template: '/nodes/{node}/termproxy',
    privileges: [{ path: '/nodes/{node}', privileges: ['Sys.Console'] }],
    rules: shellRules,
    handle(context) {
      if (!context.view.cluster.release.tokenTerminals.includes('node')) rejectToken(context.user);
      return openConsole(context, 'terminal', `/nodes/${nodeFromPath(context).name}`, 'vncshell', '');
    },
  },
  ...['vncshell', 'spiceshell'].map(
    (shell): WriteRoute => ({
      method: 'POST',
      isHandledLocally: true,
      template: `/nodes/{node}/${shell}`,
      privileges: [{ path: '/nodes/{node}', privileges: ['Sys.Console'] }],
      rules: { ...shellRules, ...vncRules },
      handle({ user }) {
        rejectToken(user);
        throw new PveError(501, `The simulator has no ${shell}\n`);
      },
    }),
  ),
];

function rejectToken(user: string): void {
  if (user.includes('!')) throw new PveError(500, `value '${user}' does not look like a valid user name\n`);
}

function openGuestConsole(context: WriteContext, kind: ConsoleKind): unknown {
  const guest = guestFromPath(context);
  return openConsole(context, kind, `/vms/${guest.vmid}`, 'vncproxy', String(guest.vmid));
}

function openConsole(
  context: WriteContext,
  kind: ConsoleKind,
  path: string,
  taskType: string,
  id: string,
): unknown {
  const { view, live, user } = context;
  const host = view.node.name;
  const task = view.cluster.tasks.start(host, taskType, id, view.nowMs, user);
  const { port, ticket, password } = live.consoles.issue({ kind, user, host, path, task }, view.nowMs);
  return {
    user,
    ticket,
    port: String(port),
    upid: task.upid,
    ...(kind === 'screen' ? { password, cert: view.cluster.caCertificatePem } : {}),
  };
}
