package io.belay.kv.state;

import io.belay.kv.wire.StoreFormat;

/** Thrown when a log, a data file or a snapshot has a newer store format than this version supports. Nothing was changed. */
public final class UnknownFormatException extends RuntimeException
{
    private static final long serialVersionUID = 1L;

    UnknownFormatException(final int format)
    {
        super("the store has format " + format + ", but this version of Belay supports only formats " + StoreFormat.OLDEST +
            " to " + StoreFormat.NEWEST + ": install the version that created or upgraded the store");
    }
}
