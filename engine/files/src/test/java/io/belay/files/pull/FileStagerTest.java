package io.belay.files.pull;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import io.belay.files.peer.ServedContent;
import io.belay.files.peer.TestBytes;
import io.belay.files.store.RateLimiter;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Copying files for {@code files add}. */
class FileStagerTest
{
    private static final int LENGTH = 3 << 20;

    @TempDir
    private Path root;
    private Path source;
    private PartDirectory parts;

    private interface Change
    {
        void apply() throws IOException;
    }

    @BeforeEach
    void writeSource() throws IOException
    {
        source = Files.write(root.resolve("source"), new byte[LENGTH]);
        parts = new PartDirectory(root.resolve("files"), RateLimiter.NONE);
    }

    /** Applies the change after the first piece is copied. */
    private void assertRefused(final Change change) throws IOException
    {
        final AtomicBoolean isChanged = new AtomicBoolean();
        final IOException refusal = assertThrows(IOException.class, () -> parts.copy(source, "a", "", (count) ->
        {
            try
            {
                if (!isChanged.getAndSet(true))
                {
                    change.apply();
                }
            }
            catch (final IOException ex)
            {
                throw new UncheckedIOException(ex);
            }
        }));

        assertTrue(refusal.getMessage().startsWith(source + " changed while"), refusal::toString);
        try (Stream<Path> left = Files.list(parts.path))
        {
            assertEquals(List.of(), left.toList());
        }
    }

    @Test
    void shouldRefuseAFileThatIsRewrittenThoughItsTimeIsRestored() throws IOException
    {
        final FileTime time = Files.getLastModifiedTime(source);

        assertRefused(() ->
            Files.setLastModifiedTime(Files.write(source, TestBytes.bytes(LENGTH), StandardOpenOption.WRITE), time));
    }

    @Test
    void shouldRefuseAFileThatGrowsShrinksIsReplacedOrIsDeleted() throws IOException
    {
        assertRefused(() -> Files.write(source, new byte[1], StandardOpenOption.APPEND));
        assertRefused(() ->
            Files.move(Files.write(root.resolve("next"), new byte[LENGTH]), source, StandardCopyOption.ATOMIC_MOVE));
        assertRefused(() -> Files.write(source, new byte[LENGTH / 2]));
        assertRefused(() -> Files.delete(source));
    }

    @Test
    void shouldRefuseAFileThatIsWrittenThroughAMappingWithoutANewTimestamp() throws IOException
    {
        try (FileChannel channel = FileChannel.open(source, StandardOpenOption.READ, StandardOpenOption.WRITE))
        {
            final MappedByteBuffer mapped = channel.map(FileChannel.MapMode.READ_WRITE, 0, LENGTH);
            mapped.put(0, (byte)1).put(LENGTH - 1, (byte)1);

            assertRefused(() -> mapped.put(0, (byte)2).put(LENGTH - 1, (byte)2));
        }
    }

    @Test
    void shouldFailTheBatchWithTheErrorOfItsFile()
    {
        final Path absent = root.resolve("absent");
        try (FileStager fileStager = new FileStager(root.resolve("files"), RateLimiter.NONE, "alpha"))
        {
            assertEquals(absent.toString(), assertThrows(IOException.class, () -> fileStager.stage(
                List.of(new FileStager.Source("a", source, LENGTH), new FileStager.Source("b", absent, 1)),
                (files, bytes) -> { }))
                .getMessage());
        }

        assertEquals(0, parts.path.toFile().list().length);
    }

    @Test
    void shouldStageABatchInOrderAndReportProgress() throws IOException
    {
        final List<FileStager.Source> batch = new ArrayList<>();
        for (int i = 0; i < 100; i++)
        {
            batch.add(new FileStager.Source("f" + i, Files.write(root.resolve("f" + i), TestBytes.bytes(i)), i));
        }

        final List<String> progress = new ArrayList<>();
        try (FileStager fileStager = new FileStager(root.resolve("files"), RateLimiter.NONE, "alpha"))
        {
            final List<Announcement> staged = fileStager.stage(batch, (files, bytes) -> progress.add(files + " " + bytes));
            for (int i = 0; i < batch.size(); i++)
            {
                final byte[] bytes = Files.readAllBytes(batch.get(i).path());
                assertEquals(PullRig.file("f" + i, bytes, "alpha").requestedContent(), staged.get(i).requestedContent());
                try (ServedContent servedContent = new DirectoryFileStore(root.resolve("files"), RateLimiter.NONE)
                    .open(staged.get(i).requestedContent()))
                {
                    assertEquals(i, servedContent.length());
                }
            }
        }

        assertEquals("100 4950", progress.get(progress.size() - 1));
    }

    @Test
    void shouldLimitBatchesByCountAndByLength()
    {
        assertEquals(List.of(10_000, 10_000, 1), sizes(Collections.nCopies(20_001, new FileStager.Source("a", source, 1))));
        assertEquals(List.of(2, 1, 2), sizes(LongStream.of(1, 1, 1L << 30, 8 << 20, 8 << 20)
            .mapToObj((length) -> new FileStager.Source("a", source, length)).toList()));
    }

    private static List<Integer> sizes(final List<FileStager.Source> sources)
    {
        return FileStager.batches(sources).stream().map(List::size).toList();
    }
}
