package io.belay.files.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryObjectStoreTest extends StoreContract
{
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
    void shouldFailTheListingOfAnUnreadableDirectoryButNotOfItsNeighbour() throws IOException
    {
        write("a/1.seg", "x");
        write("b/1.seg", "x");
        final Path locked = directory.resolve("cold/a");
        Files.setPosixFilePermissions(locked, Set.of());
        try
        {
            assumeFalse(Files.isReadable(locked), "this user reads every directory");

            assertThrows(AccessRefusedException.class, () -> store.list("", ""));
            assertThrows(AccessRefusedException.class, () -> store.list("a/", ""));
            assertThrows(AccessRefusedException.class, () -> read("a/1.seg", 0, 1));
            assertEquals(1, store.list("b/", "").size());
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
}
