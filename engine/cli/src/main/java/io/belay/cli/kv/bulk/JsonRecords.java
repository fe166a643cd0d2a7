package io.belay.cli.kv.bulk;

import java.io.IOException;
import java.io.Reader;

/** Splits a sequence of JSON objects, or an array of them, into records, with bounded memory. It does not validate them. */
final class JsonRecords
{
    private static final int END = -1;

    private final Reader reader;
    private final boolean isArray;
    private final char[] buffer = new char[8192];
    private final StringBuilder record = new StringBuilder();
    private int position;
    private int limit;
    private char previous;
    private long currentLine;
    private long recordLine;
    private int depth;
    private boolean isEnded;
    /** Whether the opening brace of the next record has been read. */
    private boolean hasBrace;

    JsonRecords(final InputText text) throws IOException
    {
        reader = text.newReader();
        isArray = text.head().stripLeading().startsWith("[");
        currentLine = text.skippedLines + 1;
    }

    /**
     * Returns the next record, which may be blank, or null at the end.
     *
     * @throws BadInputException if the record is too long, or the array is not closed. The next call continues after it.
     */
    String next() throws IOException
    {
        record.setLength(0);
        recordLine = currentLine;
        if (isEnded || !(isArray ? readElement() : readObjectOrLine()))
        {
            return null;
        }

        if (record.length() > InputText.ROW_LENGTH_MAX)
        {
            throw new BadInputException(recordLine, "the row is too long: write one object per line, with under 1 MiB of data");
        }

        return record.toString();
    }

    private boolean readObjectOrLine() throws IOException
    {
        int character = hasBrace ? '{' : read();
        hasBrace = false;
        while (' ' == character || '\t' == character || InputText.BYTE_ORDER_MARK.charAt(0) == character)
        {
            character = read();
        }

        if ('{' == character)
        {
            readObject();
            return true;
        }

        for (; END != character && '\n' != character; character = read())
        {
            append(character);
        }

        return END != character || !record.isEmpty();
    }

    /** A broken object ends at a line break within a string, or before a line that can only begin the next object. */
    private void readObject() throws IOException
    {
        boolean isInString = false;
        boolean isEscaped = false;
        boolean isLineStart = false;
        int last = '{';
        int nesting = 1;
        append(last);
        for (int character = read(); END != character; character = read())
        {
            hasBrace = isLineStart && '{' == character && ':' != last && 1 == nesting;
            if (hasBrace || (isInString && '\n' == character))
            {
                return;
            }

            append(character);
            if (isInString)
            {
                isInString = isEscaped || '"' != character;
                isEscaped = !isEscaped && '\\' == character;
            }
            else if (!Character.isWhitespace(character))
            {
                isInString = '"' == character;
                nesting += '[' == character || '{' == character ? 1 : ']' == character || '}' == character ? -1 : 0;
                last = character;
            }

            isLineStart = '\n' == character;
            if (0 == nesting)
            {
                return;
            }
        }
    }

    private boolean readElement() throws IOException
    {
        boolean isInString = false;
        boolean isEscaped = false;
        for (int character = read(); END != character; character = read())
        {
            if (isInString)
            {
                isInString = isEscaped || '"' != character;
                isEscaped = !isEscaped && '\\' == character;
            }
            else if (1 == depth && (',' == character || ']' == character))
            {
                depth = ']' == character ? 0 : 1;
                return true;
            }
            else if (record.isEmpty() && (Character.isWhitespace(character) || (0 == depth && '[' == character)))
            {
                depth += '[' == character ? 1 : 0;
                recordLine = currentLine;
                continue;
            }
            else
            {
                isInString = '"' == character;
                depth += '[' == character || '{' == character ? 1 : ']' == character || '}' == character ? -1 : 0;
            }

            append(character);
        }

        isEnded = true;
        if (0 != depth || !record.isEmpty())
        {
            throw new BadInputException(recordLine, "the JSON array does not end properly: check that the file is complete");
        }

        return false;
    }

    private void append(final int character)
    {
        if (record.length() <= InputText.ROW_LENGTH_MAX)
        {
            record.append((char)character);
        }
    }

    /** Returns the next character, with CR and CR LF replaced by LF. */
    private int read() throws IOException
    {
        while (position < limit || fill())
        {
            final boolean followsCarriageReturn = '\r' == previous;
            previous = buffer[position++];
            if ('\r' == previous || ('\n' == previous && !followsCarriageReturn))
            {
                currentLine++;
                return '\n';
            }

            if ('\n' != previous)
            {
                return previous;
            }
        }

        return END;
    }

    private boolean fill() throws IOException
    {
        limit = reader.read(buffer);
        position = 0;

        return limit > 0;
    }

    /** Returns the line on which the last record begins, from 1. */
    long line()
    {
        return recordLine;
    }
}
