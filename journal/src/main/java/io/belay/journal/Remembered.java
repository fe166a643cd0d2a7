package io.belay.journal;

import io.belay.support.api.PublicApi;

/**
 * The result of looking up an append, by client id and client sequence, in a market's deduplication table. Only a {@link #NEW}
 * append may be written to the log.
 *
 * @see ClientWindows#find(long, long)
 */
@PublicApi
public enum Remembered
{
    /** The append is not in the live history. */
    NEW,

    /** The append is in the live history, so this is a duplicate. */
    KNOWN,

    /** The append is older than the client's deduplication window, and may be in the live history. */
    TOO_OLD,

    /** The table has no record of the client, or an incomplete one, so the append may be in the live history. */
    FORGOTTEN
}
