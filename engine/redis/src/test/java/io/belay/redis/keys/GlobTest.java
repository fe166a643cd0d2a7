package io.belay.redis.keys;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.kv.Range;
import io.belay.redis.command.CommandException;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GlobTest
{
    private static Glob glob(final String pattern)
    {
        return new Glob(pattern.getBytes(ISO_8859_1));
    }

    @Test
    void shouldRefuseAnOverlongPattern()
    {
        assertThrows(CommandException.class, () -> glob("?".repeat(4_097)));
    }

    @Test
    @Timeout(60)
    void shouldNotTakeExponentialTime()
    {
        assertFalse(glob("a*".repeat(200) + "b").matches("a".repeat(500).getBytes(ISO_8859_1)));
    }

    @ParameterizedTest
    @CsvSource({
        "h[a-c]t,hbt,true", "h[c-a]t,hbt,true", "h[^a]t,hat,false", "h[^a]t,hbt,true", "h\\*,h*,true", "h\\*,hx,false",
        "h[\\]],h],true", "h[ab,hb,true", "h[],h],false", "h\\,h\\,true", "h**,h,true", "?,ab,false"})
    void shouldFollowTheSyntaxOfRedis(final String pattern, final String key, final boolean isMatch)
    {
        assertEquals(isMatch, glob(pattern).matches(key.getBytes(ISO_8859_1)));
    }

    @Test
    void shouldScanOnlyTheLiteralPrefix()
    {
        assertEquals(Range.prefix("user:*:"), glob("user:\\*[:]?x*").range());
        assertEquals(Range.prefix("x".repeat(500)), glob("x".repeat(600)).range());
    }

    private static String pick(final Random random, final int count, final String... choices)
    {
        return random.ints(count, 0, choices.length).mapToObj((i) -> choices[i]).collect(Collectors.joining());
    }

    @Test
    void shouldAgreeWithRegularExpressionsAndKeepEveryMatchInItsRange()
    {
        final Random random = new Random(Long.getLong("belay.fuzz.seed", 1));
        for (int round = 0; round < 50_000; round++)
        {
            final String key = pick(random, random.nextInt(7), "a", "b", "\u00ff");
            final byte[] bytes = key.getBytes(ISO_8859_1);
            final String valid = pick(random, random.nextInt(7), "a", "b", "\u00ff", "*", "?", "[^a]", "[a-b]");
            assertEquals(key.matches(valid.replace("?", ".").replace("*", ".*")), glob(valid).matches(bytes), valid + " " + key);

            final Glob any = glob(pick(random, random.nextInt(7), "a", "\u00ff", "*", "[", "]", "^", "-", "\\"));
            assertTrue(!any.matches(bytes) || any.range().contains(bytes));
        }
    }
}
