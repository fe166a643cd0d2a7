package io.belay.support.text;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class TerminalTextTest
{
    @Test
    void shouldEscapeControlAndBidirectionalCharacters()
    {
        assertEquals("\\u001b[2J \\r \\u009b1m \\u202e001 \\u2066", TerminalText.of("\u001B[2J \r \u009B1m \u202E001 \u2066"));
    }

    @Test
    void shouldKeepAllOtherText()
    {
        final String text = "caf\u00E9 \u05D0 \\u $1\n\tat";
        assertEquals(text, TerminalText.of(text));
    }
}
