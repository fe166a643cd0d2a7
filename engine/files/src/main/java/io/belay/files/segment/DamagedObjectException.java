package io.belay.files.segment;

import java.io.IOException;

import io.belay.files.store.SegmentStore;

/** An object of a cold tier is not what was written, or not what its name says. Reading it again is of no use. */
public final class DamagedObjectException extends IOException
{
    private static final long serialVersionUID = 1L;

    private final transient ObjectName name;

    /**
     * @param store that holds it.
     * @param name  of the object.
     * @param why   as the end of a sentence about it.
     */
    public DamagedObjectException(final SegmentStore store, final ObjectName name, final String why)
    {
        super(name + " in " + store + " " + why + ". Put a good copy in its place, or move it away and see what is left");
        this.name = name;
    }

    public ObjectName name()
    {
        return name;
    }
}
