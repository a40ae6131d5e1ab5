import path from 'node:path';
import type { ResolvedEndpoint } from '../../aggregator/config/config.ts';
import { joinSentences } from '../../base/text.ts';
import type { AggregatorConfig } from '../../contract/config/aggregatorConfig.ts';
import type { EndpointConfig } from '../../contract/config/clusterConfig.ts';
import { formatPveToken, placeholderToken } from '../../contract/config/pveToken.ts';
import { reconnectMessages as messages } from '../../contract/config/reconnectMessages.ts';
import { describeProbeError, probeEndpoint } from '../check/probeEndpoint.ts';
import { CommandError, UsageError } from '../commandLine.ts';
import type { InitOptions } from './initArguments.ts';
import { initMessages } from './initMessages.ts';
import type { Prompter } from './prompter.ts';
import { confirmCertificate, requestTimeoutMs, toOrigin } from './setUpCluster.ts';

export interface TrustedHost {
  /** It has no real credential yet. */
  readonly endpoint: ResolvedEndpoint;
  /** The position of the configured endpoint that it replaces. */
  readonly index: number;
  /** False if the configuration already trusts the certificate. */
  readonly isNew: boolean;
}

/** Finds the reinstalled node of a cluster, and establishes trust in it without sending a secret. @throws CommandError */
export async function trustReinstalledHost(
  { endpoints, ca }: AggregatorConfig['clusters'][number],
  options: InitOptions,
  prompter: Prompter | null,
): Promise<TrustedHost> {
  const [givenUrl, extraUrl] = options.url?.map(toOrigin) ?? [];
  if (extraUrl !== undefined) throw new UsageError(messages.oneUrl());
  const check = async (
    { url, fingerprint, caFile }: Pick<EndpointConfig, 'url' | 'fingerprint' | 'caFile'>,
    index: number,
  ) => {
    const endpoint: ResolvedEndpoint = {
      url: toOrigin(url),
      credential: { kind: 'token', token: formatPveToken(placeholderToken) },
      verifyTls: true,
      fingerprint: fingerprint ?? null,
      caFile: caFile ?? null,
      clusterCa: ca ?? null,
    };
    const { error } = await probeEndpoint(endpoint, requestTimeoutMs);
    return { endpoint, index, error, isNew: error !== null && error.code !== 'unauthorized' };
  };
  const known = await Promise.all(endpoints.map(check));
  const unchanged = known.find(({ isNew }) => !isNew);
  const host =
    givenUrl === undefined
      ? (known.find(({ error }) => error?.certificate) ?? unchanged ?? known[0])
      : (known.find(({ endpoint }) => endpoint.url === givenUrl) ??
        (await check({ ...endpoints[0], url: givenUrl }, 0)));
  if (host === undefined) throw new UsageError(initMessages.urlRequired());
  const { endpoint, index, error, isNew } = host;
  const { url } = endpoint;
  if (isNew && error !== null && error.certificate === null)
    throw new CommandError(joinSentences(`${url}: ${describeProbeError(error)}`, messages.otherAddress()));
  // Following one empty node would report the guests of a running cluster as lost.
  if (isNew && unchanged !== undefined)
    throw new CommandError(messages.stillRunning({ address: unchanged.endpoint.url }));

  const trust = (fingerprint: string | null, caFile: string | null = null): TrustedHost => ({
    endpoint: { ...endpoint, fingerprint, caFile, clusterCa: null },
    index,
    isNew,
  });
  if (options.fingerprint !== undefined) return trust(options.fingerprint);
  if (options.caFile !== undefined) return trust(null, path.resolve(options.caFile));
  if (error?.certificate == null) return host;
  const fingerprint = error.certificate.fingerprint256;
  if (prompter === null) throw new CommandError(initMessages.fingerprintRequired({ url, fingerprint }));
  if (!(await confirmCertificate(error.certificate, prompter))) throw new CommandError(messages.notTrusted());
  return trust(fingerprint);
}
