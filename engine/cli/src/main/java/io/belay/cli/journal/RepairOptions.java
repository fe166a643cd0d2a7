package io.belay.cli.journal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.belay.cli.common.ConfigOptions;
import io.belay.cli.common.FilesSettings;
import io.belay.files.internal.ColdEntrySource;
import io.belay.files.store.SegmentStore;
import io.belay.journal.JournalFiles;
import io.belay.journal.JournalInUseException;
import io.belay.journal.NewerFormatException;
import io.belay.journal.internal.DirectoryEntrySource;
import io.belay.journal.internal.EntrySource;
import io.belay.journal.internal.OfflineRepair;
import io.belay.journal.tools.CommandException;
import io.belay.node.NodeConfig;
import io.belay.node.Settings;
import io.belay.node.cli.ExitCodes;
import io.belay.node.config.FilesKeys;
import io.belay.node.internal.repair.PeerEntrySource;
import io.belay.support.internal.log.Loggers;
import org.agrona.CloseHelper;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of {@code belay verify --repair}, and the sources of entries that they select. */
final class RepairOptions
{
    @Option(names = "--repair", description = "Repair the journal of a stopped node before verifying it. Run this as the user " +
        "that owns the journal.")
    private boolean isRepair;

    @Option(names = "--from", paramLabel = "SOURCE", description = "With --repair, where to get lost entries: the directory " +
        "of another node or its journal, or a cold tier (a directory or s3://bucket/prefix). May be repeated (default: the " +
        "other nodes and the cold tier of the configuration).")
    private List<String> locations = new ArrayList<>();

    @Mixin
    private ConfigOptions configOptions = new ConfigOptions();

    /** Repairs a journal. Returns null if no repair was requested. */
    OfflineRepair.Result run(final Path directory, final Consumer<String> log) throws CommandException
    {
        if (!isRepair)
        {
            if (!locations.isEmpty() || configOptions.hasConfigOption())
            {
                throw new CommandException(ExitCodes.USAGE, "--from and --config require --repair");
            }

            return null;
        }

        final Path journal = journalIn(directory);
        if (null == journal)
        {
            throw new CommandException(ExitCodes.PRECONDITION, directory + " is not the directory of a node or of a journal");
        }

        final List<AutoCloseable> resources = new ArrayList<>();
        try
        {
            final List<EntrySource> sources = sources(directory, resources);
            final AtomicBoolean lacksEntries = new AtomicBoolean();
            final List<EntrySource> tried = new ArrayList<>(sources);
            tried.add((repair) -> lacksEntries.set(true)); // A source is asked only for what the earlier ones did not supply.
            final OfflineRepair.Result result = OfflineRepair.run(journal, tried, Loggers.to(log));
            if (lacksEntries.get())
            {
                log.accept(sources.isEmpty() ?
                    "there is no source of entries: pass the node's --config with -Dbelay.node=NAME, or --from" :
                    "the sources were " + sources + "; --from selects others");
            }

            return result;
        }
        catch (final JournalInUseException ex)
        {
            throw new CommandException(ExitCodes.PRECONDITION, "the node of " + directory + " is running, and repairs its " +
                "sealed files itself: see 'belay status'. To use --repair, stop the node first", ex);
        }
        catch (final IOException | UncheckedIOException | NewerFormatException ex)
        {
            throw new CommandException(ExitCodes.PRECONDITION, "cannot repair " + directory + ": " +
                (ex instanceof FileSystemException ? ex.toString() : ex.getMessage()) + ". This attempt lost no data", ex);
        }
        finally
        {
            CloseHelper.quietCloseAll(resources);
        }
    }

    private List<EntrySource> sources(final Path directory, final List<AutoCloseable> resources) throws CommandException
    {
        final List<EntrySource> sources = new ArrayList<>();
        if (locations.isEmpty())
        {
            final Settings settings = configOptions.settings(true, Map.of("belay.dir", directory.toString()));
            if (settings.has("belay.node"))
            {
                final PeerEntrySource peers = new PeerEntrySource(NodeConfig.from(settings));
                resources.add(peers);
                sources.add(peers);
            }

            final String cold = settings.text(FilesKeys.COLD, "");
            if (!cold.isEmpty())
            {
                sources.add(coldTier(cold, resources));
            }
        }

        for (final String location : locations)
        {
            if (!location.startsWith("s3:") && !Files.isDirectory(Path.of(location)))
            {
                throw new CommandException(ExitCodes.PRECONDITION, "--from " + location + ": no such directory");
            }

            final Path journal = journalIn(Path.of(location));
            sources.add(null == journal ? coldTier(location, resources) : new DirectoryEntrySource(journal));
        }

        return sources;
    }

    private EntrySource coldTier(final String location, final List<AutoCloseable> resources)
    {
        final SegmentStore store = new FilesSettings(configOptions.settings()).coldTier(location).open();
        resources.add(store);

        return new ColdEntrySource(store);
    }

    private static Path journalIn(final Path directory)
    {
        return Stream.of(directory, directory.resolve("journal")).filter(JournalFiles::isThere).findFirst().orElse(null);
    }
}
