package io.belay.fanout;

import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;

/** The markets that have been added to one reader or deleted. All layers of that reader share it. Not thread-safe. */
final class MarketChanges
{
    /** Where a reader starts a market that is newer than itself. */
    static final ReadPosition START = ReadPosition.before(1);

    private static final int DELETED_MAX = 1 << 14;
    private static final int NAMED_MAX = 20;

    /** Whether a remote reader has seen a market come or go since its start. */
    boolean hasChanged;

    /** The latest deletions. A node that has not learnt of one yet must not make the reader start that market again. */
    private final Set<String> deleted = new LinkedHashSet<>();
    private Consumer<Change> listener = (change) -> { };

    /** @param start the position at which the market was added, or null if it was deleted. */
    record Change(String market, ReadPosition start)
    {
    }

    static ReaderException nothingLeft(final Collection<String> markets)
    {
        return new ReaderException(ReaderException.Code.UNKNOWN_MARKET, "every market of this reader has been deleted: " +
            String.join(", ", markets.stream().limit(NAMED_MAX).toList()) + ". See 'belay market list' for the others");
    }

    /** Sets the listener, which learns of a new market before its first frame is delivered. */
    void listener(final Consumer<Change> next)
    {
        listener = next;
    }

    void onAdded(final String market, final ReadPosition start)
    {
        listener.accept(new Change(market, start));
    }

    void onDeleted(final String market)
    {
        if (deleted.add(market))
        {
            listener.accept(new Change(market, null));
        }

        if (deleted.size() > DELETED_MAX)
        {
            deleted.remove(deleted.iterator().next());
        }
    }

    boolean isDeleted(final String market)
    {
        return deleted.contains(market);
    }
}
