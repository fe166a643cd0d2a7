package io.belay.bench.demo;

/**
 * The fault that a demo injects in the middle of its run.
 */
enum Fault
{
    /** No fault. */
    NONE,
    /** The owner is killed, and the standby takes over automatically. */
    KILL_OWNER,
    /** The standby is killed, and the owner continues at W=1. */
    KILL_STANDBY
}
