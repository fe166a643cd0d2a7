package io.belay.redis.streams;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.redis.command.CommandException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class StreamIdsTest
{
    @ParameterizedTest
    @ValueSource(strings = {"", "-", "1-", "-1", "1-2-3", "a", "1-*", "18446744073709551616", ">"})
    void shouldRejectInvalidId(final String id)
    {
        assertThrows(CommandException.class, () -> StreamIds.floor(id, false));
    }

    @ParameterizedTest
    @CsvSource({
        "5-7,false,5-7,5-7", "5,false,5-0,5-0", "5,true,5-65535,6-0", "5-65535,false,5-65535,5-65535",
        "5-65536,false,5-65535,6-0", "5-18446744073709551615,false,5-65535,6-0"})
    void shouldRoundToTimestamps(final String id, final boolean isCounterHighest, final String floor, final String ceiling)
    {
        assertEquals(floor, StreamIds.text(StreamIds.floor(id, isCounterHighest)));
        assertEquals(ceiling, StreamIds.text(StreamIds.ceiling(id, isCounterHighest)));
    }

    @Test
    void shouldNotOverflowForTheHighestId()
    {
        assertTrue(StreamIds.ceiling("18446744073709551615-18446744073709551615", true) >= StreamIds.MAX);
        assertEquals(StreamIds.MAX, StreamIds.floor("140737488355328-0", false));
    }
}
