import { setFlagsFromString } from 'node:v8';
import { runOperatorCommandLine } from './operator/operatorCommands.ts';
import { runProgram } from './runProgram.ts';

/** Entry point of `proxbox`, the operator's client. It must not import the server. */

// Optimizing undici's HTTP parser, which is WebAssembly, takes longer than a command runs.
setFlagsFromString('--no-wasm-tier-up --no-wasm-dynamic-tiering');
void runProgram(runOperatorCommandLine);
