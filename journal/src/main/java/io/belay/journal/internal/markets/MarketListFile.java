package io.belay.journal.internal.markets;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Collection;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/**
 * The file in a node's directory that stores its {@link MarketList}. It is a series of checksummed blocks, each with the records
 * of one change, so a crash leaves a change complete or absent. Only the process that holds the journal's lock appends. Others
 * may follow the file with {@link #poll}. Not thread-safe.
 */
public final class MarketListFile
{
    public static final String FILE = "market-list";

    /** "BML1". */
    private static final int MAGIC = 0x314C_4D42;
    private static final int HEADER_LENGTH = 3 * Integer.BYTES;

    private final Path file;
    /** The end of the last valid block that has been read or written. */
    private long end;

    public MarketListFile(final Path nodeDirectory)
    {
        file = nodeDirectory.resolve(FILE);
    }

    /** Reads the list of a running or stopped node. It is empty if there is no file. */
    public static MarketList read(final Path nodeDirectory) throws IOException
    {
        final MarketList list = new MarketList();
        new MarketListFile(nodeDirectory).poll(list::merge);

        return list;
    }

    /**
     * Passes on the records that have been appended since the last call, oldest first. An incomplete last block waits.
     *
     * @throws IOException if the file cannot be read, or is damaged before its last block.
     */
    public void poll(final Consumer<MarketRecord> consumer) throws IOException
    {
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file)))
        {
            final long size = Files.size(file);
            end = size < end ? 0 : end; // The node's directory has been replaced.
            in.skipNBytes(end);
            for (byte[] block = readBlock(in, size - end); null != block; block = readBlock(in, size - end))
            {
                MarketRecord.decode(block).forEach(consumer);
                end += HEADER_LENGTH + block.length;
            }

            if (end < size)
            {
                requireNoLaterBlock();
            }
        }
        catch (final NoSuchFileException ex)
        {
            end = 0;
        }
        catch (final IllegalArgumentException ex)
        {
            throw new IOException(damageMessage(), ex);
        }
    }

    private static byte[] readBlock(final InputStream in, final long remaining) throws IOException
    {
        final ByteBuffer header = ByteBuffer.wrap(in.readNBytes(HEADER_LENGTH)).order(ByteOrder.LITTLE_ENDIAN);
        final int length = HEADER_LENGTH == header.limit() && MAGIC == header.getInt() ? header.getInt() : 0;
        if (length <= 0 || length > remaining - HEADER_LENGTH)
        {
            return null;
        }

        final byte[] block = in.readNBytes(length);

        return checksum(block) == header.getInt() ? block : null;
    }

    private void requireNoLaterBlock() throws IOException
    {
        try (InputStream in = Files.newInputStream(file))
        {
            in.skipNBytes(end);
            final byte[] rest = in.readAllBytes();
            int offset = 0;
            while (offset < rest.length &&
                null == readBlock(new ByteArrayInputStream(rest, offset, rest.length), rest.length - offset))
            {
                offset++;
            }

            if (offset > 0 && offset < rest.length) // At offset 0, the node has completed the block in the meantime.
            {
                throw new IOException(damageMessage());
            }
        }
    }

    private String damageMessage()
    {
        return file + " is damaged at offset " + end + ": stop the node, and replace the file with another node's copy";
    }

    private static int checksum(final byte[] block)
    {
        final CRC32C crc = new CRC32C();
        crc.update(block);

        return (int)crc.getValue();
    }

    /** Fsyncs what an earlier process may only have written. A node calls this before it acts on what it has read. */
    public void sync() throws IOException
    {
        if (end > 0)
        {
            sync(file);
            sync(file.toAbsolutePath().getParent());
        }
    }

    private static void sync(final Path path) throws IOException
    {
        try (FileChannel channel = FileChannel.open(path))
        {
            channel.force(true);
        }
    }

    /** Appends and fsyncs one block, in place of any incomplete one. {@link #poll} must have read the file. */
    public void append(final Collection<MarketRecord> records) throws IOException
    {
        if (records.isEmpty())
        {
            return;
        }

        final byte[] block = MarketRecord.encode(records);
        final ByteBuffer bytes = ByteBuffer.allocate(HEADER_LENGTH + block.length).order(ByteOrder.LITTLE_ENDIAN)
            .putInt(MAGIC).putInt(block.length).putInt(checksum(block)).put(block).flip();
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE))
        {
            if (channel.size() < end)
            {
                throw new IOException(file + " was deleted or truncated: stop the node, and put another node's copy there");
            }

            channel.truncate(end).position(end);
            while (bytes.hasRemaining())
            {
                channel.write(bytes);
            }
            channel.force(true);
        }

        if (0 == end)
        {
            sync(file.toAbsolutePath().getParent());
        }
        end += bytes.limit();
    }
}
