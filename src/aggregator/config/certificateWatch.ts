import type { Clock } from '../../base/clock.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import { Poller } from '../../base/poller.ts';
import type { AlarmFeed } from '../alarms/engine/alarmFeed.ts';
import type { ServerCertificate } from '../identity/serverCertificate.ts';
import { serverCertificateAlarms } from './expiryAlarms.ts';

const intervalMs = 60_000;

/** Raises the alarm about the certificate that the aggregator serves. */
export class CertificateWatch implements Disposable {
  readonly #poller: Poller;
  #certificate: ServerCertificate | null;

  constructor(
    certificate: ServerCertificate | null,
    alarms: Pick<AlarmFeed, 'setServerAlarms'>,
    clock: Clock,
  ) {
    this.#certificate = certificate;
    this.#poller = new Poller(clock, async () => {
      alarms.setServerAlarms('certificate', serverCertificateAlarms(this.#certificate, clock.now()));
      return intervalMs;
    });
    this.replace(certificate);
  }

  /** Evaluates a reloaded certificate. Like the server, it cannot turn TLS on or off. */
  replace(certificate: ServerCertificate | null): void {
    if (certificate === null || this.#certificate === null) return;
    this.#certificate = certificate;
    void this.#poller.pollNow();
    this.#poller.start();
  }

  dispose(): void {
    this.#poller.dispose();
  }
}
