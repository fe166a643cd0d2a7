package io.belay.files.segment;

import java.io.IOException;

import io.belay.files.store.SegmentStore;

/** Thrown when an object in a cold tier is corrupt or does not match its name. Retrying the read does not help. */
public final class CorruptObjectException extends IOException
{
    private static final long serialVersionUID = 1L;

    private final transient ObjectName name;

    /**
     * Creates the exception.
     *
     * @param store the object store that contains the object.
     * @param name  the name of the object.
     * @param problem   the problem, worded to follow the object's name in a sentence.
     */
    public CorruptObjectException(final SegmentStore store, final ObjectName name, final String problem)
    {
        super(name + " in " + store + " " + problem +
            ". Replace it with an intact copy, or move it out of the cold tier and check " +
            "what can still be recovered");
        this.name = name;
    }

    public ObjectName name()
    {
        return name;
    }
}
