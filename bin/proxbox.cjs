#!/usr/bin/env node
// Entry point of the `proxbox` command.
'use strict';
require('./nodeVersion.cjs');
require('./startProgram.cjs')('proxbox');
