#!/usr/bin/env node
// The `hearsay` command.
import { launch } from '../../runtime/bin/launch.cjs';

await launch('hearsay', 'hearsay');
