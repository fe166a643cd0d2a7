package io.belay.runner;

import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.collections.LongHashSet;

/**
 * The commands and timers that an operator has excluded, because they make the state machine throw.
 *
 * @param commands the txids of the commands.
 * @param timers   the ids of the timers, by the txid at which they fire.
 */
record SkipList(LongHashSet commands, Long2ObjectHashMap<LongHashSet> timers)
{
    static final String PROPERTY = "belay.runner.skip";

    /** Parses entries of the form {@code TXID} or {@code TXID:TIMER}, separated by commas. */
    static SkipList parse(final String text)
    {
        final SkipList list = new SkipList(new LongHashSet(), new Long2ObjectHashMap<>());
        for (final String entry : text.isBlank() ? new String[0] : text.split(",", -1))
        {
            final String[] parts = entry.strip().split(":", 2);
            try
            {
                final long txid = Long.parseLong(parts[0]);
                if (1 == parts.length)
                {
                    list.commands.add(txid);
                }
                else
                {
                    list.timers.computeIfAbsent(txid, (long key) -> new LongHashSet()).add(Long.parseLong(parts[1]));
                }
            }
            catch (final NumberFormatException ex)
            {
                throw new IllegalArgumentException("'" + entry + "' in the list of commands to skip (" + PROPERTY +
                    ") is not valid: write the txid of a command, or TXID:ID for a timer, and separate entries with commas", ex);
            }
        }

        return list;
    }

    boolean hasCommand(final long txid)
    {
        return !commands.isEmpty() && commands.contains(txid);
    }

    boolean hasTimer(final long txid, final long id)
    {
        final LongHashSet ids = timers.get(txid);

        return null != ids && ids.contains(id);
    }
}
