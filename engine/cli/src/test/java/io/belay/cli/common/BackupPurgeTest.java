package io.belay.cli.common;

import io.belay.files.internal.markets.ColdMarketList;
import io.belay.files.segment.ObjectName;
import io.belay.files.store.Content;
import io.belay.files.store.DirectoryObjectStore;
import io.belay.files.store.SegmentStore;
import io.belay.journal.internal.markets.MarketRecord;
import io.belay.node.ConfigException;
import io.belay.node.Settings;
import io.belay.node.config.FilesKeys;
import io.belay.wire.MarketId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

class BackupPurgeTest
{
    @Test
    void shouldPurgeNothingUnlessEveryMarketHasItsOwnTombstone(@TempDir final Path cold) throws IOException
    {
        final Settings none = Settings.of(new Properties());
        assertThrows(ConfigException.class, () -> new BackupPurge(none));
        final BackupPurge purge = new BackupPurge(none.with(FilesKeys.COLD, cold.toString(), "test"));
        try (SegmentStore store = new DirectoryObjectStore(cold))
        {
            for (final String name : List.of("DELETED", "FOREIGN", "OPEN"))
            {
                final ObjectName origin = new ObjectName(ObjectName.Kind.ORIGIN, MarketId.of(name), 0, 0, 7);
                store.write(origin.toString(), Content.of(new byte[1]));
            }
            new ColdMarketList(store).add(List.of(
                MarketRecord.advanced(MarketId.of("DELETED"), "", MarketRecord.State.DELETED, 7),
                MarketRecord.advanced(MarketId.of("FOREIGN"), "", MarketRecord.State.DELETED, 8)));

            assertThrows(IOException.class, () -> purge.purge(List.of("DELETED", "OPEN"), 0));
            assertThrows(IOException.class, () -> purge.purge(List.of("DELETED", "FOREIGN"), 0));
            assertEquals(1, purge.purge(List.of("DELETED")));
            assertEquals(0, purge.purge(List.of("DELETED")));
            assertEquals(2, ObjectName.of(store.list("", "")).size());
        }
    }
}
