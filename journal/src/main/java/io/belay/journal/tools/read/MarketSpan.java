package io.belay.journal.tools.read;

/**
 * The range of a market's positions that a journal contains.
 */
public final class MarketSpan
{
    private long first;
    private long last;

    public void onEntry(final long position)
    {
        first = 0 == first || Long.compareUnsigned(position, first) < 0 ? position : first;
        last = Long.compareUnsigned(position, last) > 0 ? position : last;
    }

    public long first()
    {
        return first;
    }

    public long last()
    {
        return last;
    }

    @Override
    public String toString()
    {
        return Long.toUnsignedString(first) + " to " + Long.toUnsignedString(last);
    }
}
