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

    @Test
    void shouldRefuseAKeyThatIsEmptyOrTooLong()
    {
        for (final String key : List.of("", "k".repeat(501), "\0".repeat(501)))
        {
            assertThrows(IllegalArgumentException.class, () -> Keys.checked(Keys.copy(key(key))));
        }

        for (final String key : List.of("k", "\377".repeat(500), "\0".repeat(500)))
        {
            assertTrue(Keys.isKey(key(key)));
        }
    }

    @Test
    void shouldOrderKeysAsUnsignedBytes()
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
            assertEquals(Integer.signum(one.compareTo(other)), Integer.signum(Keys.compare(key(one), key(other))))));
    }
}
