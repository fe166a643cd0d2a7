package io.belay.fanout;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

import io.belay.journal.ChronicleJournal;
import io.belay.journal.JournalConfig;
import io.belay.transport.SharedFile;
import org.agrona.concurrent.SystemEpochClock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When a drop copy that publishes its own journal may be chosen as a node. */
class LocalNodesTest
{
    private static final List<String> MARKETS = List.of("BTC-USD");

    @TempDir
    private Path directory;
    private ChronicleJournal journal;
    private DropCopyPublisher copy;

    @BeforeEach
    void open()
    {
        journal = journal("copy");
        copy = new DropCopyPublisher(directory, "copy", journal, directory.resolve("copy"), MARKETS);
    }

    @AfterEach
    void close()
    {
        copy.close();
        journal.close();
    }

    private ChronicleJournal journal(final String name)
    {
        return ChronicleJournal.open(JournalConfig.of(directory.resolve(name)), SystemEpochClock.INSTANCE);
    }

    private void showNode() throws IOException
    {
        new LiveLogWriter(SharedFile.createMapped(LiveLogWriter.file(directory, 1), LiveLogWriter.length(MARKETS)), 1, "alpha",
            77,
            directory.resolve("alpha"), MARKETS).open(0);
    }

    private String chosen(final String name, final String ownJournal)
    {
        return new LocalNodes(directory, name, MARKETS, null == ownJournal ? null : directory.resolve(ownJournal))
            .choose().nodeName();
    }

    private void refuses(final String name, final String ownJournal)
    {
        final ReaderException ex = assertThrows(ReaderException.class, () -> chosen(name, ownJournal));
        assertEquals(ReaderException.Code.NO_NODE, ex.code());
        assertTrue(ex.getMessage().contains("; copy can be read there"), ex::getMessage);
    }

    @Test
    void shouldNeverLetAReaderFollowItself()
    {
        refuses(null, "copy");
        refuses("copy", "copy");
    }

    /** Otherwise two drop copies would wait for each other while their node is down. */
    @Test
    void shouldLetJournalingReaderSelectDropCopyByName()
    {
        refuses(null, "another");
        assertEquals("copy", chosen("copy", "another"));
    }

    @Test
    void shouldSelectDropCopyAutomaticallyOnlyWhenNoNodeHasRun() throws IOException
    {
        assertEquals("copy", chosen(null, null));

        showNode(); // The node is down, but will return.
        refuses(null, null);
        assertEquals("copy", chosen("copy", null));

        try (ChronicleJournal alive = journal("alpha"))
        {
            assertEquals("alpha", chosen(null, null), alive::toString);
        }
    }

    @Test
    void shouldPreferNodeToDropCopyWithSameName() throws IOException
    {
        copy.close();
        copy = new DropCopyPublisher(directory, "alpha", journal, directory.resolve("copy"), MARKETS);
        showNode();
        try (ChronicleJournal alive = journal("alpha"))
        {
            final LocalNodes nodes = new LocalNodes(directory, "alpha", MARKETS, null);
            assertFalse(nodes.choose().isDropCopy(), alive::toString);
        }
    }

    @Test
    void shouldRemoveDropCopyWhenItsReaderCloses()
    {
        copy.close();
        final ReaderException ex = assertThrows(ReaderException.class, () -> chosen("copy", null));
        assertEquals(ReaderException.Code.NO_NODE, ex.code());
    }
}
