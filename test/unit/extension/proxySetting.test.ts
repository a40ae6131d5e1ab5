import assert from 'node:assert/strict';
import { proxySetting } from '../../../src/extension/settings/proxySetting.ts';

describe('proxySetting', () => {
  const environment = { https_proxy: 'http://squid:3128', NO_PROXY: 'corp.test' };
  const settingOf = (http: Record<string, unknown>) => proxySetting((name) => http[name], environment);

  it('uses the environment if the settings are empty', () => {
    assert.deepEqual(settingOf({ proxy: '', noProxy: [] }), {
      HTTPS_PROXY: 'http://squid:3128',
      NO_PROXY: 'corp.test',
    });
  });

  it('prefers the settings to the environment', () => {
    assert.deepEqual(settingOf({ proxy: 'http://own:8080', noProxy: ['a.test', 7, 'b.test'] }), {
      HTTPS_PROXY: 'http://own:8080',
      NO_PROXY: 'a.test,b.test',
    });
  });

  it('returns no proxy if proxy support is off', () => {
    assert.equal(settingOf({ proxy: 'http://own:8080', proxySupport: 'off' }).HTTPS_PROXY, '');
  });
});
