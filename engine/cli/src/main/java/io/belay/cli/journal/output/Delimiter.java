package io.belay.cli.journal.output;

/**
 * How frames are separated on standard output.
 */
public enum Delimiter
{
    /** A line feed after each frame. */
    NEWLINE,
    /** A length prefix before each frame: 4 bytes, little-endian. */
    LENGTH,
    /** No separator. */
    NONE
}
