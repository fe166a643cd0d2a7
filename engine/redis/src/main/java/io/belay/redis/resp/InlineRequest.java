package io.belay.redis.resp;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/** Splits an inline request, which is a line of words as a person types it. Words may be quoted as in {@code redis-cli}. */
final class InlineRequest
{
    private final byte[] line;
    private final int length;
    private final ByteArrayOutputStream word = new ByteArrayOutputStream();
    private int position;

    private InlineRequest(final byte[] line, final int length)
    {
        this.line = line;
        this.length = length;
    }

    static byte[][] split(final byte[] line, final int length) throws MalformedRequestException
    {
        final InlineRequest request = new InlineRequest(line, length);
        final List<byte[]> words = new ArrayList<>();
        while (request.skipSpaces())
        {
            words.add(request.nextWord());
        }

        return words.toArray(new byte[0][]);
    }

    private boolean skipSpaces()
    {
        while (position < length && isSpace(line[position]))
        {
            position++;
        }

        return position < length;
    }

    private static boolean isSpace(final byte character)
    {
        return ' ' == character || (character >= '\t' && character <= '\r');
    }

    private byte[] nextWord() throws MalformedRequestException
    {
        word.reset();
        while (position < length && !isSpace(line[position]))
        {
            final byte character = line[position++];
            if ('"' == character || '\'' == character)
            {
                readQuoted(character);
            }
            else
            {
                word.write(character);
            }
        }

        return word.toByteArray();
    }

    private void readQuoted(final byte quote) throws MalformedRequestException
    {
        while (position < length && quote != line[position])
        {
            final byte character = line[position++];
            final boolean isEscape = '\\' == character && position < length && ('"' == quote || quote == line[position]);
            word.write(isEscape ? readEscape() : character);
        }

        if (position == length || (++position < length && !isSpace(line[position])))
        {
            throw new MalformedRequestException("unbalanced quotes in request");
        }
    }

    private int readEscape()
    {
        final byte code = line[position++];
        if ('x' == code && position + 1 < length && HexFormat.isHexDigit(line[position] & 0xFF) &&
            HexFormat.isHexDigit(line[position + 1] & 0xFF))
        {
            position += 2;
            return 16 * HexFormat.fromHexDigit(line[position - 2]) + HexFormat.fromHexDigit(line[position - 1]);
        }

        return switch (code)
        {
            case 'n' -> '\n';
            case 'r' -> '\r';
            case 't' -> '\t';
            case 'b' -> '\b';
            case 'a' -> 7;
            default -> code;
        };
    }
}
