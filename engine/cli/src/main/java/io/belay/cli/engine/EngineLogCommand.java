package io.belay.cli.engine;

import io.belay.cli.common.UnreachableException;
import io.belay.fanout.BelayReader;
import io.belay.fanout.CommittedFrame;
import io.belay.fanout.FrameHandler;
import io.belay.fanout.MarketSnapshot;
import io.belay.node.cli.ExitCodes;
import io.belay.runner.LogReplay;
import io.belay.runner.Replica;
import io.belay.runner.StateMachine;
import io.belay.runner.StateMachineException;
import io.belay.support.process.OutputPipeMonitor;
import io.belay.support.thread.Interrupts;
import org.agrona.collections.MutableLong;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** {@code belay engine log}: prints the log of a state machine as sessions, commands and their effects. */
@Command(
    name = "log",
    header = "Prints the log of a state machine as commands, replies and timers.",
    description = "Prints each session event and command with its txid and time. With --class, it runs the application on " +
        "them, and also prints the replies, messages, outputs and timers. Nothing is written to the cluster. It starts at the " +
        "newest snapshot if --from is later, or if retention has deleted the first frames.",
    exitCodeListHeading = "%nExit status:%n",
    exitCodeList =
    {
        "0:the log was printed",
        "1:the application has failed, or the frames are not available",
        "2:invalid command line",
        "4:the media driver or node is not running",
        "6:the node does not have that market",
        "141:standard output was closed"},
    mixinStandardHelpOptions = true)
final class EngineLogCommand implements Callable<Integer>
{
    private static final int FRAMES_MAX = 1024;
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final DateTimeFormatter TIME =
        DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSS'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    @Option(names = "--from", paramLabel = "TXID", description = "First txid to print (default: the first that is available).")
    private long fromTxid;

    @Option(names = "--to", paramLabel = "TXID", description = "Last txid to print (default: the end of the log).")
    private long toTxid = Long.MAX_VALUE;

    @Option(names = "--class", paramLabel = "NAME",
        description = "The application's StateMachine class, which needs a constructor without parameters.")
    private String className;

    @Option(names = "--class-path", paramLabel = "PATH", defaultValue = ".",
        description = "The application's jars and directories, separated by colons (default: the current directory).")
    private String classPath;

    @Option(names = "--skip", paramLabel = "LIST", defaultValue = "",
        description = "The commands and timers that the replicas have skipped, as in belay.runner.skip.")
    private String skip;

    @Mixin
    private EngineOptions options;

    @Spec
    private CommandSpec spec;

    private long txid;

    @Override
    public Integer call() throws IOException
    {
        if (fromTxid < 0 || toTxid < Math.max(1, fromTxid) || !skip.matches("(\\d{1,18}(:-?\\d{1,18})?(, *(?!$)|$))*"))
        {
            throw new ParameterException(spec.commandLine(),
                "--from and --to must be txids in ascending order, and --skip a list of TXID or TXID:TIMER");
        }

        final List<URL> urls = new ArrayList<>();
        for (final String entry : classPath.split(File.pathSeparator, -1))
        {
            urls.add(Path.of(entry).toUri().toURL());
        }

        try (URLClassLoader loader = new URLClassLoader(urls.toArray(URL[]::new), getClass().getClassLoader()))
        {
            return replay(null == className ? null : instantiate(loader));
        }
        catch (final StateMachineException ex)
        {
            return options.fail(ex.getMessage());
        }
    }

    private StateMachine instantiate(final ClassLoader loader)
    {
        try
        {
            final Constructor<? extends StateMachine> constructor =
                loader.loadClass(className).asSubclass(StateMachine.class).getDeclaredConstructor();
            constructor.setAccessible(true);

            return constructor.newInstance();
        }
        catch (final ReflectiveOperationException | ClassCastException | LinkageError ex)
        {
            throw new ParameterException(spec.commandLine(), "--class " + className + " cannot be created from --class-path " +
                classPath + ": " + Objects.requireNonNullElse(ex.getCause(), ex) + ". It must implement StateMachine, and have " +
                "a constructor without parameters", ex);
        }
    }

    private int replay(final StateMachine machine)
    {
        final boolean hasFirstFrame = 1 == firstTxid();
        final Replica.Context context =
            new Replica.Context().market(options.market).version(Integer.MAX_VALUE).skip(null == machine ? "" : skip);
        try (MarketSnapshot snapshot =
            hasFirstFrame && 0 == fromTxid ? null : BelayReader.newestSnapshot(options.reader(), options.market))
        {
            txid = null != snapshot && (!hasFirstFrame || snapshot.position().txid() < fromTxid) ? snapshot.position().txid() : 0;
            if (txid >= (0 == fromTxid ? toTxid : fromTxid))
            {
                return options.fail("retention has deleted the first frames, so the log can be replayed only after the newest " +
                    "snapshot, from txid " + (txid + 1));
            }

            try (LogReplay replay = new LogReplay(context, machine, 0 == txid ? null : snapshot.content());
                BelayReader reader = BelayReader.connect(
                    0 == txid ? options.reader() : options.reader().positions(Map.of(options.market, snapshot.position()))))
            {
                read(reader, (frame) -> print(replay, frame), () -> txid >= toTxid || isOutputClosed());
            }
        }

        return isOutputClosed() ? ExitCodes.OUTPUT_CLOSED : ExitCodes.OK;
    }

    private boolean isOutputClosed()
    {
        return OutputPipeMonitor.isClosed(spec.commandLine().getOut());
    }

    private long firstTxid()
    {
        final MutableLong first = new MutableLong(Long.MAX_VALUE);
        try (BelayReader reader = BelayReader.connect(options.reader()))
        {
            read(reader, (frame) -> first.set(Math.min(first.get(), frame.txid())), () -> Long.MAX_VALUE != first.get());
        }

        return first.get();
    }

    /** Reads until the end of the log, or until a condition holds. */
    private static void read(final BelayReader reader, final FrameHandler handler, final BooleanSupplier isDone)
    {
        do
        {
            reader.await(handler, FRAMES_MAX, POLL_NS);
            if (reader.nodeName().isEmpty() || Interrupts.isPending())
            {
                throw new UnreachableException("the node has stopped before the log was read");
            }
        }
        while (!isDone.getAsBoolean() && !reader.isCaughtUp());
    }

    private void print(final LogReplay replay, final CommittedFrame frame)
    {
        txid = frame.txid();
        if (txid <= toTxid)
        {
            replay.apply(frame, (line) ->
            {
                if (txid >= fromTxid)
                {
                    options.print(txid + " " + TIME.format(Instant.ofEpochMilli(replay.timeMs())) + " " + line);
                }
            });
        }
    }
}
