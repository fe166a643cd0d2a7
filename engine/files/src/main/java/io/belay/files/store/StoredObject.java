package io.belay.files.store;

/**
 * One line of a listing.
 *
 * @param name   of the object.
 * @param length in bytes.
 */
public record StoredObject(String name, long length)
{
}
