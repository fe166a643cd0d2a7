package io.belay.cli.kv.bulk;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.zip.CRC32C;

import io.belay.cli.common.InputPath;
import org.agrona.collections.IntArrayList;

/**
 * The bytes of an import, which can be read several times and are the same each time. A block that differs from its first reading
 * is rejected before any of it is returned, so rows that were not checked are never written. Standard input and pipes are copied
 * to a temporary file.
 */
public final class ImportSource implements Closeable
{
    private static final int BLOCK_LENGTH = 256 << 10;

    private final FileChannel channel;
    private final long length;
    private final IntArrayList checksums = new IntArrayList();
    private long position;

    private ImportSource(final FileChannel channel) throws IOException
    {
        this.channel = channel;
        length = channel.size();
    }

    /** Returns whether the path names a file that a later command can read again. */
    public static boolean isFile(final Path file)
    {
        return !InputPath.STANDARD_INPUT.equals(file) && Files.isRegularFile(file);
    }

    public static ImportSource of(final Path file) throws IOException
    {
        if (Files.isDirectory(file))
        {
            throw new IllegalArgumentException(file + " is a directory: specify a file");
        }

        if (isFile(file))
        {
            return new ImportSource(FileChannel.open(file));
        }

        try (InputStream in = InputPath.STANDARD_INPUT.equals(file) ? System.in : Files.newInputStream(file))
        {
            return copyOf(in);
        }
    }

    /** The temporary file is unlinked at once, so it disappears however the process ends. */
    private static ImportSource copyOf(final InputStream in) throws IOException
    {
        final Path copy = Files.createTempFile("belay-kv-", ".import");
        final FileChannel channel =
            FileChannel.open(copy, StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE);
        try
        {
            in.transferTo(Channels.newOutputStream(channel));

            return new ImportSource(channel);
        }
        catch (final IOException ex)
        {
            channel.close();
            throw new IOException("cannot copy the input to " + copy.getParent() + " in order to check it (" + ex.getMessage() +
                "): save it in a file, and import that", ex);
        }
    }

    public long length()
    {
        return length;
    }

    /** Returns how far the most recently used stream has read. */
    public long position()
    {
        return position;
    }

    /** Returns a hash of all bytes. Valid once a stream has been read to its end. */
    long fingerprint()
    {
        long hash = length;
        for (int i = 0; i < checksums.size(); i++)
        {
            hash = RowHash.add(hash, checksums.getInt(i));
        }

        return hash;
    }

    /** Returns a stream from the first byte. It need not be closed. */
    InputStream newStream()
    {
        return new BlockStream();
    }

    private void readBlock(final int index, final ByteBuffer block) throws IOException
    {
        final long start = (long)index * BLOCK_LENGTH;
        block.clear().limit((int)Math.min(BLOCK_LENGTH, length - start));
        boolean isComplete = true;
        while (isComplete && block.hasRemaining())
        {
            isComplete = channel.read(block, start + block.position()) >= 0;
        }

        final CRC32C checksum = new CRC32C();
        checksum.update(block.flip());
        block.rewind();
        if (index == checksums.size())
        {
            checksums.addInt((int)checksum.getValue());
        }

        if (!isComplete || channel.size() != length || checksums.getInt(index) != (int)checksum.getValue())
        {
            throw new IOException("the file has changed while it was being read: wait until it is complete, and import it again");
        }

        position = start + block.limit();
    }

    @Override
    public void close() throws IOException
    {
        channel.close();
    }

    private final class BlockStream extends InputStream
    {
        private final ByteBuffer block = ByteBuffer.allocate((int)Math.min(BLOCK_LENGTH, length)).limit(0);
        private int nextIndex;

        @Override
        public int read() throws IOException
        {
            return fill() ? block.get() & 0xFF : -1;
        }

        @Override
        public int read(final byte[] bytes, final int offset, final int lengthMax) throws IOException
        {
            if (!fill())
            {
                return -1;
            }

            final int count = Math.min(lengthMax, block.remaining());
            block.get(bytes, offset, count);

            return count;
        }

        private boolean fill() throws IOException
        {
            if (!block.hasRemaining() && (long)nextIndex * BLOCK_LENGTH < length)
            {
                readBlock(nextIndex++, block);
            }

            return block.hasRemaining();
        }
    }
}
