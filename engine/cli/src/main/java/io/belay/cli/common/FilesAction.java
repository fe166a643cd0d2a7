package io.belay.cli.common;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;

import io.belay.cli.journal.output.Format;
import io.belay.files.FilesConfig;
import io.belay.files.FilesDirectory;
import io.belay.files.pull.Announcement;
import io.belay.files.pull.AnnouncementLog;
import io.belay.files.pull.DirectoryFileStore;
import io.belay.files.pull.FileMode;
import io.belay.files.pull.Manifest;
import io.belay.files.store.RateLimiter;
import io.belay.node.ConfigException;
import io.belay.node.Settings;
import io.belay.node.config.FilesKeys;
import io.belay.support.text.Line;
import io.belay.support.text.TerminalText;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Base class of the commands that work on this machine's published files. */
public abstract class FilesAction implements Callable<Integer>
{
    @Spec
    public CommandSpec spec;
    public FilesSettings settings;
    public FilesConfig config;
    public FilesDirectory folder;
    public DirectoryFileStore shelf;
    public Line line;

    @Mixin
    private ConfigOptions options;

    @Option(names = "--format", defaultValue = "text", description = "Output format: text or json (default: ${DEFAULT-VALUE}).")
    private Format format;

    /** Runs the command, and returns the exit status. */
    protected abstract int run() throws IOException;

    @Override
    public final Integer call() throws IOException
    {
        final Settings loaded = options.settings();
        settings = new FilesSettings(loaded);
        if (loaded.text(FilesKeys.MARKET, "").isEmpty())
        {
            throw new ConfigException("'" + FilesKeys.MARKET + "' is not set: set it to the market in which files are published");
        }

        config = settings.withoutColdTier();
        folder = new FilesDirectory(config.directory());
        shelf = new DirectoryFileStore(config.directory(), new RateLimiter(config.bytesPerSecond()));
        line = format.newLine();

        return run();
    }

    public static void warn(final PrintWriter err, final String message)
    {
        err.println("belay: " + TerminalText.of(String.valueOf(message)));
        err.flush();
    }

    /** Refuses to report on a directory that no files process has used, because nothing is known about its files. */
    public final void requireUsedDirectory() throws IOException
    {
        if (!Files.isDirectory(config.directory().resolve(Announcement.STATE_DIRECTORY)))
        {
            throw new IOException("'belay files run' has never used " + config.directory() + ", or this user may not read it: " +
                "check belay.dir and " + FilesKeys.DIRECTORY + ", or run 'belay files pull' first");
        }
    }

    public final Manifest manifest() throws IOException
    {
        return AnnouncementLog.manifestIn(config.directory());
    }

    public final void print(final String state, final Announcement file)
    {
        line.lead("kind", state);
        line.text("name", file.name());
        if (!file.isRemoved())
        {
            line.number("bytes", file.length());
            line.word("sha256", file.sha256().hex());
            line.text("origin", file.origin());
            if (FileMode.DEFAULT != file.mode())
            {
                line.word("mode", Integer.toOctalString(file.mode()));
            }
        }

        if (0 != file.timeMs())
        {
            line.word("time", Instant.ofEpochMilli(file.timeMs()).toString());
        }

        printLine();
    }

    public final void printState(final Collection<Announcement> files) throws IOException
    {
        final boolean isRunning = folder.isLocked();
        final Map<String, Long> state = isRunning ? folder.state() : new HashMap<>();
        line.lead("kind", "summary");
        line.number("files", files.size());
        line.number("missing", files.stream().filter((file) -> !shelf.has(file)).count());
        line.flag("running", isRunning);
        for (final String key : List.of(FilesDirectory.CAUGHT_UP, FilesDirectory.COMPLETE))
        {
            line.flag(key, Objects.equals(1L, state.remove(key)));
        }

        state.remove(FilesDirectory.COMPLETED_SCAN);
        state.values().removeIf((count) -> 0 == count && Format.TEXT == format);
        state.forEach(line::number);
        printLine();
    }

    public final void printLine()
    {
        spec.commandLine().getOut().println(line.take());
    }
}
