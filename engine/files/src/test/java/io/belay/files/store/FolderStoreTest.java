package io.belay.files.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FolderStoreTest extends StoreContract
{
    @TempDir
    private Path folder;

    @Override
    protected SegmentStore newStore() throws IOException
    {
        return new FolderStore(Files.createDirectory(folder.resolve("cold")));
    }

    @Test
    void shouldMakeNoFolderWhereADiskIsNotMounted()
    {
        store = new FolderStore(folder.resolve("unmounted"));

        assertTrue(assertThrows(IOException.class, () -> write("a/1.seg", "x")).getMessage().contains("mount its disk"));
        assertFalse(Files.exists(folder.resolve("unmounted")));
    }

    @Test
    void shouldFollowNoLinkOutOfItsFolder() throws IOException
    {
        Files.writeString(folder.resolve("private"), "mine");
        Files.createSymbolicLink(folder.resolve("cold/a"), folder);

        assertThrows(NoSuchFileException.class, () -> read("a/private", 0, 4));
        assertThrows(NoSuchFileException.class, () -> store.delete("a/private"));
        assertEquals(List.of(), store.list("", ""));
    }
}
