package io.belay.cli.kv.bulk;

import io.belay.support.text.JsonText;

/** Thrown if a file, or one of its rows, cannot be imported. The message states the cause and the remedy. */
final class BadInputException extends RuntimeException
{
    private static final long serialVersionUID = 1L;
    private static final int EXCERPT_LENGTH = 60;

    BadInputException(final String message)
    {
        super(message, null, false, false);
    }

    BadInputException(final long line, final String message)
    {
        this("line " + line + ": " + message);
    }

    /** Quotes the beginning of a text for a message. */
    static String excerpt(final String text)
    {
        return JsonText.quote(text.length() > EXCERPT_LENGTH ? text.substring(0, EXCERPT_LENGTH) + "..." : text);
    }
}
