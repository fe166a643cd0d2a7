package io.belay.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

import io.belay.cli.Belay;
import io.belay.kv.lmdb.LmdbStore;
import io.belay.kv.state.Applier;
import io.belay.kv.state.VersionedStore;
import io.belay.kv.wire.StoreFormat;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code belay crash kv}, which cuts the power of the disk of a key-value store. */
@Timeout(300)
@Tag("slow")
class KvPowerCutsTest
{
    @TempDir
    private Path directory;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @Test
    void shouldRejectInvalidOptionsAndANonEmptyDirectory() throws IOException
    {
        Files.writeString(directory.resolve("something"), "");

        assertEquals(2, cut("--cuts", "0"));
        assertEquals(2, cut("--disk", "fat"));
        assertEquals(6, cut("--dir", directory.toString()));
        assertTrue(err.toString().contains("is not empty"), err::toString);
    }

    @Test
    void shouldDetectAStoreWithMissingOrDifferentFrames() throws IOException
    {
        final KvScript script = new KvScript(1);
        final ExpandableArrayBuffer frame = new ExpandableArrayBuffer();
        try (LmdbStore file = LmdbStore.open(directory, 64L << 20, Runnable::run))
        {
            final VersionedStore store = new VersionedStore(file, 1);
            final Applier applier = new Applier(store, (verdict) -> { });
            for (long txid = 1; txid <= 1220; txid++)
            {
                applier.apply(1, txid, txid, KvScript.timestampOf(txid), frame, 0, script.encode(txid, frame));
            }

            assertThrows(IllegalStateException.class, () -> new KvModel(script).advanceTo(1221).requireIn(store));
            assertThrows(IllegalStateException.class, () -> new KvModel(new KvScript(2)).advanceTo(1220).requireIn(store));
            new KvModel(script).advanceTo(1220).requireIn(store);
            new KvModel(script).advanceTo(1220 - KvScript.HISTORY).requireIn(store);
            assertEquals(StoreFormat.NEWEST, store.state().format());
            assertTrue(store.state().pinCount() > 0);
            assertTrue(store.state().compacted() > 0);
        }
    }

    @Test
    void shouldOpenAtACheckpointAndEqualTheModelWhenThePowerWasCut()
    {
        assumeTrue(null == Volume.whyNot(), Volume::whyNot);

        final int exitCode =
            cut("--cuts", "2", "--seed", System.getProperty("belay.test.seed", "1"), "--dir", directory.toString());

        assumeFalse(err.toString().contains("cannot mount a disk on this machine"), err::toString);
        assertEquals(0, exitCode, () -> out + System.lineSeparator() + err);
        assertTrue(out.toString().contains("cuts on ext4: 2, violations: 0"), out::toString);
        assertFalse(Files.exists(directory.resolve("store-1")), "the mount point was not removed");
    }

    private int cut(final String... options)
    {
        return Belay.commandLine().setOut(new PrintWriter(out, true)).setErr(new PrintWriter(err, true))
            .execute(Stream.concat(Stream.of("crash", "kv"), Stream.of(options)).toArray(String[]::new));
    }
}
