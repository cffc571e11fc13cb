/** A minimal program for comparison: reads its arguments, logs a line to a file, and waits. */
import { Command } from 'commander';
import winston from 'winston';

const [logFile = ''] = new Command().argument('<file>').parse().args;
const transports = [new winston.transports.File({ filename: logFile })];
winston.createLogger({ transports }).info('started');
// Keeps the process alive.
setInterval(() => {}, 3_600_000);
