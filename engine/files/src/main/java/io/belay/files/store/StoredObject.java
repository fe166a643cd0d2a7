package io.belay.files.store;

/**
 * One line of a listing.
 *
 * @param name       of the object.
 * @param length     in bytes.
 * @param modifiedMs when the object was written, in milliseconds since 1970 by the store's clock; 0 if unknown.
 */
public record StoredObject(String name, long length, long modifiedMs)
{
    /** An object whose time of writing is unknown. */
    public StoredObject(final String name, final long length)
    {
        this(name, length, 0);
    }
}
