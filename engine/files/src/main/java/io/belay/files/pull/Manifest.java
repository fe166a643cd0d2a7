package io.belay.files.pull;

import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The files that all machines are to hold: a function of the announcements in their order. No two names differ by case alone, and
 * none is the folder of another one, so that they fit on any disk.
 */
public final class Manifest
{
    private final NavigableMap<String, Announcement> files = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

    /** Why an announcement changes nothing, as the end of a sentence about its name; null when it does. */
    public String refusalOf(final Announcement next)
    {
        final String name = next.name();
        final String refusal = Announcement.refusalOf(name);
        if (null != refusal)
        {
            return refusal;
        }

        if (next.isRemoved())
        {
            return null == get(name) ? "is not announced" : null;
        }

        final String other = files.containsKey(name) ? files.get(name).name() : inTheWayOf(name);

        return null == other || other.equals(name) ? null : "cannot stand beside '" + other + "': remove that, or rename this";
    }

    private String inTheWayOf(final String name)
    {
        for (int slash = name.indexOf('/'); slash > 0; slash = name.indexOf('/', slash + 1))
        {
            if (files.containsKey(name.substring(0, slash)))
            {
                return files.get(name.substring(0, slash)).name();
            }
        }

        final String below = files.ceilingKey(name + '/');

        return null != below && below.regionMatches(true, 0, name + '/', 0, name.length() + 1) ? below : null;
    }

    /** Takes the next one, unless it is refused; answers whether it has. */
    public boolean apply(final Announcement next)
    {
        final boolean isTaken = null == refusalOf(next);
        if (isTaken && next.isRemoved())
        {
            files.remove(next.name());
        }
        else if (isTaken)
        {
            files.put(next.name(), next);
        }

        return isTaken;
    }

    /** Null when there is none of exactly that name. */
    public Announcement get(final String name)
    {
        final Announcement file = files.get(name);

        return null != file && file.name().equals(name) ? file : null;
    }

    /** The one whose name sorts behind a text; null at the end. */
    Announcement after(final String name)
    {
        final Map.Entry<String, Announcement> next = files.higherEntry(name);

        return null == next ? null : next.getValue();
    }

    /** By name. */
    public Collection<Announcement> all()
    {
        return Collections.unmodifiableCollection(files.values());
    }
}
