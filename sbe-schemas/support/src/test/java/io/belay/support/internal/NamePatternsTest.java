package io.belay.support.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class NamePatternsTest
{
    private static NamePatterns parse(final String text)
    {
        return NamePatterns.parse(text, (name) -> true);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "*", "a,*", ",", "a,", ",a", "a,,b", "a, b", "*a", "a*b", "a**", "\u00e4*", "a\n"})
    void shouldRejectAnInvalidList(final String text)
    {
        assertNull(parse(text));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "BTC|BTC-USD|false", "BTC-USD|BTC|false", "BTC-USD|btc-usd|false", "fx/*|fx|false", "fx/*|a/fx/1|false", "a,b|a,b|false",
        "fx/*|*|false", "a*|a|true", "a*|ab|true", "fx/*|fx/a/b|true", "ab*,a*|ac|true", "x,BTC|BTC|true"})
    void shouldMatchWholeNamesAndPrefixes(final String list, final String name, final boolean isMatch)
    {
        assertEquals(isMatch, parse(list).matches(name));
        assertEquals(isMatch, parse(list).matches(name.getBytes(UTF_8)));
    }

    @Test
    void shouldNotTakeANameForAPrefix()
    {
        assertFalse(parse("a,bc*").matchesAllWithPrefix(new byte[]{'a'}));
        assertFalse(parse("a,bc*").matchesAllWithPrefix(new byte[]{'b'}));
        assertTrue(parse("a,bc*").matchesAllWithPrefix(new byte[]{'b', 'c', -1}));
        assertTrue(NamePatterns.ALL.matchesAllWithPrefix(new byte[0]));
    }

    @Test
    void shouldAgreeWithARegularExpressionOnRandomLists()
    {
        final Random random = new Random(7);
        for (int i = 0; i < 20_000; i++)
        {
            final String list = text(random, "aab*,, ");
            final String name = text(random, "aab*,");
            final NamePatterns patterns = parse(list);
            assertEquals(list.matches("[ab]+\\*?(,[ab]+\\*?)*"), null != patterns, list);
            if (null != patterns)
            {
                final boolean isMatch = name.matches(list.replace(',', '|').replace("*", ".*"));
                assertEquals(isMatch, patterns.matches(name), list + " " + name);
                assertEquals(isMatch, patterns.matches(name.getBytes(UTF_8)), list + " " + name);
            }
        }
    }

    private static String text(final Random random, final String alphabet)
    {
        return random.ints(random.nextInt(6), 0, alphabet.length()).mapToObj((i) -> alphabet.substring(i, i + 1))
            .collect(Collectors.joining());
    }
}
