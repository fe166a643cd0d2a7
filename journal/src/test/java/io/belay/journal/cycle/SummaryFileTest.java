package io.belay.journal.cycle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.LongStream;

import io.belay.journal.CycleSummary;
import io.belay.journal.Sha256;
import io.belay.journal.disk.KernelDisk;
import io.belay.sbe.wal.Alone;
import io.belay.wire.Crc32c;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SummaryFileTest
{
    private static final int FORMAT_VERSION_OFFSET = 16;
    private static final int CRC_OFFSET = 88;
    /** The length of a message with one epoch and no market. */
    private static final int SMALL_MESSAGE_LENGTH = 92 + 4 + 4 + 55;

    private Path cycleFile;

    @BeforeEach
    void nameFile(@TempDir final Path directory)
    {
        cycleFile = directory.resolve("1.cq4");
    }

    @Test
    void shouldRefuseASummaryThatCouldNotBeReadAgain()
    {
        final CycleSummary summary = summary(List.of(), Collections.nCopies(20_000_000, epoch(1)));

        final IOException ex = assertThrows(IOException.class, () -> write(summary));

        assertTrue(ex.getMessage().contains("20000000 epochs exceed the limit"), ex::getMessage);
        assertFalse(Files.exists(CycleName.summary(cycleFile)));
    }

    @Test
    void shouldRejectAFileThatLacksItsLastMessage() throws IOException
    {
        final byte[] bytes = write(summary(1, 2 * 65_534 + 1));

        Files.write(CycleName.summary(cycleFile), Arrays.copyOf(bytes, bytes.length - SMALL_MESSAGE_LENGTH));

        assertNull(SummaryFile.read(cycleFile));
    }

    @ParameterizedTest
    @CsvSource({ "-155", "-154", "-147", "-63", "-60", "-56", "-55", "-1", "1", "8", "100" })
    void shouldRejectAWrongLengthDespiteAValidChecksum(final int extraBytes) throws IOException
    {
        final byte[] bytes = write(summary(1, 65_535));
        final UnsafeBuffer changed = new UnsafeBuffer(Arrays.copyOf(bytes, bytes.length + extraBytes));
        changed.putInt(CRC_OFFSET, 0);
        changed.putInt(CRC_OFFSET, new Crc32c().compute(changed, 0, changed.capacity()), ByteOrder.LITTLE_ENDIAN);

        Files.write(CycleName.summary(cycleFile), changed.byteArray());

        assertNull(SummaryFile.read(cycleFile));
    }

    @ParameterizedTest
    @CsvSource({ "0, 0, 1", "65534, 65534, 1", "1, 65535, 2", "65535, 1, 2", "3, 131068, 2", "8200, 400000, 2" })
    void shouldUseTheNewFormatOnlyIfOneMessageIsTooSmall(final int marketCount, final int epochCount, final int formatVersion)
        throws IOException
    {
        final CycleSummary summary = summary(marketCount, epochCount);

        final byte[] bytes = write(summary);

        assertEquals(formatVersion, new UnsafeBuffer(bytes).getInt(FORMAT_VERSION_OFFSET, ByteOrder.LITTLE_ENDIAN));
        assertTrue(summary.equals(SummaryFile.read(cycleFile)), "the summary has changed"); // Too long to print.
    }

    private byte[] write(final CycleSummary summary) throws IOException
    {
        SummaryFile.write(cycleFile, summary, new KernelDisk());

        return Files.readAllBytes(CycleName.summary(cycleFile));
    }

    private static CycleSummary summary(final int marketCount, final int epochCount)
    {
        return summary(
            LongStream.range(0, marketCount).mapToObj((id) -> new CycleSummary.Market(id, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12))
                .toList(),
            LongStream.range(0, epochCount).mapToObj(SummaryFileTest::epoch).toList());
    }

    private static CycleSummary summary(final List<CycleSummary.Market> markets, final List<CycleSummary.LiveEpoch> epochs)
    {
        return new CycleSummary(101, 1, 2, 3, 4, 5, Sha256.OF_NOTHING, markets, epochs);
    }

    private static CycleSummary.LiveEpoch epoch(final long number)
    {
        return new CycleSummary.LiveEpoch(77, number, 1, 2, true, 101, 102, 1, 2, 2, Alone.NONE);
    }
}
