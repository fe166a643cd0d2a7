package io.belay.redis.streams;

import io.belay.redis.resp.Reply;
import io.belay.support.internal.NamePatterns;
import io.belay.wire.MarketId;

import java.util.Collection;
import java.util.Set;
import java.util.stream.Collectors;

/** The markets that clients may read, or those that they may append to. They need not exist. Immutable. */
public final class ExposedMarkets
{
    private final Set<String> names;
    private final NamePatterns prefixes;
    private final Set<String> internal;

    /**
     * @param patterns names, and prefixes that end with {@code *}.
     * @param internal the markets that no prefix exposes.
     */
    public ExposedMarkets(final Set<String> patterns, final Set<String> internal)
    {
        names = patterns.stream().filter((each) -> !each.endsWith("*")).collect(Collectors.toUnmodifiableSet());
        prefixes = NamePatterns.of(patterns.stream().filter((each) -> each.endsWith("*")).collect(Collectors.joining(",")));
        this.internal = Set.copyOf(internal);
    }

    /** Returns the markets that are listed by name. */
    Set<String> names()
    {
        return names;
    }

    boolean contains(final String name)
    {
        return names.contains(name) ||
            (prefixes.isLimited() && prefixes.matches(name) && !internal.contains(name) && MarketId.isName(name));
    }

    /** Returns the error for exposed markets of which the node lacks at least one. It names none of the node's other markets. */
    static Reply unknown(final Collection<String> markets)
    {
        return Reply.error("ERR no such stream '" + String.join("' or '", markets) + "': the market has been deleted, or the " +
            "node does not have it yet; check 'belay market list'");
    }
}
