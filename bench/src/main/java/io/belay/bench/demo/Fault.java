package io.belay.bench.demo;

/**
 * What goes wrong on purpose in the middle of a demo.
 */
enum Fault
{
    /** Nothing. */
    NONE,
    /** The node that owns the markets is killed, and the other one goes on by itself. */
    KILL_OWNER,
    /** The node that stands by is killed, and the owner goes on alone. */
    KILL_STANDBY
}
