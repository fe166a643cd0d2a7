package io.belay.kv.wire;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;

import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class KeysTest
{
    private static UnsafeBuffer key(final String text)
    {
        return new UnsafeBuffer(text.getBytes(ISO_8859_1));
    }

    private static String escaped(final String key)
    {
        final byte[] bytes = new byte[Keys.LENGTH_MAX + 1];

        return new String(bytes, 0, Keys.escape(key(key), new UnsafeBuffer(bytes)), ISO_8859_1);
    }

    @Test
    void shouldRefuseAKeyThatIsEmptyOrTooLongOnceEscaped()
    {
        for (final String key : List.of("", "k".repeat(501), "\0".repeat(251), "\1".repeat(251), "k".repeat(499) + '\1'))
        {
            assertThrows(IllegalArgumentException.class, () -> Keys.require(key(key)));
        }

        for (final String key : List.of("\2".repeat(500), "\377".repeat(500), "\0".repeat(250), "k".repeat(498) + '\1'))
        {
            assertTrue(Keys.isKey(key(key)));
            assertEquals(Keys.LENGTH_MAX + 1, escaped(key).length());
        }
    }

    @Test
    void shouldKeepTheOrderOfKeysAndLetNoEscapedOneBeginWithAnother()
    {
        final List<String> keys = new ArrayList<>(List.of(""));
        for (int i = 0; keys.get(i).length() < 3; i++)
        {
            for (final char next : "\0\1\2\177\200\377".toCharArray())
            {
                keys.add(keys.get(i) + next);
            }
        }

        keys.forEach((one) -> keys.forEach((other) ->
        {
            final int order = Integer.signum(one.compareTo(other));
            assertEquals(order, Integer.signum(Keys.compare(key(one), key(other))));
            assertEquals(order, Integer.signum(escaped(one).compareTo(escaped(other))));
            assertEquals(0 == order, escaped(one).startsWith(escaped(other)));
        }));
    }
}
