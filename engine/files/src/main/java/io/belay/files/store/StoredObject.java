package io.belay.files.store;

import io.belay.support.api.PublicApi;

/**
 * Describes one object in a listing of a {@link SegmentStore}. Immutable and thread-safe.
 *
 * @param name       the full name of the object, including the prefix that was listed.
 * @param length     the length of the object in bytes.
 * @param modifiedMs Unix time in milliseconds at which the object was written, by the object store's clock; 0 if unknown.
 */
@PublicApi
public record StoredObject(String name, long length, long modifiedMs)
{
    /**
     * Describes an object whose modification time is unknown.
     *
     * @param name   the full name of the object.
     * @param length the length of the object in bytes.
     */
    public StoredObject(final String name, final long length)
    {
        this(name, length, 0);
    }
}
