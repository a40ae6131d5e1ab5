#!/usr/bin/env node
// Entry point of the `proxbox-aggregator` command.
'use strict';
require('./nodeVersion.cjs');
require('./startProgram.cjs')('aggregator');
