package io.belay.journal;

import io.belay.support.api.PublicApi;

/**
 * The ways in which a record in a cycle file can be invalid.
 */
@PublicApi
public enum CycleDefect
{
    /** The record is valid. */
    NONE("nothing"),
    /** The length word marks the document as incomplete: a write was started but not finished. */
    INCOMPLETE("an incomplete entry"),
    /** The record's length extends past the end of the file, or does not match the length in its envelope. */
    LENGTH("an invalid record length"),
    /** The file was truncated after it was opened. */
    CUT_SHORT("an unexpected end of file (truncated while being read)"),
    /** The document does not start with Belay's magic number, or is a malformed batch. */
    MAGIC("bytes that are not a valid entry"),
    /** The checksum does not match. */
    CRC("a wrong checksum"),
    /** The record does not have the expected sequence. */
    SEQUENCE("a wrong sequence"),
    /** The first record is not a valid cycle header, or is the header of another file. */
    CYCLE_HEADER("a wrong cycle header"),
    /** The cycle header has a format version that only a newer version of Belay can read. */
    NEWER_FORMAT("a newer format");

    private final String words;

    CycleDefect(final String words)
    {
        this.words = words;
    }

    /**
     * Returns a noun phrase that describes the defect, for use in messages.
     */
    public String words()
    {
        return words;
    }
}
