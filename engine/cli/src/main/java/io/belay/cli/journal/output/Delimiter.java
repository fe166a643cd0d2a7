package io.belay.cli.journal.output;

/**
 * What tells one frame from the next on standard output.
 */
public enum Delimiter
{
    /** A line feed behind each. */
    NEWLINE,
    /** The length before each: 4 bytes, little-endian. */
    LENGTH,
    /** Nothing. */
    NONE
}
