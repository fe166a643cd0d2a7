package io.belay.node.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReaderRetentionAgentTest
{
    /** Near its end, the journal locates a position within a file, and not at the file's start. */
    @ParameterizedTest
    @CsvSource({"50, 50", "100, 100", "150, 100", "200, 100", "201, 100", "300, 200", "999, 200"})
    void shouldRetainTheFileBeforeThatOfAReadersPosition(final long sequence, final long retained)
    {
        assertEquals(retained, ReaderRetentionAgent.fileBefore(new long[]{100, 200, 300}, sequence));
    }
}
