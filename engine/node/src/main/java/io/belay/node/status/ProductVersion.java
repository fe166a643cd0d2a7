package io.belay.node.status;

import java.util.stream.Stream;

/** The version of Belay, and its encoding as one number for shared memory. */
public final class ProductVersion
{
    /** The version of this build. */
    public static final String TEXT = "0.4.0";

    private static final long PART_LIMIT = 1_000;

    private ProductVersion()
    {
    }

    static long encoded()
    {
        return Stream.of(TEXT.split("\\.", -1)).mapToLong(Long::parseLong).reduce(0, (sum, part) -> sum * PART_LIMIT + part);
    }

    /** Returns "unknown" for 0, which is what nodes up to 4599dc31 publish. */
    public static String decode(final long encoded)
    {
        return 0 == encoded ? "unknown" :
            encoded / PART_LIMIT / PART_LIMIT + "." + encoded / PART_LIMIT % PART_LIMIT + "." + encoded % PART_LIMIT;
    }
}
