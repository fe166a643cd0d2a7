package io.belay.kv.lmdb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;

import io.belay.kv.state.TestShard;
import io.belay.support.child.Jvm;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.lmdbjava.TargetName;

class NativeCodeTest
{
    private static final long SIZE = 8 << 20;

    @TempDir
    private Path directory;

    /** Creates a store, enlarges it, and prints a value that was stored in between. */
    static final class GrowingStore
    {
        private GrowingStore()
        {
        }

        public static void main(final String[] args) throws IOException
        {
            try (LmdbStore file = LmdbStore.open(Path.of(args[0]), SIZE, Runnable::run))
            {
                final TestShard shard = new TestShard(file);
                shard.put("a", "the value is intact");
                shard.store.commit();
            }

            try (LmdbStore file = LmdbStore.open(Path.of(args[0]), 2 * SIZE, Runnable::run))
            {
                System.out.println(new TestShard(file).get("a"));
            }
        }
    }

    private static String run(final List<String> command) throws IOException
    {
        return new String(new ProcessBuilder(command).redirectErrorStream(true).start().getInputStream().readAllBytes(), UTF_8);
    }

    /** Runs {@link GrowingStore} in a process in which fallocate fails, and returns its output. */
    private String growWhileFallocateFails(final String error) throws IOException
    {
        assumeTrue(run(List.of("sh", "-c", "strace -o /dev/null echo works")).startsWith("works"), "strace is not available");
        final List<String> command = new ArrayList<>(List.of("strace", "-f", "--seccomp-bpf", "-o", "/dev/null",
            "-e", "trace=fallocate", "-e", "inject=fallocate:error=" + error));
        command.addAll(Jvm.small(GrowingStore.class, directory.toString()));

        return run(command);
    }

    @Test
    @Tag("slow")
    void shouldAllocateTheFileOnAFileSystemWithoutFallocate() throws IOException
    {
        final String output = growWhileFallocateFails("EOPNOTSUPP");

        assertTrue(output.contains("the value is intact"), output);
        final String blocks = run(List.of("stat", "-c", "%b", directory.resolve(LmdbStore.DATA_FILE).toString()));
        assertTrue(Long.parseLong(blocks.strip()) * 512 >= 2 * SIZE, blocks);
    }

    @Test
    @Tag("slow")
    void shouldNotFillAFullDiskWithZeros() throws IOException
    {
        final String output = growWhileFallocateFails("ENOSPC");

        assertTrue(output.contains("the disk is full"), output);
    }

    @Test
    @Tag("slow")
    void shouldReportAnExceededQuota() throws IOException
    {
        final String output = growWhileFallocateFails("EDQUOT");

        assertTrue(output.contains("the disk quota is exceeded"), output);
    }

    private String selectedBuild(final String architecture, final String library, final String userChoice) throws IOException
    {
        final Properties properties = new Properties();
        properties.setProperty("os.arch", architecture);
        if (null != userChoice)
        {
            properties.setProperty(TargetName.LMDB_EMBEDDED_LIB_PROP, userChoice);
        }

        NativeCode.selectBuild(properties, Files.writeString(directory.resolve("maps"), "7f00-7f01 r-xp 0 08:01 7 " + library));

        return properties.getProperty(TargetName.LMDB_EMBEDDED_LIB_PROP);
    }

    @ParameterizedTest
    @CsvSource({ "amd64, x86_64", "aarch64, aarch64" })
    void shouldSelectABundledBuildForMusl(final String architecture, final String name) throws IOException
    {
        final String build = selectedBuild(architecture, "/lib/ld-musl-" + name + ".so.1", null);

        assertTrue(build.endsWith(name + "-linux-musl.so"), build);
        assertNotNull(TargetName.class.getClassLoader().getResource(build));
        assertEquals("chosen", selectedBuild(architecture, "/lib/ld-musl-" + name + ".so.1", "chosen"));
        assertNull(selectedBuild(architecture, "/usr/lib/libc.so.6", null));
    }
}
