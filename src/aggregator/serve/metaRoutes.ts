import { productVersion } from '../../base/productVersion.ts';
import { routes } from '../../contract/routes.ts';
import type { StoreHealth } from '../store/storeHealth.ts';
import { openApiDocument } from './openApi.ts';
import type { RouteRegistrar } from './routeRegistrar.ts';

/** What the server is, whether it is up, and what it offers. */
export function registerMetaRoutes(registrar: RouteRegistrar, storeHealth: StoreHealth | null): void {
  registrar.route(routes.root, () => ({
    // NetBox's plugin knows its backend by these first two words.
    message: 'Proxbox Backend: quorum and high-availability state of Proxmox VE clusters.',
  }));
  registrar.route(routes.health, async () => {
    const store = (await storeHealth?.check()) ?? 'none';
    const isReady = store === 'ok' || store === 'none';
    // Still 200, as published: the clusters can be read without the store.
    return { status: isReady ? 'ready' : 'degraded', init_ok: isReady, store };
  });
  registrar.route(routes.version, () => ({ version: productVersion }));
  let document: unknown;
  registrar.route(routes.openapi, () => {
    document ??= openApiDocument(registrar.registered);
    return document;
  });
}
