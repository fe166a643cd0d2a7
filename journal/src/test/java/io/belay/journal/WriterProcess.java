package io.belay.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.belay.support.child.Jvm;

/**
 * Starts {@link WriterMain} in a process of its own.
 */
final class WriterProcess
{
    private WriterProcess()
    {
    }

    /** Builds the writer's command line. {@code wrapper} is an optional program to run it under, such as strace. */
    static ProcessBuilder of(
        final WriteMode mode,
        final Path journal,
        final Path acknowledged,
        final long batches,
        final String... wrapper)
    {
        final List<String> command = new ArrayList<>(List.of(wrapper));
        command.addAll(Jvm.small(WriterMain.class, journal.toString(), acknowledged.toString(), "" + batches, mode.name()));

        return new ProcessBuilder(command).redirectErrorStream(true);
    }

    static void awaitReady(final Process process) throws IOException
    {
        final BufferedReader out = process.inputReader(StandardCharsets.UTF_8);
        String line = out.readLine();
        while (null != line && !"READY".equals(line))
        {
            System.out.println(line);
            line = out.readLine();
        }

        assertEquals("READY", line);
    }

    /** Returns the last sequence that the writer has recorded as durable. */
    static long acknowledged(final Path file) throws IOException
    {
        return Files.exists(file) && Files.size(file) == Long.BYTES ?
            ByteBuffer.wrap(Files.readAllBytes(file)).order(ByteOrder.LITTLE_ENDIAN).getLong() : 0;
    }
}
