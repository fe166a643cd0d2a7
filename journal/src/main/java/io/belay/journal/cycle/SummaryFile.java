package io.belay.journal.cycle;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.belay.journal.CycleFile;
import io.belay.journal.CycleSummary;
import io.belay.journal.Sha256;
import io.belay.journal.disk.Disk;
import io.belay.journal.disk.RegularFile;
import io.belay.sbe.journal.BooleanType;
import io.belay.sbe.journal.CycleSummaryDecoder;
import io.belay.sbe.journal.CycleSummaryEncoder;
import io.belay.sbe.journal.MessageHeaderDecoder;
import io.belay.sbe.journal.MessageHeaderEncoder;
import io.belay.sbe.wal.Alone;
import io.belay.wire.Crc32c;
import io.belay.wire.Defect;
import io.belay.wire.MessageGuard;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Reads and writes the {@code .summary} file of a sealed cycle. The file is one SBE message, or several if the markets or epochs
 * do not fit into its groups. The first message has the checksum of the whole file, computed with that field set to 0.
 */
public final class SummaryFile
{
    private static final int GROUP_COUNT_MAX = 65_534;
    private static final int BYTES_MAX = 1 << 30;
    /** The format version of a file with several messages. */
    private static final int MULTIPART_FORMAT_VERSION = 2;
    private static final int FIXED_LENGTH = MessageHeaderEncoder.ENCODED_LENGTH + CycleSummaryEncoder.BLOCK_LENGTH;
    private static final int GROUP_HEADER_LENGTH = CycleSummaryEncoder.MarketsEncoder.HEADER_SIZE;
    private static final int MARKET_LENGTH = CycleSummaryEncoder.MarketsEncoder.sbeBlockLength();
    private static final int EPOCH_LENGTH = CycleSummaryEncoder.ChainsEncoder.sbeBlockLength();
    private static final int CRC_OFFSET =
        MessageHeaderEncoder.ENCODED_LENGTH + CycleSummaryEncoder.crc32cEncodingOffset();

    private SummaryFile()
    {
    }

    /**
     * Reads the summary of a cycle.
     *
     * @param cycleFile path of the cycle file.
     * @return the summary, or null if it is missing or corrupt. It can then be rebuilt from the cycle file.
     * @throws IOException if the file cannot be read.
     */
    public static CycleSummary read(final Path cycleFile) throws IOException
    {
        final byte[] bytes;
        try
        {
            bytes = RegularFile.read(CycleName.summary(cycleFile), BYTES_MAX);
        }
        catch (final NoSuchFileException ex)
        {
            return null;
        }

        return bytes.length > BYTES_MAX ? null : decode(bytes);
    }

    private static CycleSummary decode(final byte[] bytes)
    {
        final UnsafeBuffer buffer = new UnsafeBuffer(bytes);
        if (bytes.length < FIXED_LENGTH)
        {
            return null;
        }

        final int crc = buffer.getInt(CRC_OFFSET, ByteOrder.LITTLE_ENDIAN);
        buffer.putInt(CRC_OFFSET, 0);
        if (new Crc32c().compute(buffer, 0, bytes.length) != crc)
        {
            return null;
        }

        final List<CycleSummary.Market> markets = new ArrayList<>();
        final List<CycleSummary.LiveEpoch> epochs = new ArrayList<>();
        final CycleSummaryDecoder decoder = new CycleSummaryDecoder();
        int offset = 0;
        while (offset < bytes.length)
        {
            // A valid checksum does not imply valid lengths, so check that decoding stays within the file.
            final int length = messageLength(buffer, offset);
            if (!isSummaryMessage(buffer, offset, length))
            {
                return null;
            }

            decoder.wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
            if (length == bytes.length ? decoder.formatVersion() > CycleFile.FORMAT_VERSION :
                MULTIPART_FORMAT_VERSION != decoder.formatVersion())
            {
                return null;
            }

            markets.addAll(markets(decoder));
            epochs.addAll(epochs(decoder));
            offset += length;
        }

        final byte[] sha256 = new byte[Sha256.LENGTH];
        decoder.wrapAndApplyHeader(buffer, 0, new MessageHeaderDecoder()).getSha256(sha256, 0, Sha256.LENGTH);

        return new CycleSummary(
            decoder.journalId(), (int)decoder.cycle(), decoder.firstSequence(), decoder.lastSequence(), decoder.bytesLength(),
            decoder.sealedMs(), Sha256.of(sha256), List.copyOf(markets), List.copyOf(epochs));
    }

