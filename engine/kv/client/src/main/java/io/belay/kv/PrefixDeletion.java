package io.belay.kv;

import java.util.Arrays;

/** Deletes the keys with a prefix: with one command if they fit, and otherwise in pieces, at the keys that the store names. */
final class PrefixDeletion
{
    private final Connection connection;

    PrefixDeletion(final Connection connection)
    {
        this.connection = connection;
    }

    /** Returns the number of deleted keys. */
    long run(final byte[] prefix, final byte[] exclusion)
    {
        final Answer response = connection.call(new Batch().deletePrefix(prefix, exclusion), 0);

        return Result.TOO_LARGE != response.result() ? connection.requireDone(response).count() :
            Range.prefixWithout(prefix, exclusion).stream().mapToLong(this::deleteInPieces).sum();
    }

    private long deleteInPieces(final Range range)
    {
        long count = 0;
        byte[] from = range.from;
        byte[] to = range.to;
        while (true)
        {
            final Answer piece = connection.call(new Batch().deleteRange(from, to), 0);
            if (Result.TOO_LARGE == piece.result())
            {
                to = piece.key();
                continue;
            }

            count += connection.requireDone(piece).count();
            if (Arrays.equals(to, range.to))
            {
                return count;
            }

            from = to;
            to = range.to;
        }
    }
}
