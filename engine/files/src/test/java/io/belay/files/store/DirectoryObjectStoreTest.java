package io.belay.files.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;

import io.belay.support.child.Jvm;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryObjectStoreTest extends StoreContract
{
    private static final String SETPRIV = "/usr/bin/setpriv";

    @TempDir
    private Path directory;

    @Override
    protected SegmentStore newStore() throws IOException
    {
        return new DirectoryObjectStore(Files.createDirectory(directory.resolve("cold")));
    }

    @Test
    void shouldNotCreateDirectoryWhenDiskIsNotMounted()
    {
        store = new DirectoryObjectStore(directory.resolve("unmounted"));

        assertTrue(assertThrows(IOException.class, () -> write("a/1.seg", "x")).getMessage().contains("mount its disk"));
        assertFalse(Files.exists(directory.resolve("unmounted")));
    }

    @Test
    void shouldNotFollowSymlinkOutOfDirectory() throws IOException
    {
        Files.writeString(directory.resolve("private"), "mine");
        Files.createSymbolicLink(directory.resolve("cold/a"), directory);

        assertThrows(AccessRefusedException.class, () -> read("a/private", 0, 4));
        assertThrows(AccessRefusedException.class, () -> store.delete("a/private"));
        assertThrows(AccessRefusedException.class, () -> store.list("a/", ""));
        assertTrue(assertThrows(AccessRefusedException.class, () -> store.list("", "")).getMessage().contains("cold/a is a"));
        assertEquals(List.of(), store.list("b/", ""));
    }

    @Test
    void shouldFailTheListingOfAnUnreadableDirectoryButNotOfItsNeighbour() throws IOException, InterruptedException
    {
        write("a/1.seg", "x");
        write("b/1.seg", "x");
        final Path locked = directory.resolve("cold/a");
        Files.setPosixFilePermissions(locked, Set.of());
        try
        {
            if (Files.isReadable(locked))
            {
                assumeTrue(Files.isExecutable(Path.of(SETPRIV)), "root can read every directory without setpriv");
                final ProcessBuilder builder = new ProcessBuilder(SETPRIV, "--bounding-set=-all", "--inh-caps=-all");
                builder.command().addAll(Jvm.small(UnreadableDirectoryCheck.class, locked.getParent().toString()));
                final Process process = builder.redirectErrorStream(true).start();
                final String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
                assertEquals(0, process.waitFor(), output);
            }
            else
            {
                UnreadableDirectoryCheck.main(new String[]{locked.getParent().toString()});
            }
        }
        finally
        {
            Files.setPosixFilePermissions(locked, PosixFilePermissions.fromString("rwx------"));
        }
    }

    @Test
    void shouldListModificationTimesAndIgnoreWhatHasNoValidName() throws IOException
    {
        write("a/1.seg", "x");
        Files.setLastModifiedTime(directory.resolve("cold/a/1.seg"), FileTime.fromMillis(1_234_000));
        Files.createSymbolicLink(directory.resolve("cold/lost+found"), directory);

        assertEquals(List.of(new StoredObject("a/1.seg", 1, 1_234_000)), store.list("", ""));
    }

    /** A program, so that root can run it without its capabilities. */
    static final class UnreadableDirectoryCheck
    {
        private UnreadableDirectoryCheck()
        {
        }

        public static void main(final String[] args) throws IOException
        {
            final SegmentStore store = new DirectoryObjectStore(Path.of(args[0]));

            assertThrows(AccessRefusedException.class, () -> store.list("", ""));
            assertThrows(AccessRefusedException.class, () -> store.list("a/", ""));
            assertThrows(AccessRefusedException.class, () -> store.open("a/1.seg", 0, 1).close());
            assertEquals(1, store.list("b/", "").size());
        }
    }
}
