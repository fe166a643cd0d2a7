package io.belay.cli.journal;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import io.belay.cli.journal.output.Output;
import io.belay.journal.EntryRetiredException;
import io.belay.journal.JournalFiles;
import io.belay.journal.tools.WalEntries;
import io.belay.journal.tools.verify.JournalCheck;
import io.belay.wire.MarketNames;
import org.agrona.IoUtil;
import org.agrona.collections.LongHashSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** The journal tools tell files that retention deletes during a read from files that are lost. */
@Tag("slow")
class ConcurrentRetentionTest
{
    private static final int FRAME_LENGTH = 4_000;

    @TempDir
    private Path directory;
    private final WalEntries btc = new WalEntries("BTC-USD");
    private final StringWriter err = new StringWriter();
    private TestJournal journal;

    @BeforeEach
    void fill() throws IOException
    {
        journal = new TestJournal(directory, 2 << 20);
        journal.append(btc.epochStart(1));
        for (int i = 0; i < 4; i++)
        {
            journal.fillFile(btc, FRAME_LENGTH);
        }
    }

    @AfterEach
    void close()
    {
        journal.close();
    }

    private void retire()
    {
        assertDoesNotThrow(journal::doHousekeeping);
    }

    @Test
    void shouldReportALostOldestFile() throws IOException
    {
        Files.delete(journal.files().get(0));

        for (final CommandRun run : List.of(CommandRun.of(new DiffCommand(), directory, directory, "--common"),
            CommandRun.dump(directory), CommandRun.of(new ExportCommand(), directory)))
        {
            assertEquals(3, run.exitCode(), run.err());
            assertTrue(run.err().contains("sequences 1 to "), run.err());
        }
    }

    @Test
    void shouldNotTakeFilesThatAreLostDuringTheReadForRetention() throws IOException
    {
        final List<Path> lost = journal.files().subList(0, 2);

        assertEquals(3, run(new DumpCommand(), () -> lost.forEach((file) -> IoUtil.deleteIfExists(file.toFile()))));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldFailInsteadOfSkippingFrames(final boolean isExport)
    {
        assertEquals(6, run(isExport ? new ExportCommand() : new DumpCommand(), this::retire), err::toString);
        assertTrue(err.toString().contains("retention deleted sequences "), err::toString);
    }

    @Test
    void shouldFailWhenTheFirstRequestedFrameIsDeletedAfterTheListing()
    {
        assertThrows(EntryRetiredException.class,
            () -> runOnOldListing(new ExportCommand(), "--market=BTC-USD", "--from=txid:1"));
    }

    @Test
    void shouldCompareAgainWhatRemains() throws Exception
    {
        assertEquals(0, runOnOldListing(new DiffCommand(), directory.toString(), "--common"), err::toString);
        assertTrue(err.toString().matches("(?s).*starting again without the oldest .* and 0 of B.*"), err::toString);
    }

    @Test
    void shouldVerifyWhatRemains() throws IOException
    {
        journal.append(btc.supersede(1, 1, btc.epoch()));
        journal.append(btc.epochStart(2));
        for (int i = 0; i < 4; i++)
        {
            journal.fillFile(btc, FRAME_LENGTH);
        }

        final JournalCheck check =
            new JournalCheck(JournalFiles.open(directory), new LongHashSet(), new MarketNames(), (superseded) -> retire());

        assertNull(check.run((bytes) -> {}));
        assertEquals(journal.journal().appendedSequence(), check.counts().lastSequence);
        assertTrue(check.counts().entries < check.counts().lastSequence);
    }

    private int runOnOldListing(final JournalCommand command, final String first, final String second) throws Exception
    {
        final JournalFiles files = JournalFiles.open(directory);
        retire();
        new CommandLine(command).parseArgs(directory.toString(), first, second);

        return command.run(files, new Output(new PrintWriter(err)), new PrintWriter(err));
    }

    /** Runs a command whose first output comes while it reads the oldest file. */
    private int run(final JournalCommand command, final Runnable onOutput)
    {
        final StringWriter out = new StringWriter()
        {
            @Override
            public void write(final String text, final int offset, final int length)
            {
                onOutput.run();
            }
        };

        return new CommandLine(command).setOut(new PrintWriter(out)).setErr(new PrintWriter(err))
            .execute(directory.toString(), "--payload=base64");
    }
}
