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
import java.util.Arrays;
import java.util.Collection;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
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
    /**
     * The content of the block that follows the last change once that is fsynced, so that damage to the change does not look like
     * a torn write. The next change replaces it, so a torn trailer never precedes a valid block.
     */
    private static final byte[] TRAILER = {1};

    private final Path file;
    /** The end of the last valid block that has been read or written, not counting the trailer. */
    private long end;
    /** The length and checksum of that block, which show whether the file has been replaced. */
    private int lastLength;
    private int lastChecksum;
    private boolean isRead;

    public MarketListFile(final Path nodeDirectory)
    {
        file = nodeDirectory.resolve(FILE);
    }

    /** Returns the file of the node that a journal belongs to. */
    public static MarketListFile nextTo(final Path journalDirectory)
    {
        final Path journal = journalDirectory.toAbsolutePath().normalize();

        return new MarketListFile(Objects.requireNonNullElse(journal.getParent(), journal));
    }

    /** Reads the list of a running or stopped node. It is empty if there is no file. */
    public static MarketList read(final Path nodeDirectory) throws IOException
    {
        final MarketList list = new MarketList();
        new MarketListFile(nodeDirectory).load(list, (marketId) -> { });

        return list;
    }

    /**
     * Merges the whole file into a list. It reads the tombstones first, and then skips the earlier records of their markets,
     * which are most of an old file.
     *
     * @param onDeleted receives the ids of the deleted markets, in the order of their deletion.
     */
    void load(final MarketList list, final LongConsumer onDeleted) throws IOException
    {
        final Consumer<MarketRecord> merge = (each) ->
        {
            if (list.merge(each) && each.isDeleted())
            {
                onDeleted.accept(each.marketId());
            }
        };
        end = 0;
        poll(MarketRecord.Filter.TOMBSTONES, merge);
        end = 0;
        poll((marketId, isDeleted) -> !list.isDeleted(marketId), merge);
    }

    /**
     * Passes on the records that have been appended since the last call, oldest first. An incomplete last block waits. If the
     * file has been replaced, all its records are passed on.
     *
     * @throws IOException if the file cannot be read, or is damaged before its last block.
     */
    public void poll(final Consumer<MarketRecord> consumer) throws IOException
    {
        poll(MarketRecord.Filter.ALL, consumer);
    }

    void poll(final MarketRecord.Filter filter, final Consumer<MarketRecord> consumer) throws IOException
    {
        isRead = false;
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file)))
        {
            final long size = Files.size(file);
            end = 0 == end || size < end || !hasLastBlock() ? 0 : end;
            in.skipNBytes(end);
            byte[] block = readBlock(in, size - end);
            while (null != block && !Arrays.equals(TRAILER, block))
            {
                MarketRecord.decode(block, filter).forEach(consumer);
                advance(block);
                block = readBlock(in, size - end);
            }

            if (end + HEADER_LENGTH + TRAILER.length < size)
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
        isRead = true;
    }

    private void advance(final byte[] block)
    {
        end += HEADER_LENGTH + block.length;
        lastLength = block.length;
        lastChecksum = checksum(block);
    }

    private boolean hasLastBlock() throws IOException
    {
        try (FileChannel channel = FileChannel.open(file))
        {
            final ByteBuffer stored = ByteBuffer.allocate(Integer.BYTES).order(ByteOrder.LITTLE_ENDIAN);

            return Integer.BYTES == channel.read(stored, end - lastLength - Integer.BYTES) && lastChecksum == stored.getInt(0);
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
            int offset = Arrays.equals(TRAILER, readBlock(new ByteArrayInputStream(rest), rest.length)) ? 1 : 0;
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

    /** Appends and fsyncs one block, in place of any incomplete one. */
    public void append(final Collection<MarketRecord> records) throws IOException
    {
        if (records.isEmpty())
        {
            return;
        }

        if (!isRead)
        {
            poll((known) -> {}); // Finds the end, and refuses to truncate a damaged file.
        }

        final byte[] block = MarketRecord.encode(records);
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE))
        {
            if (channel.size() < end)
            {
                throw new IOException(file + " was deleted or truncated: stop the node, and put another node's copy there");
            }

            write(channel.truncate(end).position(end), block);
            channel.force(true);
            writeTrailer(channel);
        }

        if (0 == end)
        {
            sync(file.toAbsolutePath().getParent());
        }
        advance(block);
    }

    private void writeTrailer(final FileChannel channel)
    {
        try
        {
            write(channel, TRAILER);
            if (0 == end)
            {
                channel.force(true); // After a rebuild, the first block is the whole list.
            }
        }
        catch (final IOException ignore)
        {
            // The change is durable, and other processes may have read it, so it must not be reported as failed.
        }
    }

    private static void write(final FileChannel channel, final byte[] block) throws IOException
    {
        final ByteBuffer bytes = ByteBuffer.allocate(HEADER_LENGTH + block.length).order(ByteOrder.LITTLE_ENDIAN)
            .putInt(MAGIC).putInt(block.length).putInt(checksum(block)).put(block).flip();
        while (bytes.hasRemaining())
        {
            channel.write(bytes);
        }
    }
}
