#!/usr/bin/env node
// The `lab` command.
import { launch } from '../../runtime/bin/launch.cjs';

await launch('lab', 'lab');
