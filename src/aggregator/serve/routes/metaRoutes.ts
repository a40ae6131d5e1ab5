import { productVersion } from '../../../base/productVersion.ts';
import { routes } from '../../../contract/fleet/routes.ts';
import type { StoreState } from '../../../contract/http/metaRoutes.ts';
import type { StoreHealth } from '../../store/storeHealth.ts';
import type { RouteRegistrar } from '../routeRegistrar.ts';
import { describeSingleSignOn, type SignInRoutesOptions } from './signInRoutes.ts';

/** Registers the routes for the server's identity, health, readiness and version. */
export function registerMetaRoutes(
  registrar: RouteRegistrar,
  storeHealth: StoreHealth | null,
  signIn: SignInRoutesOptions,
): void {
  registrar.route(routes.root, (_input, request, reply) => {
    reply.header('vary', 'accept');
    // Relative, so that a proxy can add a path prefix.
    if (/^text\/html\b/i.test(request.headers.accept ?? '')) return reply.redirect('ui/');
    return {
      // The NetBox plugin recognizes its backend by the first two words.
      message: 'Proxbox Backend: quorum and high-availability state of Proxmox VE clusters.',
      signIn: describeSingleSignOn(signIn),
    };
  });
  const checkStore = async (): Promise<{ readonly store: StoreState; readonly isReady: boolean }> => {
    const store = (await storeHealth?.check()) ?? 'none';
    return { store, isReady: store === 'ok' || store === 'none' };
  };
  registrar.route(routes.ready, async (_input, _request, reply) => {
    const { store, isReady } = await checkStore();
    if (!isReady) reply.code(503);
    return { ready: isReady, store };
  });
  registrar.route(routes.health, async () => {
    const { store, isReady } = await checkStore();
    // The status is still 200, as in proxbox-api, because clusters can be read without the store.
    return { status: isReady ? 'ready' : 'degraded', init_ok: isReady, store };
  });
  registrar.route(routes.version, () => ({ version: productVersion }));
}
