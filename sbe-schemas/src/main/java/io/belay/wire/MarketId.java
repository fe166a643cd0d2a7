package io.belay.wire;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.regex.Pattern;

import io.belay.support.api.PublicApi;
import org.apache.commons.codec.digest.Blake3;

/**
 * Derives the 64-bit id of a market from its name.
 * <p>
 * The id is the first eight bytes, little-endian, of the keyed BLAKE3 digest of the name in UTF-8. The key is fixed, so every
 * process derives the same id. Two names may collide, which {@link MarketNames} detects. All methods are thread-safe and
 * non-blocking.
 * <pre>{@code
 * long marketId = MarketId.of("ACME");
 * }</pre>
 */
@PublicApi
public final class MarketId
{
    /** The value that means "no market". No name has this id. */
    public static final long NONE = 0;
    /** Maximum length of a name in characters. */
    public static final int NAME_LENGTH_MAX = 64;

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._/-]{0," + (NAME_LENGTH_MAX - 1) + "}");
    private static final byte[] KEY = "belay market id, version 1      ".getBytes(StandardCharsets.US_ASCII);

    private MarketId()
    {
    }

    /**
     * Checks the syntax of a market name.
     *
     * @param name the text to check.
     * @return true if {@link #of} accepts it.
     */
    public static boolean isName(final String name)
    {
        return NAME.matcher(name).matches();
    }

    /**
     * Derives the id of a market. This method allocates, so call it once and keep the result.
     *
     * @param name 1 to 64 ASCII letters, digits, dots, hyphens, underscores or slashes, starting with a letter or digit.
     * @return the id; never {@link #NONE}.
     * @throws IllegalArgumentException if the name is invalid.
     */
    public static long of(final String name)
    {
        if (!isName(name))
        {
            throw new IllegalArgumentException("market name '" + name + "' is not 1 to " + NAME_LENGTH_MAX +
                " letters, digits or ._/- starting with a letter or digit");
        }

        final byte[] digest = Blake3.initKeyedHash(KEY)
            .update(name.getBytes(StandardCharsets.UTF_8))
            .doFinalize(Long.BYTES);

        long id = 0;
        for (int i = Long.BYTES - 1; i >= 0; i--)
        {
            id = (id << 8) | (digest[i] & 0xFF);
        }

        return NONE == id ? 1 : id;
    }

    /**
     * Formats an id for display when the market's name is unknown.
     *
     * @param marketId the id.
     * @return 16 hexadecimal digits.
     */
    public static String toHex(final long marketId)
    {
        return HexFormat.of().toHexDigits(marketId);
    }
}
