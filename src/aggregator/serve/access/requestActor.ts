import type { FastifyRequest } from 'fastify';
import type { IntentActor } from '../../changes/facts/intentActor.ts';

/** Returns the caller with their permissions in one cluster. `null` is for a change that may affect any cluster. */
export type ActorOf = (request: FastifyRequest, cluster: string | null) => IntentActor;
