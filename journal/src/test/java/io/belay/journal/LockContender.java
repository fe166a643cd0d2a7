package io.belay.journal;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

import io.belay.journal.cycle.JournalLock;
import io.belay.support.child.Jvm;

/**
 * Another process, which asks for the lock of a journal when it is told to.
 */
final class LockContender implements AutoCloseable
{
    static final String TAKEN = "taken";

    private final Process process;
    private final Writer orders;
    private final BufferedReader answers;

    LockContender() throws IOException
    {
        process = new ProcessBuilder(Jvm.small(LockContender.class)).redirectErrorStream(true).start();
        orders = process.outputWriter(StandardCharsets.UTF_8);
        answers = process.inputReader(StandardCharsets.UTF_8);
    }

    /** Ends with its parent, which closes the pipe. */
    public static void main(final String[] args) throws IOException
    {
        final BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String order = in.readLine(); null != order; order = in.readLine())
        {
            final Path directory = Path.of(order.substring(1));
            System.out.println('?' == order.charAt(0) ? "" + JournalLock.isHeld(directory) : take(directory));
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

    /** {@link #TAKEN}, and let go at once, or why not. */
    String tryToTake(final Path directory) throws IOException
    {
        return ask('!', directory);
    }

    boolean seesHolder(final Path directory) throws IOException
    {
        return Boolean.parseBoolean(ask('?', directory));
    }

    private String ask(final char order, final Path directory) throws IOException
    {
        orders.write(order + directory.toString() + "\n");
        orders.flush();

        return answers.readLine();
    }

    @Override
    public void close() throws IOException
    {
        orders.close();
        process.destroyForcibly();
    }
}
