import { productVersion } from '../../base/productVersion.ts';
import { routes } from '../../contract/routes.ts';
import type { StoreHealth } from '../store/storeHealth.ts';
import { openApiDocument } from './openApi.ts';
import type { RouteRegistrar } from './routeRegistrar.ts';

/** Registers the routes for the server's identity, health, version and OpenAPI document. */
export function registerMetaRoutes(registrar: RouteRegistrar, storeHealth: StoreHealth | null): void {
  registrar.route(routes.root, () => ({
    // The NetBox plugin recognizes its backend by the first two words.
    message: 'Proxbox Backend: quorum and high-availability state of Proxmox VE clusters.',
  }));
  registrar.route(routes.health, async () => {
    const store = (await storeHealth?.check()) ?? 'none';
    const isReady = store === 'ok' || store === 'none';
    // The status is still 200, as in proxbox-api, because clusters can be read without the store.
    return { status: isReady ? 'ready' : 'degraded', init_ok: isReady, store };
  });
  registrar.route(routes.version, () => ({ version: productVersion }));
  let document: unknown;
  registrar.route(routes.openapi, () => {
    document ??= openApiDocument(registrar.registered);
    return document;
  });
}
