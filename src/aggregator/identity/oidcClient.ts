import * as oidc from 'openid-client';
import type { OidcConfig } from '../../contract/access/accessConfig.ts';
import type { SignInErrorCode } from '../../contract/access/signInErrorMessages.ts';
import { HttpFailure } from '../../http/httpFailure.ts';
import type { Account } from '../store/accounts/personRepository.ts';
import { createProviderFetch } from './providerFetch.ts';
import { SignInError } from './signInError.ts';

/** The random values that tie the provider's response to the browser that started a sign-in. */
export interface SignInChecks {
  readonly state: string;
  readonly nonce: string;
  readonly verifier: string;
}

/** What the aggregator keeps to ask the provider about an account again. */
export interface ProviderTokens {
  readonly subject: string;
  readonly userName: string;
  readonly accessToken: string;
  readonly refreshToken: string | null;
}

type Claims = Readonly<Record<string, unknown>>;

/** Most providers issue a refresh token only with `offline_access`, and some report groups only with `groups`. */
const usualScopes = ['profile', 'email', 'groups', 'offline_access'];

/** The aggregator's client at an OpenID Connect provider. Its methods throw {@link SignInError}. */
export class OidcClient {
  readonly #config: OidcConfig;
  readonly #client: oidc.Configuration;

  private constructor(config: OidcConfig, client: oidc.Configuration) {
    this.#config = config;
    this.#client = client;
  }

  /** Reads the provider's discovery document. */
  static async discover(config: OidcConfig): Promise<OidcClient> {
    const client = await oidc
      .discovery(new URL(config.issuer), config.clientId, undefined, clientAuthentication(config), {
        [oidc.customFetch]: createProviderFetch(config.caFile),
        // The fetch function requires HTTPS itself, except on loopback.
        execute: [oidc.allowInsecureRequests, oidc.enableNonRepudiationChecks],
      })
      .catch(throwSignInError);
    return new OidcClient(config, client);
  }

  /** Returns the address of the provider's sign-in page. */
  async authorizationUrl(redirectUri: string, { state, nonce, verifier }: SignInChecks): Promise<string> {
    const supported = this.#client.serverMetadata().scopes_supported ?? ['profile'];
    const scopes = this.#config.scopes ?? usualScopes.filter((scope) => supported.includes(scope));
    return oidc.buildAuthorizationUrl(this.#client, {
      redirect_uri: redirectUri,
      scope: [...new Set(['openid', ...scopes])].join(' '),
      state,
      nonce,
      code_challenge: await oidc.calculatePKCECodeChallenge(verifier),
      code_challenge_method: 'S256',
    }).href;
  }

  /** Redeems the code in a callback URL, and verifies the signature, issuer, audience and nonce of the ID token. */
  async redeem(callback: URL, checks: SignInChecks): Promise<{ account: Account; tokens: ProviderTokens }> {
    const reply = await oidc
      .authorizationCodeGrant(this.#client, callback, {
        expectedState: checks.state,
        expectedNonce: checks.nonce,
        pkceCodeVerifier: checks.verifier,
      })
      .catch(throwSignInError);
    const claims = reply.claims();
    if (!claims?.sub) throw new SignInError('invalidResponse', 'the ID token has no subject');
    const tokens = {
      subject: claims.sub,
      userName: claims.sub,
      accessToken: reply.access_token,
      refreshToken: reply.refresh_token ?? null,
    };
    const account = await this.#readAccount(tokens, claims);
    return { account, tokens: { ...tokens, userName: account.userName } };
  }

  /**
   * Asks the provider for the current state of an account.
   *
   * @param save stores new tokens before the next call can fail, because a refresh token may be valid only once.
   */
  async confirm(
    tokens: ProviderTokens,
    save: (tokens: ProviderTokens) => Promise<unknown>,
  ): Promise<Account> {
    if (tokens.refreshToken === null) return this.#readAccount(tokens, {});
    const reply = await oidc.refreshTokenGrant(this.#client, tokens.refreshToken).catch(throwSignInError);
    const claims = reply.claims();
    if (claims !== undefined && claims.sub !== tokens.subject)
      throw new SignInError('grantRejected', 'the refreshed ID token has another subject');
    const next = {
      ...tokens,
      accessToken: reply.access_token,
      refreshToken: reply.refresh_token ?? tokens.refreshToken,
    };
    await save(next);
    return this.#readAccount(next, claims ?? {});
  }

  /** Completes the claims of an ID token from the UserInfo endpoint, where some providers report the groups. */
  async #readAccount({ subject, userName, accessToken }: ProviderTokens, idClaims: Claims): Promise<Account> {
    const { issuer, groupsClaim } = this.#config;
    const needsUserInfo =
      readGroups(idClaims, groupsClaim) === null &&
      this.#client.serverMetadata().userinfo_endpoint !== undefined;
    const claims: Claims = needsUserInfo
      ? {
          ...idClaims,
          ...(await oidc.fetchUserInfo(this.#client, accessToken, subject).catch(throwSignInError)),
        }
      : idClaims;
    const name = [claims.preferred_username, claims.email, claims.name].find(
      (value) => typeof value === 'string' && value !== '',
    );
    const groups = readGroups(claims, groupsClaim);
    return {
      issuer,
      subject,
      userName: String(name ?? userName)
        .replace(/[()\p{C}]/gu, '')
        .slice(0, 150),
      groups,
    };
  }
}

/** Prefers the secret in the body, because providers disagree about its encoding in a Basic header. */
function clientAuthentication({ clientSecret }: OidcConfig): oidc.ClientAuth {
  if (clientSecret === undefined) return oidc.None();
  return (server, ...rest) => {
    const acceptsPost = server.token_endpoint_auth_methods_supported?.includes('client_secret_post');
    return (acceptsPost ? oidc.ClientSecretPost : oidc.ClientSecretBasic)(clientSecret)(server, ...rest);
  };
}

function readGroups(claims: Claims, name: string): string[] | null {
  const value =
    claims[name] ??
    name
      .split('.')
      .reduce<unknown>((parent, key) => (parent instanceof Object ? Reflect.get(parent, key) : null), claims);
  if (typeof value === 'string') return [value];
  return Array.isArray(value) ? value.filter((group) => typeof group === 'string') : null;
}

/** The codes for OAuth's errors. All others indicate a mistake in the client's settings. */
const oauthErrors = new Map<string, SignInErrorCode>([
  ['access_denied', 'denied'],
  ['invalid_grant', 'grantRejected'],
  ['server_error', 'providerUnavailable'],
  ['temporarily_unavailable', 'providerUnavailable'],
]);

/** Keeps only the messages of the library's errors, because their other properties can contain tokens. */
function throwSignInError(error: unknown): never {
  const messages: string[] = [];
  let cause = error;
  for (; cause instanceof Error; cause = cause.cause) {
    if (cause instanceof SignInError) throw cause;
    if (cause instanceof HttpFailure) throw new SignInError('providerUnavailable', cause.message);
    if (cause instanceof oidc.ResponseBodyError || cause instanceof oidc.AuthorizationResponseError)
      throw new SignInError(
        oauthErrors.get(cause.error) ?? 'clientRejected',
        `${cause.error}: ${cause.error_description ?? cause.message}`.slice(0, 300),
      );
    // A JSON syntax error quotes the response.
    if (!(cause instanceof SyntaxError)) messages.push(cause.message);
  }
  const status = cause instanceof Response ? cause.status : null;
  if (status !== null) messages.push(String(status));
  throw new SignInError(status === 401 ? 'grantRejected' : 'invalidResponse', messages.join(': '));
}