    /** Returns the length of the message at an offset according to its group counts, but at most the bytes that remain. */
    private static int messageLength(final UnsafeBuffer buffer, final int offset)
    {
        return groupEnd(buffer, groupEnd(buffer, offset + FIXED_LENGTH, MARKET_LENGTH), EPOCH_LENGTH) - offset;
    }

    private static int groupEnd(final UnsafeBuffer buffer, final int offset, final int elementLength)
    {
        final int first = offset + GROUP_HEADER_LENGTH;
        final int count =
            first > buffer.capacity() ? 0 : Short.toUnsignedInt(buffer.getShort(first - Short.BYTES, ByteOrder.LITTLE_ENDIAN));

        return Math.min(buffer.capacity(), first + count * elementLength);
    }

    private static boolean isSummaryMessage(final UnsafeBuffer buffer, final int offset, final int length)
    {
        final MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(buffer, offset);

        return Defect.NONE == MessageGuard.check(buffer, offset, length) &&
            CycleSummaryDecoder.TEMPLATE_ID == header.templateId() && CycleSummaryDecoder.SCHEMA_ID == header.schemaId();
    }

    private static List<CycleSummary.Market> markets(final CycleSummaryDecoder decoder)
    {
        final List<CycleSummary.Market> markets = new ArrayList<>();
        for (final CycleSummaryDecoder.MarketsDecoder market : decoder.markets())
        {
            markets.add(new CycleSummary.Market(
                market.marketId(), market.firstPosition(), market.lastPosition(), market.firstTxid(),
                market.lastTxid(), market.lastEpoch(), market.highestEpoch(), market.committedTxid(), market.lastHlc(),
                market.entries(), market.ceiling(), market.basePosition(), market.baseTxid()));
        }

        return markets;
    }

    private static List<CycleSummary.LiveEpoch> epochs(final CycleSummaryDecoder decoder)
    {
        final List<CycleSummary.LiveEpoch> epochs = new ArrayList<>();
        for (final CycleSummaryDecoder.ChainsDecoder epoch : decoder.chains())
        {
            epochs.add(new CycleSummary.LiveEpoch(
                epoch.marketId(), epoch.epoch(), epoch.position(), epoch.firstTxid(),
                BooleanType.T == epoch.established(), epoch.ownerJournalId(), epoch.standbyJournalId(),
                epoch.ownerNodeId(), epoch.standbyNodeId(), epoch.w(), Alone.get(epoch.alone().value())));
        }

        return epochs;
    }

    /** Returns whether the summary's markets and epochs fit into a file of 1 GiB. */
    public static boolean canHold(final CycleSummary summary)
    {
        return fileLength(summary) <= BYTES_MAX;
    }

    private static long fileLength(final CycleSummary summary)
    {
        return (long)messageCount(summary) * (FIXED_LENGTH + 2 * GROUP_HEADER_LENGTH) +
            (long)summary.markets().size() * MARKET_LENGTH + (long)summary.epochs().size() * EPOCH_LENGTH;
    }

    private static int messageCount(final CycleSummary summary)
    {
        return 1 + (Math.max(summary.markets().size(), summary.epochs().size()) - 1) / GROUP_COUNT_MAX;
    }

