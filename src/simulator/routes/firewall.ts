import { createHash } from 'node:crypto';
import { get, guestFromPath, type Route, type RouteContext, reply } from './route.ts';

const digest = createHash('sha1').update('').digest('hex');

/** Firewall routes of the cluster, its nodes and its guests. There are no rules. */
export const firewallRoutes: readonly Route[] = [
  ...firewallRoutesFor('/cluster/firewall', ['/', 'Sys.Audit'], ['aliases', 'groups', 'ipset', 'rules']),
  ...firewallRoutesFor('/nodes/{node}/firewall', ['/nodes/{node}', 'Sys.Audit'], ['rules']),
  ...(['qemu', 'lxc'] as const).flatMap((type) =>
    firewallRoutesFor(
      `/nodes/{node}/${type}/{vmid}/firewall`,
      ['/vms/{vmid}', 'VM.Audit'],
      ['aliases', 'ipset', 'rules'],
      (context) => guestFromPath({ ...context, parameters: { ...context.parameters, type } }),
    ),
  ),
];

function firewallRoutesFor(
  path: string,
  privilege: readonly [path: string, privilege: string],
  lists: readonly string[],
  check: (context: RouteContext) => unknown = () => undefined,
): Route[] {
  const handlerFor = (data: unknown) => (context: RouteContext) => {
    check(context);
    return reply(data);
  };
  return [
    get(path, null, handlerFor([...lists, 'options'].map((name) => ({ name })))),
    get(`${path}/options`, privilege, (context) => {
      const isEnabled = path === '/cluster/firewall' ? context.view.cluster.isFirewallEnabled : undefined;
      return handlerFor({ digest, ...(isEnabled !== undefined && { enable: Number(isEnabled) }) })(context);
    }),
    ...lists.map((list) => get(`${path}/${list}`, privilege, handlerFor([]))),
  ];
}
