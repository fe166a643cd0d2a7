package io.belay.kv;

import io.belay.support.api.PublicApi;

/**
 * One change of one key, as returned by a {@link Watch} or by {@link View#history}. The arrays belong to the caller: the store
 * does not retain them, and the accessors do not copy them.
 */
@PublicApi
public final class Change
{
    private final Kind kind;
    private final Item item;

    /** What has happened to a key. */
    public enum Kind
    {
        /** The key has got a value, a new value or a new TTL. */
        PUT,
        /** A client has deleted the key. */
        DELETE,
        /** The key's TTL has ended. */
        EXPIRE
    }

    /** Takes a version as a page has it: a tombstone expires at its own timestamp, and has a value only if a TTL has ended. */
    Change(final Item version)
    {
        kind = version.expiry() != version.timestamp() ? Kind.PUT : 0 == version.value().length ? Kind.DELETE : Kind.EXPIRE;
        item = Kind.PUT == kind ? version : new Item(version.key(), new byte[0], version.timestamp(), 0);
    }

    /**
     * Returns the kind of change.
     *
     * @return the kind; never null.
     */
    public Kind kind()
    {
        return kind;
    }

    /**
     * Returns the key and what was written. Unless the kind is {@link Kind#PUT}, the value is empty and there is no expiry.
     *
     * @return the item; never null.
     */
    public Item item()
    {
        return item;
    }

    /**
     * Returns the commit timestamp, which all changes of one command share.
     *
     * @return the {@linkplain Timestamps timestamp}.
     */
    public long timestamp()
    {
        return item.timestamp();
    }

    @Override
    public String toString()
    {
        return kind + " " + (Kind.PUT == kind ? item : item.keyText());
    }
}
