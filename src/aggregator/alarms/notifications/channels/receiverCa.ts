import { readFileSync } from 'node:fs';
import { parseCaCertificates } from '../../../../http/caCertificates.ts';
import { deliveryMessages } from '../deliveryMessages.ts';
import { DeliveryError } from './channel.ts';

/**
 * Reads the certificates of a receiver's CA file as PEM.
 *
 * @throws DeliveryError
 */
export function readReceiverCa(file: string): string {
  try {
    return parseCaCertificates(readFileSync(file));
  } catch {
    throw new DeliveryError('rejected', deliveryMessages.caFileUnusable({ file }));
  }
}
