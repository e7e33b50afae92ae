/**
 * Lets a test move the clocks of running processes, which import this file at their start. The file that `TEST_CLOCK_FILE` names has
 * two numbers: the milliseconds to add to the wall clock, and those to add to the monotonic clock.
 */
import { readFileSync } from 'node:fs';

const [wall, monotonic] = [Date.now, performance.now.bind(performance)];
let [wallMs, monotonicMs] = [0, 0];

function read(): void {
  [wallMs = 0, monotonicMs = 0] = readFileSync(process.env.TEST_CLOCK_FILE ?? '', 'utf8')
    .split(' ')
    .map(Number);
}

read();
setInterval(read, 50).unref();
Date.now = () => wall() + wallMs;
performance.now = () => monotonic() + monotonicMs;
