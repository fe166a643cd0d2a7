package io.belay.files.peer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

import io.belay.files.store.Content;
import io.belay.files.store.DirectoryObjectStore;
import io.belay.files.store.SegmentStore;
import io.belay.files.store.StoredObject;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class PeerStoreTest
{
    private static final byte[] LONG = TestBytes.bytes(1_500_000);

    @TempDir
    private Path directory;
    private final FakePeer alpha = new FakePeer("alpha");
    private final PeerStore store = new PeerStore(alpha.peer, () -> alpha.serve(0));
    private DirectoryObjectStore cold;

    @BeforeEach
    void fill() throws IOException
    {
        cold = new DirectoryObjectStore(Files.createDirectory(directory.resolve("cold")));
        alpha.source = (wanted) -> PeerStore.serve(cold, wanted);
        Files.createDirectory(directory.resolve("cold/a"));
        Files.write(directory.resolve("cold/a/1"), LONG);
        Files.writeString(directory.resolve("cold/a/2"), "0123456789");
        Files.writeString(directory.resolve("cold/empty"), "");
    }

    private String read(final String name, final long offset, final long length) throws IOException
    {
        return new String(store.open(name, offset, length).readAllBytes(), UTF_8);
    }

    @Test
    void shouldNotReadOutsideDirectoryOfPeer() throws IOException
    {
        final Path secret = Files.writeString(directory.resolve("secret"), "mine");
        Files.createSymbolicLink(directory.resolve("cold/link"), secret);
        Files.createSymbolicLink(directory.resolve("cold/up"), directory);

        for (final String name : List.of("a/3", "../secret", "a/../../secret", secret.toString(), "a\0", ""))
        {
            assertThrows(NoSuchFileException.class, () -> read(name, 0, 4), name);
        }

        for (final String link : List.of("link", "up/secret"))
        {
            assertEquals(IOException.class, assertThrows(IOException.class, () -> read(link, 0, 4)).getClass(), "not absent");
        }

        assertThrows(IOException.class, () -> store.list("../", ""));
        assertThrows(IOException.class, () -> store.list("up/", ""));
    }

    @Test
    void shouldRejectWritesAndUseAfterClose()
    {
        assertThrows(IOException.class, () -> store.write("a/3", Content.of(new byte[1])));
        assertThrows(IOException.class, () -> store.delete("a/2"));
        store.close();
        assertThrows(IOException.class, () -> read("a/2", 0, 1));
        assertEquals(List.of(), alpha.opened);
    }

    @Test
    void shouldReportPeerWithoutColdTierOrWithAnotherVersion()
    {
        alpha.source = (wanted) -> ServedContent.of("a/1 many\n".getBytes(UTF_8));
        assertTrue(assertThrows(IOException.class, store::init).getMessage().contains("the same version"));

        alpha.source = (wanted) ->
        {
            throw new NoSuchFileException(wanted.name());
        };
        assertTrue(assertThrows(IOException.class, store::init).getMessage().contains("belay.files.cold"));
    }

    @Test
    void shouldFailOnTruncatedObject() throws IOException
    {
        final InputStream in = store.open("a/1", 0, SegmentStore.TO_THE_END);
        Files.write(directory.resolve("cold/a/1"), new byte[1]);

        assertThrows(IOException.class, in::readAllBytes);
        assertEquals(List.of("'a/1' was requested by a peer but cannot be read: java.io.EOFException: the file was truncated " +
            "while it was being served"), alpha.errorLog);
    }

    @Test
    void shouldFailRatherThanEndEarlyWhenAnotherObjectWasOpened() throws IOException
    {
        final InputStream first = store.open("a/1", 0, SegmentStore.TO_THE_END);
        assertEquals("0123456789", read("a/2", 0, 10));

        assertThrows(IOException.class, first::readAllBytes);
    }

    @Test
    void shouldListWhatThePeerLists() throws IOException
    {
        store.init();

        assertEquals(List.of(new StoredObject("a/1", LONG.length), new StoredObject("a/2", 10), new StoredObject("empty", 0)),
            store.list("", ""));
        assertEquals(List.of(new StoredObject("a/2", 10)), store.list("a/", "a/1"));
        assertEquals(List.of(), store.list("b/", ""));
    }

    @Test
    void shouldReadObjectsAndPartsOfThem() throws IOException
    {
        assertEquals(LONG[0] & 0xFF, store.open("a/1", 0, SegmentStore.TO_THE_END).read()); // The remaining bytes are still in
                                                                                            // flight.
        assertEquals("567", read("a/2", 5, 3));
        assertEquals("56789", read("a/2", 5, SegmentStore.TO_THE_END));
        assertEquals("", read("a/2", 10, 1) + read("a/2", 11, 1) + read("a/2", 0, 0) + read("empty", 0, 1));
        assertArrayEquals(LONG, store.open("a/1", 0, SegmentStore.TO_THE_END).readAllBytes());
    }
}
