package io.belay.journal.cycle;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;

import io.belay.journal.ClientWindows;
import io.belay.journal.ClientWindowsCodec;
import io.belay.journal.CycleFile;
import io.belay.journal.CycleSummary;
import io.belay.journal.MarketHistory;
import io.belay.journal.Markets;
import io.belay.journal.disk.BackgroundThread;
import io.belay.journal.disk.Disk;
import io.belay.journal.disk.RegularFile;
import io.belay.sbe.journal.ClientWindowsDecoder;
import io.belay.sbe.journal.ClientWindowsEncoder;
import io.belay.sbe.journal.MessageHeaderDecoder;
import io.belay.sbe.journal.MessageHeaderEncoder;
import io.belay.wire.Crc32c;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Reads and writes the {@code .clients} file, which holds the deduplication tables of all markets as of the end of a sealed
 * cycle. The file consists of a message that identifies the cycle, followed by one message for each market. Only the newest file
 * is kept, because it supersedes the earlier ones.
 */
public final class ClientsFile
{
    private static final int WRITE_BYTES = 1 << 20;
    private static final int HEAD_LENGTH = MessageHeaderEncoder.ENCODED_LENGTH + ClientWindowsEncoder.BLOCK_LENGTH;
    private static final int HEAD_CRC_OFFSET =
        MessageHeaderEncoder.ENCODED_LENGTH + ClientWindowsEncoder.crc32cEncodingOffset();

    private final Crc32c crc = new Crc32c();
    private final ClientWindowsCodec codec = new ClientWindowsCodec();
    private final ExpandableArrayBuffer output = new ExpandableArrayBuffer();

    /**
     * Returns whether a cycle has a {@code .clients} file, without validating it.
     *
     * @param cycleFile path of the cycle file.
     * @return true if the file exists.
     */
    public static boolean exists(final Path cycleFile)
    {
        return Files.exists(CycleName.clients(cycleFile));
    }

    /**
     * Reads the deduplication tables as of the end of a cycle.
     *
     * @param cycleFile path of the cycle file.
     * @param summary   summary of that cycle.
     * @return the tables by market id, omitting empty tables; or null if the file is missing, is corrupt, or belongs to another
     *         cycle.
     * @throws IOException if the file cannot be read.
     */
    public static Long2ObjectHashMap<ClientWindows> read(final Path cycleFile, final CycleSummary summary)
        throws IOException
    {
        final Path path = CycleName.clients(cycleFile);
        try
        {
            RegularFile.require(path);
        }
        catch (final NoSuchFileException ex)
        {
            return null;
        }

        try (InputStream in = new BufferedInputStream(Files.newInputStream(path), WRITE_BYTES))
        {
            return new ClientsFile().read(in, summary);
        }
    }

    private Long2ObjectHashMap<ClientWindows> read(final InputStream in, final CycleSummary summary) throws IOException
    {
        final UnsafeBuffer buffer = new UnsafeBuffer(in.readNBytes(HEAD_LENGTH));
        if (!codec.isValidMessage(buffer, HEAD_LENGTH, ClientWindowsDecoder.TEMPLATE_ID, HEAD_CRC_OFFSET))
        {
            return null;
        }

        final ClientWindowsDecoder head =
            new ClientWindowsDecoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderDecoder());
        if (head.journalId() != summary.journalId() || head.formatVersion() > CycleFile.FORMAT_VERSION ||
            (int)head.cycle() != summary.cycle() || head.lastSequence() != summary.lastSequence())
        {
            return null;
        }

        final long count = head.markets();
        final Long2ObjectHashMap<ClientWindows> windows = new Long2ObjectHashMap<>();
        for (long i = 0; i < count; i++)
        {
            if (!readMarket(in, windows))
            {
                return null;
            }
        }

        return in.read() < 0 && windows.size() == count ? windows : null;
    }

    private boolean readMarket(final InputStream in, final Long2ObjectHashMap<ClientWindows> windows)
        throws IOException
    {
        final byte[] fixed = in.readNBytes(ClientWindowsCodec.MARKET_LENGTH);
        final int length = ClientWindowsCodec.packedLength(fixed);
        if (length < 0 || length > ClientWindowsCodec.PACKED_LENGTH_MAX)
        {
            return false;
        }

        final byte[] bytes = Arrays.copyOf(fixed, fixed.length + length);
        if (in.readNBytes(bytes, fixed.length, length) != length)
        {
            return false;
        }

        final ClientWindows found = codec.decodeMarket(bytes);

        return null != found && null == windows.put(ClientWindowsCodec.marketId(bytes), found);
    }

    /** Writes the tables atomically, and blocks until the file and its directory entry are fsynced. */
    public void write(final Path cycleFile, final CycleSummary summary, final Markets markets, final Disk disk)
        throws IOException
    {
        disk.replace(CycleName.clients(cycleFile), (temporary, channel) -> write(temporary, channel, summary, markets, disk));
    }

    private void write(
        final Path temporary,
        final FileChannel channel,
        final CycleSummary summary,
        final Markets markets,
        final Disk disk) throws IOException
    {
        final long count = markets.all().stream().filter(market -> !market.currentClients().isBlank()).count();
        int length = encodeHead(output, summary, count);
        long offset = 0;
        for (final MarketHistory market : markets.all())
        {
            if (!market.currentClients().isBlank())
            {
                length += codec.encodeMarket(output, length, market.marketId(), market.currentClients());
                BackgroundThread.yieldCpu();
            }

            if (length >= WRITE_BYTES)
            {
                disk.write(temporary, channel, ByteBuffer.wrap(output.byteArray(), 0, length), offset);
                disk.fsyncFile(temporary, channel); // One large fsync at the end would delay the fsyncs of appends.
                offset += length;
                length = 0;
            }
        }

        if (length > 0)
        {
            disk.write(temporary, channel, ByteBuffer.wrap(output.byteArray(), 0, length), offset);
        }
    }

    private int encodeHead(final MutableDirectBuffer buffer, final CycleSummary summary, final long markets)
    {
        new ClientWindowsEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
            .journalId(summary.journalId())
            .formatVersion(CycleFile.FORMAT_VERSION)
            .cycle(summary.cycle())
            .lastSequence(summary.lastSequence())
            .markets(markets)
            .crc32c(0);
        buffer.putInt(HEAD_CRC_OFFSET, crc.compute(buffer, 0, HEAD_LENGTH), ByteOrder.LITTLE_ENDIAN);

        return HEAD_LENGTH;
    }
}
