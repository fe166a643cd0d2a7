package io.belay.wire;

import java.util.Collections;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

import io.belay.support.api.PublicApi;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Maps between the names and ids of the markets that a process knows. Names and ids are both unique. Not thread-safe. No method
 * blocks.
 * <pre>{@code
 * MarketNames names = new MarketNames();
 * long marketId = names.add("ACME");
 * String name = names.show(marketId); // "ACME"
 * }</pre>
 */
@PublicApi
public final class MarketNames
{
    private final ToLongFunction<String> idOf;
    private final SortedMap<String, Long> idByName = new TreeMap<>();
    private final Long2ObjectHashMap<String> nameById = new Long2ObjectHashMap<>();

    /** Creates an empty map. */
    public MarketNames()
    {
        this(MarketId::of);
    }

    /** Creates a map with another id function, for tests: finding names whose real ids collide is impractical. */
    MarketNames(final ToLongFunction<String> idOf)
    {
        this.idOf = idOf;
    }

    /**
     * Adds a market. If this method throws, the map is unchanged.
     *
     * @param name the market's name, which must be valid for {@link MarketId#of}.
     * @return the market's id.
     * @throws IllegalArgumentException if the name is invalid, was already added, or has the same id as another name.
     */
    public long add(final String name)
    {
        final long marketId = idOf.applyAsLong(name);
        final String known = nameById.get(marketId);
        if (name.equals(known))
        {
            throw new IllegalArgumentException("market '" + name + "' is named twice");
        }

        if (null != known)
        {
            throw new IllegalArgumentException("markets '" + known + "' and '" + name + "' have the same id " +
                MarketId.toHex(marketId) + " and cannot be told apart: rename one of them");
        }

        nameById.put(marketId, name);
        idByName.put(name, marketId);

        return marketId;
    }

    /**
     * Looks up a market's name.
     *
     * @param marketId the market's id.
     * @return the name, or null if the market is unknown.
     */
    public String name(final long marketId)
    {
        return nameById.get(marketId);
    }

    /**
     * Formats a market for use in a message.
     *
     * @param marketId the market's id.
     * @return the name, or the id in hexadecimal if the market is unknown.
     */
    public String show(final long marketId)
    {
        final String name = nameById.get(marketId);

        return null == name ? MarketId.toHex(marketId) : name;
    }

    /**
     * Looks up a market's id.
     *
     * @param name the market's name.
     * @return the id, or {@link MarketId#NONE} if the market is unknown.
     */
    public long id(final String name)
    {
        return idByName.getOrDefault(name, MarketId.NONE);
    }

    /**
     * Returns all market names.
     *
     * @return an unmodifiable live view, sorted by name regardless of the order of insertion.
     */
    public Set<String> names()
    {
        return Collections.unmodifiableSet(idByName.keySet());
    }
}
