package io.belay.bench.audit;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * The violations that an audit has found: a count per kind, and descriptions of the first few of each kind.
 */
public final class Violations
{
    private static final int SHOWN_MAX = 3;

    private final Map<Kind, Integer> counts = new TreeMap<>();
    private final List<String> lines = new ArrayList<>();

    /** The kinds of violation. */
    public enum Kind
    {
        /** An acknowledged append is missing. */
        LOST,
        /** An append is stored twice, or one txid was acknowledged for two appends. */
        DOUBLED,
        /** A frame's payload, client, epoch or timestamp differs from what was acknowledged, or from the other journal. */
        ALTERED,
        /** The order of frames contradicts the outcomes that clients received. */
        REORDERED,
        /** A txid is missing between two frames. */
        GAP,
        /** Timestamps do not increase. */
        TIME,
        /** A valid append was refused permanently, as if another process had sent it. */
        DISOWNED,
        /** A stored frame was refused or never sent. */
        INVENTED,
        /** An append was acknowledged while no second replica could have stored it, or after a failed fsync. */
        UNDUE,
        /** An operator command was refused when it should have been accepted, or the reverse. */
        COMMAND,
        /** {@code belay verify} or {@code belay diff} reported a problem. */
        TOOL,
        /** A process exited unexpectedly, failed to exit, or failed to restart. */
        PROCESS
    }

    public void add(final Kind kind, final String text)
    {
        if (counts.merge(kind, 1, Integer::sum) <= SHOWN_MAX)
        {
            lines.add(kind.name().toLowerCase(Locale.ROOT) + ": " + text);
        }
    }

    public void addAll(final Violations others)
    {
        others.counts.forEach((kind, count) -> counts.merge(kind, count, Integer::sum));
        lines.addAll(others.lines);
    }

    public int count(final Kind kind)
    {
        return counts.getOrDefault(kind, 0);
    }

    public int count()
    {
        return counts.values().stream().mapToInt(Integer::intValue).sum();
    }

    public boolean isEmpty()
    {
        return counts.isEmpty();
    }

    /** Returns the descriptions of the first few violations of each kind, followed by the total for each kind that has more. */
    public List<String> lines()
    {
        final List<String> all = new ArrayList<>(lines);
        counts.forEach((kind, count) ->
        {
            if (count > SHOWN_MAX)
            {
                all.add(kind.name().toLowerCase(Locale.ROOT) + ": " + count + " in total");
            }
        });

        return all;
    }

    @Override
    public String toString()
    {
        return String.join(System.lineSeparator(), lines());
    }
}
