package io.belay.files.store;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.file.NoSuchFileException;
import java.util.List;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The tests that every writable {@link SegmentStore} must pass. */
public abstract class StoreContract
{
    protected SegmentStore store;

    /** Creates an empty store. */
    protected abstract SegmentStore newStore() throws IOException;

    @BeforeEach
    protected void open() throws IOException
    {
        store = newStore();
        store.init();
        store.init();
    }

    @AfterEach
    protected void close()
    {
        store.close();
    }

    protected boolean write(final String name, final String text) throws IOException
    {
        return store.write(name, Content.of(text.getBytes(US_ASCII)));
    }

    protected String read(final String name, final long offset, final long length) throws IOException
    {
        try (InputStream in = store.open(name, offset, length))
        {
            return new String(in.readAllBytes(), US_ASCII);
        }
    }

    private List<String> names(final String prefix, final String after) throws IOException
    {
        return store.list(prefix, after).stream().map(StoredObject::name).toList();
    }

    @Test
    protected void shouldRejectMissingObjectAndInvalidName()
    {
        assertThrows(NoSuchFileException.class, () -> read("a/1.seg", 0, 10));
        for (final String name : List.of("../a", "/a", "a/../b", "a//b", "a/", "", "a\0b", ".a"))
        {
            assertThrows(IOException.class, () -> write(name, "x"), name);
        }
    }

    @Test
    protected void shouldRefuseEachCallWhenClosed() throws IOException
    {
        write("a/1.seg", "one");
        store.close();

        assertThrows(IOException.class, () -> names("", ""));
        assertThrows(IOException.class, () -> read("a/1.seg", 0, 1));
        assertThrows(IOException.class, () -> write("a/2.seg", "two"));
        assertThrows(IOException.class, () -> store.delete("a/1.seg"));
    }

    @ParameterizedTest(name = "the content ends early without an error: {0}")
    @ValueSource(booleans = { false, true })
    protected void shouldNotExposeFailedWrite(final boolean isTruncated) throws IOException
    {
        assertThrows(IOException.class, () -> store.write("a/1.seg", new Content()
        {
            @Override
            public long length()
            {
                return 10;
            }

            @Override
            public InputStream open(final long offset) throws IOException
            {
                final InputStream rest = InputStream.nullInputStream();
                if (!isTruncated)
                {
                    rest.close();
                }

                return new SequenceInputStream(new ByteArrayInputStream(new byte[5]), rest);
            }
        }));

        assertEquals(List.of(), names("", ""));
    }

    @Test
    protected void shouldNeverOverwriteAndDeleteIdempotently() throws IOException
    {
        assertTrue(write("a/1.seg", "first"));
        assertFalse(write("a/1.seg", "second"));
        assertEquals("first", read("a/1.seg", 0, SegmentStore.TO_THE_END));

        store.delete("a/1.seg");
        store.delete("a/1.seg");
        assertEquals(List.of(), names("", ""));
    }

    @Test
    protected void shouldReadAnyRangeAndAnEmptyObject() throws IOException
    {
        write("a/1.seg", "0123456789");
        write("a/2.seg", "");

        assertEquals("345", read("a/1.seg", 3, 3));
        assertEquals("789", read("a/1.seg", 7, 100));
        assertEquals("789", read("a/1.seg", 7, SegmentStore.TO_THE_END));
        assertEquals("", read("a/1.seg", 10, 5));
        assertEquals("", read("a/2.seg", 0, 5));
    }

    @Test
    protected void shouldListInOrderByPrefixStartingAfterName() throws IOException
    {
        for (final String name : List.of("b/2.seg", "a/3.seg", "a/1.seg", "a/2.rest", "ab/1.seg"))
        {
            write(name, name);
        }

        assertEquals(List.of("a/1.seg", "a/2.rest", "a/3.seg", "ab/1.seg", "b/2.seg"), names("", ""));
        assertEquals(List.of("a/2.rest", "a/3.seg"), names("a/", "a/1.seg"));
        assertEquals(List.of(8L, 7L), store.list("a/", "a/1.seg").stream().map(StoredObject::length).toList());
        assertEquals(List.of("a/2.rest", "a/3.seg"), names("a/", "a/2"));
        assertEquals(List.of(), names("c/", ""));
    }
}
