package io.belay.files.pull;

import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The set of published files, derived deterministically from the announcements in their order. No two names differ only by case,
 * and no name is a parent directory of another, so the files can be stored on any file system.
 */
public final class Manifest
{
    private final NavigableMap<String, Announcement> files = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

    /**
     * Returns the reason why an announcement is rejected, worded to follow the file name in a sentence, or null if it is valid.
     */
    public String rejectionReason(final Announcement next)
    {
        final String name = next.name();
        final String reason = Announcement.validateName(name);
        if (null != reason)
        {
            return reason;
        }

        if (next.isRemoved())
        {
            return null == get(name) ? "is not a published file" : null;
        }

        final String other = files.containsKey(name) ? files.get(name).name() : conflictingName(name);

        return null == other || other.equals(name) ? null : "conflicts with the published file '" + other + "': remove that " +
            "file, or use another name";
    }

    private String conflictingName(final String name)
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

    /** Applies the next announcement unless it is rejected. Returns whether it was applied. */
    public boolean apply(final Announcement next)
    {
        final boolean isAccepted = null == rejectionReason(next);
        if (isAccepted && next.isRemoved())
        {
            files.remove(next.name());
        }
        else if (isAccepted)
        {
            files.put(next.name(), next);
        }

        return isAccepted;
    }

    /** Returns the file with exactly this name, or null if there is none. */
    public Announcement get(final String name)
    {
        final Announcement file = files.get(name);

        return null != file && file.name().equals(name) ? file : null;
    }

    /** Returns the first file whose name sorts after the given one, or null if there is none. */
    Announcement after(final String name)
    {
        final Map.Entry<String, Announcement> next = files.higherEntry(name);

        return null == next ? null : next.getValue();
    }

    /** Returns all files, sorted by name without regard to case. */
    public Collection<Announcement> all()
    {
        return Collections.unmodifiableCollection(files.values());
    }
}
