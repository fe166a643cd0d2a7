package io.belay.journal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.belay.support.child.Jvm;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 60, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class OutputFileTest
{
    private static final OutputFile.Content NEW = (out) -> out.write("new".getBytes(StandardCharsets.UTF_8));

    @TempDir
    private Path folder;

    private static String refusal(final Path named)
    {
        return assertThrows(OutputFile.WriteException.class, () -> OutputFile.of(named).write(NEW)).getMessage();
    }

    private List<String> names() throws IOException
    {
        try (Stream<Path> files = Files.list(folder))
        {
            return files.map((file) -> file.getFileName().toString()).sorted().toList();
        }
    }

    @Test
    void shouldRejectInvalidOutputPath() throws IOException
    {
        final Path circle = folder.resolve("circle");
        Files.createSymbolicLink(circle, circle);
        final Path none = folder.resolve("none");

        assertEquals("cannot write " + folder + ": the path is a directory; specify a file in it", refusal(folder));
        assertEquals("cannot write " + circle + ": the path is a loop of symbolic links", refusal(circle));
        assertEquals("cannot write " + none.resolve("file") + ": there is no directory " + none, refusal(none.resolve("file")));
        assertEquals(List.of("circle"), names());
    }

    @Test
    void shouldReportFullDiskEvenIfStreamSwallowsError()
    {
        final Path full = Path.of("/dev/full");
        final IOException ex = assertThrows(OutputFile.WriteException.class, () -> OutputFile.of(full).write((out) ->
        {
            final PrintStream hiding = new PrintStream(out, false, StandardCharsets.UTF_8);
            hiding.print("lost");
            hiding.flush();
        }));

        assertEquals("cannot write /dev/full: No space left on device", ex.getMessage());
    }

    /** The kernel writes as much as fits, and fails only the next write. */
    @Test
    void shouldDetectPartialWriteOnNearlyFullDisk() throws IOException, InterruptedException
    {
        final Path file = Files.writeString(folder.resolve("file"), "old");
        final List<String> command = Jvm.small(BigWriter.class, file.toString());
        command.addAll(0, List.of("sh", "-c", "ulimit -f 8; exec \"$@\"", "sh"));
        final Process writer = new ProcessBuilder(command).start();
        final String err = new String(writer.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);

        assertEquals(1, writer.waitFor(), err);
        assertTrue(err.contains("cannot write " + file + ": File too large"), err);
        assertEquals("old", Files.readString(file));
        assertEquals(List.of("file"), names());
    }

    /** Runs with a file size limit of a few kilobytes. */
    static final class BigWriter
    {
        private BigWriter()
        {
        }

        public static void main(final String[] args) throws IOException
        {
            OutputFile.of(Path.of(args[0])).write((out) -> out.write(new byte[20_000]));
        }
    }

    @Test
    void shouldLeaveFileUnchangedWhenOutputIsIncomplete() throws IOException
    {
        final Path file = Files.writeString(folder.resolve("file"), "old");
        assertThrows(IllegalStateException.class, () -> OutputFile.of(file).write((out) ->
        {
            out.write(new byte[1 << 20]);
            throw new IllegalStateException("the rest is damaged");
        }));

        assertEquals("old", Files.readString(file));
        assertEquals(List.of("file"), names());
    }

    @Test
    void shouldReplaceSymlinkTargetAndPreservePermissions() throws IOException
    {
        final Path other = Files.createDirectory(folder.resolve("disk"));
        final Path file = Files.writeString(other.resolve("file"), "old");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
        final Path link = Files.createSymbolicLink(folder.resolve("link"), Path.of("disk/second"));
        Files.createSymbolicLink(other.resolve("second"), Path.of("file"));
        Files.writeString(folder.resolve("link.tmp"), "mine");

        OutputFile.of(link).write(NEW);

        assertTrue(Files.isSymbolicLink(link));
        assertEquals("new", Files.readString(file));
        assertEquals("rw-r-----", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
        assertEquals(List.of("disk", "link", "link.tmp"), names());
    }

    @Test
    void shouldCreateTargetOfDanglingSymlink() throws IOException
    {
        final Path link = Files.createSymbolicLink(folder.resolve("link"), Path.of("file"));
        OutputFile.of(link).write(NEW);

        assertTrue(Files.isSymbolicLink(link));
        assertEquals("new", Files.readString(folder.resolve("file")));
    }

    @Test
    void shouldWriteIntoAPipe() throws IOException, InterruptedException
    {
        final Path pipe = folder.resolve("pipe");
        assertEquals(0, new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor());
        final CompletableFuture<byte[]> read = new CompletableFuture<>();
        final Thread reader = new Thread(() ->
        {
            try
            {
                read.complete(Files.readAllBytes(pipe));
            }
            catch (final IOException ex)
            {
                read.completeExceptionally(ex);
            }
        });
        reader.start();
        OutputFile.of(pipe).write(NEW);

        assertArrayEquals("new".getBytes(StandardCharsets.UTF_8), read.join());
        assertEquals(List.of("pipe"), names());
    }

    @Test
    void shouldTreatDashAndDevStdoutAsStandardOutput() throws IOException
    {
        final Path link = Files.createSymbolicLink(folder.resolve("link"), Path.of("/proc/self/fd/1"));
        final PrintStream before = System.out;
        final ByteArrayOutputStream written = new ByteArrayOutputStream();
        System.setOut(new PrintStream(written, false, StandardCharsets.UTF_8));
        try
        {
            OutputFile.of(Path.of("-")).write(NEW);
            OutputFile.of(link).write(NEW);
        }
        finally
        {
            System.setOut(before);
        }

        assertEquals("newnew", written.toString(StandardCharsets.UTF_8));
        assertEquals(List.of("link"), names());
    }
}
