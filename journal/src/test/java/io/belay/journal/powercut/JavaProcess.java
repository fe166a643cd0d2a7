package io.belay.journal.powercut;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.belay.support.child.Jvm;

/** A child JVM with this JVM's class path, whose output goes to a file. */
public final class JavaProcess implements AutoCloseable
{
    private final Process process;
    private final Path outputFile;

    private JavaProcess(final Process process, final Path outputFile)
    {
        this.process = process;
        this.outputFile = outputFile;
    }

    /** Starts a main class with assertions disabled. */
    public static JavaProcess start(final Class<?> main, final Path outputFile, final String... args) throws IOException
    {
        return new JavaProcess(
            new ProcessBuilder(Jvm.small(main, args)).redirectErrorStream(true).redirectOutput(outputFile.toFile()).start(),
            outputFile);
    }

    boolean isAlive()
    {
        return process.isAlive();
    }

    /** Waits for the process to exit, and returns false on a timeout. */
    public boolean await(final long timeoutS) throws InterruptedException
    {
        return process.waitFor(timeoutS, TimeUnit.SECONDS);
    }

    /** Returns the lines that the process has printed. */
    public List<String> output() throws IOException
    {
        return Files.readAllLines(outputFile, StandardCharsets.UTF_8);
    }

    /** Kills the process with SIGKILL, and waits for it to exit. */
    @Override
    public void close()
    {
        process.destroyForcibly().onExit().join();
    }
}
