import { runOperatorCommandLine } from './operator/operatorCommands.ts';
import { runProgram } from './runProgram.ts';

/** Entry point of `proxbox`, the operator's client. It must not import the server. */

void runProgram(runOperatorCommandLine);
