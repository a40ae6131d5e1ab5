// Releases up to 0.3.0 started the server from this file, and scripts that run it from a checkout still can.
import '../cli/aggregator.ts';
