package io.belay.journal;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

import io.belay.journal.cycle.JournalLock;
import io.belay.support.child.Jvm;

/** A second process that tries to acquire a journal's lock on request. */
final class LockContender implements AutoCloseable
{
    static final String TAKEN = "taken";

    private final Process process;
    private final Writer requests;
    private final BufferedReader responses;

    LockContender() throws IOException
    {
        process = new ProcessBuilder(Jvm.small(LockContender.class)).redirectErrorStream(true).start();
        requests = process.outputWriter(StandardCharsets.UTF_8);
        responses = process.inputReader(StandardCharsets.UTF_8);
    }

    /** Exits when the parent closes the pipe. */
    public static void main(final String[] args) throws IOException
    {
        final BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String request = in.readLine(); null != request; request = in.readLine())
        {
            final Path directory = Path.of(request.substring(1));
            System.out.println('?' == request.charAt(0) ? "" + JournalLock.isHeld(directory) : take(directory));
        }
    }

    private static String take(final Path directory) throws IOException
    {
        try (JournalLock lock = JournalLock.acquire(directory))
        {
            return null == lock ? "" : TAKEN;
        }
        catch (final JournalInUseException ex)
        {
            return ex.getMessage();
        }
    }

    /** Acquires and releases the lock. Returns {@link #TAKEN}, or the error message. */
    String tryToTake(final Path directory) throws IOException
    {
        return ask('!', directory);
    }

    boolean seesHolder(final Path directory) throws IOException
    {
        return Boolean.parseBoolean(ask('?', directory));
    }

    private String ask(final char request, final Path directory) throws IOException
    {
        requests.write(request + directory.toString() + "\n");
        requests.flush();

        return responses.readLine();
    }

    @Override
    public void close() throws IOException
    {
        requests.close();
        process.destroyForcibly();
    }
}
