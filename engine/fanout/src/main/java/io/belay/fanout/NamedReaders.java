package io.belay.fanout;

import io.belay.fanout.internal.NamedReader;
import io.belay.support.internal.NamePatterns;
import io.belay.wire.MarketId;
import org.agrona.concurrent.UnsafeBuffer;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/** Reads the status files of named readers, and encodes their selection of markets. */
final class NamedReaders
{
    private static final String ALL = "all ";

    private NamedReaders()
    {
    }

    /** Lists the named readers of a machine. */
    static List<NamedReader> in(final Path driverDirectory) throws IOException
    {
        final List<NamedReader> readers = new ArrayList<>();
        for (final Path file : ObservedReader.files(driverDirectory))
        {
            final String name = ReaderStatusFile.readerOf(file.getFileName().toString());
            NamedReader reader = null;
            for (int i = 0; i < ObservedReader.READ_ATTEMPTS_MAX && null == reader && !name.isEmpty(); i++)
            {
                reader = read(file);
            }

            if (!name.isEmpty() && !Files.notExists(file))
            {
                readers.add(null == reader ? new NamedReader(name, 0, null, null, Set.of()) : reader);
            }
        }

        return readers;
    }

    /** Encodes a line with the permitted patterns, and one for each excluded market. */
    static byte[] encodeSelection(final NamePatterns permitted, final Collection<String> excluded)
    {
        return MarketNameListCodec.encode(
            Stream.concat(Stream.of(permitted.isLimited() ? ALL + permitted : ALL), excluded.stream()).toList());
    }

    /** Returns the selection in a status file, without its exclusions. */
    static byte[] selectionOf(final Path file)
    {
        final NamedReader reader = read(file);

        return null == reader || null == reader.permitted() ? LiveLog.EMPTY : encodeSelection(reader.permitted(), List.of());
    }

    /** Returns null unless the whole file is readable and intact. */
    private static NamedReader read(final Path file)
    {
        try
        {
            final UnsafeBuffer buffer = ObservedReader.read(file, 2 * ReaderStatusFile.MARKETS_MAX);
            final ObservedReader status = null == buffer ? null : ObservedReader.decode(buffer, file);
            final boolean isIntact = null != status && !status.markets().contains(null) &&
                status.markets().size() == buffer.getInt(ReaderStatusFile.MARKETS_OFFSET, LITTLE_ENDIAN);

            return isIntact ? decode(status, buffer) : null;
        }
        catch (final IOException | IllegalArgumentException ex)
        {
            return null;
        }
    }

    private static NamedReader decode(final ObservedReader status, final UnsafeBuffer buffer)
    {
        final Map<Long, Long> txids = status.markets().stream()
            .collect(Collectors.toMap(ObservedReader.Market::id, ObservedReader.Market::txid, Math::min));
        final int length = buffer.getInt(ReaderStatusFile.SELECTION_LENGTH_OFFSET, LITTLE_ENDIAN);
        final int offset = ReaderStatusFile.length(status.markets().size());
        if (0 == length)
        {
            return new NamedReader(status.name(), status.nodeId(), txids, null, Set.of());
        }

        if (length < 0 || length != buffer.capacity() - offset)
        {
            return null;
        }

        final List<String> lines = buffer.getStringWithoutLengthUtf8(offset, length).lines().toList();

        return !lines.get(0).startsWith(ALL) ? null : new NamedReader(status.name(), status.nodeId(), txids,
            NamePatterns.of(lines.get(0).substring(ALL.length())),
            lines.stream().skip(1).map(MarketId::of).collect(Collectors.toSet()));
    }
}