    public static void write(final Path cycleFile, final CycleSummary summary, final Disk disk) throws IOException
    {
        if (!canHold(summary))
        {
            throw new IOException(summary.markets().size() + " markets with " + summary.epochs().size() +
                " epochs exceed the limit of " + BYTES_MAX + " bytes");
        }

        final ByteBuffer bytes = encode(summary);
        disk.replace(CycleName.summary(cycleFile), (temporary, channel) -> disk.write(temporary, channel, bytes, 0));
    }

    private static ByteBuffer encode(final CycleSummary summary)
    {
        final ByteBuffer bytes = ByteBuffer.allocate((int)fileLength(summary));
        final UnsafeBuffer buffer = new UnsafeBuffer(bytes);
        final int messageCount = messageCount(summary);
        int offset = 0;
        for (int i = 0; i < messageCount; i++)
        {
            final CycleSummaryEncoder encoder = new CycleSummaryEncoder()
                .wrapAndApplyHeader(buffer, offset, new MessageHeaderEncoder())
                .journalId(summary.journalId())
                .formatVersion(1 == messageCount ? CycleFile.FORMAT_VERSION : MULTIPART_FORMAT_VERSION)
                .cycle(summary.cycle())
                .firstSequence(summary.firstSequence())
                .lastSequence(summary.lastSequence())
                .bytesLength(summary.bytesLength())
                .sealedMs(summary.sealedMs())
                .putSha256(summary.sha256().bytes(), 0, Sha256.LENGTH)
                .crc32c(0);
            encodeMarkets(encoder, part(summary.markets(), i));
            encodeEpochs(encoder, part(summary.epochs(), i));
            offset = encoder.limit();
        }

        buffer.putInt(CRC_OFFSET, new Crc32c().compute(buffer, 0, offset), ByteOrder.LITTLE_ENDIAN);

        return bytes;
    }

    /** Returns the elements that belong into the message with the given index. */
    private static <T> List<T> part(final List<T> all, final int index)
    {
        return all.subList(Math.min(all.size(), index * GROUP_COUNT_MAX), Math.min(all.size(), (index + 1) * GROUP_COUNT_MAX));
    }

    private static void encodeMarkets(final CycleSummaryEncoder encoder, final List<CycleSummary.Market> markets)
    {
        final CycleSummaryEncoder.MarketsEncoder group = encoder.marketsCount(markets.size());
        for (final CycleSummary.Market market : markets)
        {
            group.next()
                .marketId(market.marketId())
                .firstPosition(market.firstPosition())
                .lastPosition(market.lastPosition())
                .firstTxid(market.firstTxid())
                .lastTxid(market.lastTxid())
                .lastEpoch(market.lastEpoch())
                .highestEpoch(market.highestEpoch())
                .committedTxid(market.committedTxid())
                .lastHlc(market.lastHlc())
                .entries(market.entries())
                .ceiling(market.ceilingMs())
                .basePosition(market.basePosition())
                .baseTxid(market.baseTxid());
        }
    }

    private static void encodeEpochs(final CycleSummaryEncoder encoder, final List<CycleSummary.LiveEpoch> epochs)
    {
        final CycleSummaryEncoder.ChainsEncoder group = encoder.chainsCount(epochs.size());
        for (final CycleSummary.LiveEpoch epoch : epochs)
        {
            group.next()
                .marketId(epoch.marketId())
                .epoch(epoch.epoch())
                .position(epoch.position())
                .firstTxid(epoch.firstTxid())
                .established(epoch.established() ? BooleanType.T : BooleanType.F)
                .ownerJournalId(epoch.ownerJournalId())
                .standbyJournalId(epoch.standbyJournalId())
                .ownerNodeId(epoch.ownerNodeId())
                .standbyNodeId(epoch.standbyNodeId())
                .w((short)epoch.w())
                .alone(io.belay.sbe.journal.Alone.get(epoch.alone().value()));
        }
    }
}
