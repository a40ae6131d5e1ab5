import assert from 'node:assert/strict';
import type { GuestOperationDeclaration } from '../../src/contract/operate/guest/guestOperationDeclaration.ts';
import { guestOperationNames, guestOperations } from '../../src/contract/operate/guest/guestOperations.ts';
import { ruleFor } from '../../src/simulator/parameters.ts';
import { matchWrite } from '../../src/simulator/writes/writeRoutes.ts';

const kinds = ['qemu', 'lxc'] as const;

describe('the calls of guest operations', () => {
  for (const verb of guestOperationNames)
    it(`are supported by the simulator: ${verb}`, () => {
      const declared: GuestOperationDeclaration = guestOperations[verb];
      const { path, method = 'POST', isDelete, parameters = [] } = declared.call;
      const routes = kinds
        .filter((kind) => kind === 'qemu' || declared.containerUnsupportedReason === undefined)
        .map((kind) => {
          const filled = (typeof path === 'string' ? path : path[kind])
            .replace('{guest}', `/nodes/pve1/${kind}/105`)
            .replace('{node}', '/nodes/pve1')
            .replace(/\{\w+\}/g, 'some');
          const found = matchWrite(isDelete === true ? 'DELETE' : method, filled);
          assert.ok(found, filled);
          return found.route;
        });
      // Some parameters apply to only one guest type.
      for (const name of parameters)
        assert.ok(
          routes.some(({ rules }) => ruleFor(rules, name) !== undefined),
          name,
        );
    });
});
