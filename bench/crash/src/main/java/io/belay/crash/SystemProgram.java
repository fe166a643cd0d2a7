package io.belay.crash;

import java.io.File;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Runs system programs to completion.
 */
public final class SystemProgram
{
    private static final long TIMEOUT_S = 180;

    private SystemProgram()
    {
    }

    /** Returns whether a program is installed. */
    static boolean exists(final String name)
    {
        return null != find(name);
    }

    /** Returns the reason why these programs cannot be run as root on this machine, or null if they can. */
    public static String whyNotAsRoot(final String... names)
    {
        return !"root".equals(System.getProperty("user.name")) ? "needs root" :
            Stream.of(names).filter((name) -> !exists(name)).map((name) -> "no " + name).findFirst().orElse(null);
    }

    private static String find(final String name)
    {
        final String path = String.valueOf(System.getenv("PATH"));

        return Stream.concat(Stream.of(path.split(File.pathSeparator, -1)), Stream.of("/usr/sbin", "/sbin"))
            .map((directory) -> Path.of(directory).resolve(name))
            .filter(Files::isExecutable)
            .map(Path::toString)
            .findFirst()
            .orElse(null);
    }

    /**
     * Runs a program and waits for it to exit.
     *
     * @param command the program and its arguments.
     * @return the program's output.
     * @throws IOException if the program fails; the message includes its output.
     */
    public static String run(final String... command) throws IOException
    {
        final String program = find(command[0]);
        if (null == program)
        {
            throw new IOException(command[0] + " is not installed");
        }

        final String[] arguments = command.clone();
        arguments[0] = program;
        final Path output = Files.createTempFile("belay-crash", ".txt");
        try
        {
            final Process process =
                new ProcessBuilder(arguments).redirectErrorStream(true).redirectOutput(output.toFile()).start();
            if (!process.waitFor(TIMEOUT_S, TimeUnit.SECONDS))
            {
                process.destroyForcibly();
                throw new IOException(List.of(arguments) + " did not exit within " + TIMEOUT_S + " s");
            }

            final String text = Files.readString(output, StandardCharsets.UTF_8).strip();
            if (0 != process.exitValue())
            {
                throw new IOException(List.of(arguments) + " failed: " + text);
            }

            return text;
        }
        catch (final InterruptedException ex)
        {
            Thread.currentThread().interrupt();
            throw (IOException)new InterruptedIOException("while " + List.of(arguments) + " ran").initCause(ex);
        }
        finally
        {
            Files.deleteIfExists(output);
        }
    }
}
