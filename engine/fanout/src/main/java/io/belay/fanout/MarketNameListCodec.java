package io.belay.fanout;

import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;

/** Encodes a list of market names for a message, one per line. Names cannot contain line breaks. */
final class MarketNameListCodec
{
    private MarketNameListCodec()
    {
    }

    static byte[] encode(final Collection<String> names)
    {
        return String.join("\n", names).getBytes(StandardCharsets.UTF_8);
    }

    static List<String> decode(final byte[] lines)
    {
        return 0 == lines.length ? List.of() : List.of(new String(lines, StandardCharsets.UTF_8).split("\n", -1));
    }
}
