package io.belay.runner;

import org.agrona.DirectBuffer;

import java.util.Arrays;
import java.util.HexFormat;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Formats the contents of a log for people. */
final class LogText
{
    private LogText()
    {
    }

    static String of(final Session session)
    {
        return 0 == session.id() ? "the primary" : "session " + session.id() +
            (session.gateway().isEmpty() ? "" : " of " + session.gateway()) +
            (session.principal().isEmpty() ? "" : " (secret " + of(session.principal().getBytes(UTF_8)) + ")");
    }

    static String of(final DirectBuffer buffer, final int offset, final int length)
    {
        final byte[] bytes = new byte[length];
        buffer.getBytes(offset, bytes);

        return of(bytes);
    }

    /** Returns text in quotes if the bytes are UTF-8 without control characters, and otherwise hexadecimal digits. */
    private static String of(final byte[] bytes)
    {
        final String text = new String(bytes, UTF_8);

        return Arrays.equals(bytes, text.getBytes(UTF_8)) && text.chars().noneMatch(Character::isISOControl) ?
            '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"' : "0x" + HexFormat.of().formatHex(bytes);
    }
}
