package io.belay.crash;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntFunction;

import io.belay.support.child.ChildProcess;

/** A process over all its lives on one machine. It is started again a second after it has ended by itself, as systemd does. */
final class Service implements AutoCloseable
{
    private static final long RESTART_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long END_MS = 60_000;
    /** A wrong configuration, and damaged data: a supervisor leaves these to a person. */
    private static final Set<Integer> FOR_A_PERSON = Set.of(2, 3);

    private final String name;
    private final String ready;
    private final PrivateMachine machine;
    private final FaultLibrary library;
    private final Path folder;
    private final IntFunction<List<String>> command;
    private final FaultControl control;
    /** Hears each line, too. */
    private final Consumer<String> listener;
    private final List<String> words = new ArrayList<>();
    private ChildProcess process;
    private boolean isWanted;
    private int lives;
    private long endedNs;

    /**
     * @param ready    what the line begins with that says that it runs.
     * @param folder   for what it keeps and says.
     * @param command  that starts it, by how often it was started before.
     * @param listener hears what it prints, or null.
     */
    Service(
        final String name,
        final String ready,
        final PrivateMachine machine,
        final FaultLibrary library,
        final Path folder,
        final IntFunction<List<String>> command,
        final Consumer<String> listener) throws IOException
    {
        this.name = name;
        this.ready = ready;
        this.machine = machine;
        this.library = library;
        this.folder = Files.createDirectories(folder);
        this.command = command;
        this.listener = listener;
        control = FaultControl.create(folder.resolveSibling(name + ".control"));
    }

    FaultControl control()
    {
        return control;
    }

    long pid()
    {
        return process.pid();
    }

    void start() throws IOException
    {
        start(List.of());
    }

    /** @param wrapper that it is started by, as another user. */
    void start(final List<String> wrapper) throws IOException
    {
        final List<String> all = new ArrayList<>(machine.enter());
        all.addAll(wrapper);
        all.add("env");
        all.addAll(library.environment(control, true));
        all.addAll(command.apply(lives));
        endedNs = 0;
        process = ChildProcess.start(name, all, ready, folder.resolve(++lives + ".log"), this::onLine);
        isWanted = true;
    }

    /** It stays away until it is started again. */
    void kill() throws InterruptedException
    {
        isWanted = false;
        if (null != process && !process.kill())
        {
            throw new IllegalStateException(name + " does not die");
        }
    }

    /** As a supervisor does it, with the time that this takes. */
    void stop() throws InterruptedException
    {
        isWanted = false;
        process.terminate();
        if (!process.awaitExit(END_MS))
        {
            throw new IllegalStateException(name + " does not end");
        }
    }

    boolean awaitReady(final long ms) throws InterruptedException
    {
        return process.awaitReady(ms);
    }

    /** What a supervisor does, called again and again. */
    void keepUp() throws IOException
    {
        if (!isWanted || process.isAlive())
        {
            return;
        }

        if (FOR_A_PERSON.contains(process.exitCode()))
        {
            throw new IllegalStateException(this + ", which needs a person");
        }

        final long nowNs = System.nanoTime();
        endedNs = 0 == endedNs ? nowNs : endedNs;
        if (nowNs - endedNs >= RESTART_NS)
        {
            start();
        }
    }

    private void onLine(final String line)
    {
        if (null != listener)
        {
            listener.accept(line);
        }

        synchronized (words)
        {
            words.add(line);
        }
    }

    /** Its lines from one on, but for those that say that it runs. */
    List<String> words(final int from)
    {
        synchronized (words)
        {
            return words.subList(Math.min(from, words.size()), words.size()).stream()
                .filter((line) -> !line.startsWith(ready)).map((line) -> name + ": " + line).toList();
        }
    }

    int wordCount()
    {
        synchronized (words)
        {
            return words.size();
        }
    }

    @Override
    public String toString()
    {
        return name + ' ' + (null == process ? "was never started" : process.isAlive() ? "runs: " + process.lastOutput() :
            "ended with " + process.exitCode() + ": " + process.lastOutput());
    }

    @Override
    public void close()
    {
        isWanted = false;
        if (null != process)
        {
            process.close();
        }

        control.close();
    }
}
