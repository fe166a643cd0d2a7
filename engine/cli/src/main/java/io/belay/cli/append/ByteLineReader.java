package io.belay.cli.append;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;

/**
 * Splits a stream into lines without decoding them. Only the line terminator (LF or CR LF) and a UTF-8 byte-order mark at the
 * start of the stream are removed; any other CR is part of its line. At most one line is buffered.
 */
final class ByteLineReader
{
    private static final int BLOCK_LENGTH = 64 * 1024;
    private static final byte[] UTF_8_MARK = {(byte)0xEF, (byte)0xBB, (byte)0xBF};
    private static final byte[] UTF_16_MARK = {(byte)0xFF, (byte)0xFE};
    private static final byte[] UTF_16_BIG_ENDIAN_MARK = {(byte)0xFE, (byte)0xFF};

    private final InputStream in;
    private final int lengthMax;
    private final int bufferedLengthMax;
    private final byte[] block = new byte[BLOCK_LENGTH];
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();
    private int blockOffset;
    private int blockLength;
    private boolean hasReadFirstLine;
    private boolean isTooLong;

    /**
     * @param in        the stream to read.
     * @param lengthMax the maximum length of a line, in bytes.
     */
    ByteLineReader(final InputStream in, final int lengthMax)
    {
        this.in = in;
        this.lengthMax = lengthMax;
        this.bufferedLengthMax = lengthMax + UTF_8_MARK.length + 1; // Allows for a byte-order mark and a CR.
    }

    /**
     * Reads the next line. Blocks until the line is complete, but does not wait for any input after it.
     *
     * @return the line, or null at the end of the stream. If {@link #isTooLong()}, the line is truncated.
     * @throws IOException if the stream cannot be read, or starts with a UTF-16 byte-order mark.
     */
    byte[] next() throws IOException
    {
        line.reset();
        isTooLong = false;
        final boolean hasLineFeed = readToEndOfLine();
        final byte[] bytes = line.toByteArray();
        final int start = hasReadFirstLine ? 0 : byteOrderMarkLength(bytes);
        hasReadFirstLine = true;
        if (!hasLineFeed && start == bytes.length)
        {
            return null;
        }

        final boolean hasCarriageReturn = hasLineFeed && bytes.length > start && '\r' == bytes[bytes.length - 1];
        final int end = hasCarriageReturn ? bytes.length - 1 : bytes.length;
        isTooLong |= end - start > lengthMax;

        return Arrays.copyOfRange(bytes, start, end);
    }

    /** Returns whether the last line exceeded the maximum length. */
    boolean isTooLong()
    {
        return isTooLong;
    }

    /** Reads to the end of the line. Returns true if a line feed ended it, and false at the end of the stream. */
    private boolean readToEndOfLine() throws IOException
    {
        while (blockOffset < blockLength || fill())
        {
            final int start = blockOffset;
            while (blockOffset < blockLength)
            {
                if ('\n' == block[blockOffset++])
                {
                    appendToLine(start, blockOffset - 1);

                    return true;
                }
            }

            appendToLine(start, blockOffset);
        }

        return false;
    }

    private boolean fill() throws IOException
    {
        blockOffset = 0;
        blockLength = Math.max(0, in.read(block)); // Returns what is available, so a typed line is sent at once.

        return blockLength > 0;
    }

    private void appendToLine(final int start, final int end)
    {
        final int length = Math.min(end - start, bufferedLengthMax - line.size());
        line.write(block, start, length);
        isTooLong |= length < end - start;
    }

    private static int byteOrderMarkLength(final byte[] bytes) throws IOException
    {
        if (startsWith(bytes, UTF_16_MARK) || startsWith(bytes, UTF_16_BIG_ENDIAN_MARK))
        {
            throw new IOException("the input is encoded in UTF-16, which cannot be split into lines byte by byte. Convert it " +
                "to UTF-8 first: iconv -f UTF-16 -t UTF-8 FILE | belay append ...");
        }

        return startsWith(bytes, UTF_8_MARK) ? UTF_8_MARK.length : 0;
    }

    private static boolean startsWith(final byte[] bytes, final byte[] mark)
    {
        return bytes.length >= mark.length && Arrays.equals(bytes, 0, mark.length, mark, 0, mark.length);
    }
}
