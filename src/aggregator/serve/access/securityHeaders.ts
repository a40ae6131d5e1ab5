import helmet from '@fastify/helmet';
import type { FastifyInstance } from 'fastify';

/** Adds the security headers to every response. Call it before adding hooks that can reject a request. */
export function useSecurityHeaders(app: FastifyInstance, servesTls: boolean): void {
  const none = ["'none'"];
  const self = ["'self'"];
  void app.register(helmet, {
    contentSecurityPolicy: {
      useDefaults: false,
      directives: {
        defaultSrc: none,
        scriptSrc: self,
        styleSrc: self,
        fontSrc: self,
        imgSrc: [...self, 'data:'],
        connectSrc: self,
        manifestSrc: self,
        baseUri: none,
        formAction: none,
        frameAncestors: none,
      },
    },
    xFrameOptions: { action: 'deny' },
    // With `no-referrer`, browsers may send `Origin: null` on the console's own requests.
    referrerPolicy: { policy: 'same-origin' },
    // Behind a proxy, this is the proxy's decision, because it affects every service under that host name.
    strictTransportSecurity: servesTls && { includeSubDomains: false },
  });
}
