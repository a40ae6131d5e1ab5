import assert from 'node:assert/strict';
import { sessionRequestHeader } from '../../../src/contract/access/signInRoutes.ts';

/** An HTTP client that keeps cookies and can fill in the test provider's form. */
export class CookieClient {
  readonly cookies = new Map<string, string>();
  readonly #url: string;

  /** @param url the aggregator's address. */
  constructor(url: string) {
    this.#url = url;
  }

  /** The headers of the console's API calls. */
  get headers() {
    return {
      cookie: [...this.cookies].map((pair) => pair.join('=')).join('; '),
      [sessionRequestHeader]: '1',
    };
  }

  /** Sends a request without following redirects. */
  async request(method: string, url: string, body?: object) {
    const reply = await fetch(new URL(url, this.#url), {
      method,
      headers: this.headers,
      redirect: 'manual',
      body: body instanceof URLSearchParams ? body : (JSON.stringify(body) ?? null),
    });
    for (const cookie of reply.headers.getSetCookie()) {
      const [name = '', value] = cookie.split(/[=;]/);
      if (value) this.cookies.set(name, value);
      else this.cookies.delete(name);
    }
    const text = await reply.text();
    const target = reply.headers.get('location');
    const location = target === null ? null : new URL(target, reply.url);
    return { status: reply.status, headers: reply.headers, location, text, json: () => JSON.parse(text) };
  }

  /** Signs in at the provider, and returns the callback URL without opening it. */
  async authorize(login: string, start = '/auth/oidc/start'): Promise<URL> {
    let url = new URL(start, this.#url);
    while (!url.pathname.endsWith('/callback')) {
      const reply = url.pathname.startsWith('/interaction/')
        ? await this.request('POST', url.href, new URLSearchParams({ login }))
        : await this.request('GET', url.href);
      url = reply.location ?? assert.fail(`${url}: ${reply.text}`);
    }
    return url;
  }

  /** Signs in, and returns the response of the callback. */
  async signIn(login: string, start?: string) {
    return this.request('GET', (await this.authorize(login, start)).href);
  }

  /** Returns the code that an editor's sign-in ends with. */
  async editorCode(login: string, start: string): Promise<string> {
    const { text } = await this.signIn(login, start);
    return /<code>(.+?)</.exec(text)?.[1] ?? assert.fail(text);
  }
}
