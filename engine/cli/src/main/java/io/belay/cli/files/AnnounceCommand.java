package io.belay.cli.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.belay.cli.common.FilesAction;
import io.belay.cli.journal.output.Progress;
import io.belay.client.BelayClient;
import io.belay.client.Market;
import io.belay.client.Outcome;
import io.belay.files.FilesDirectory;
import io.belay.files.pull.Announcement;
import io.belay.files.pull.FileStager;
import io.belay.files.pull.Manifest;
import io.belay.files.pull.NameConflictDetector;
import io.belay.files.store.RateLimiter;
import io.belay.journal.Sha256;
import io.belay.node.ConfigException;
import io.belay.node.cli.ExitCodes;
import io.belay.support.text.TerminalText;
import org.agrona.DirectBuffer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/**
 * Base class of the commands that append announcements to the files market. All announcements are validated before the first is
 * sent.
 */
abstract class AnnounceCommand extends FilesAction
{
    private static final long OUTCOME_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long AWAIT_NS = TimeUnit.MILLISECONDS.toNanos(10);

    /** The outcomes of the current batch, by client sequence. */
    private final Map<Long, Outcome> outcomes = new HashMap<>();

    final BelayClient connect()
    {
        return settings.connect(new BelayClient.Context().clientName("belay-files").outcomeTimeoutNs(OUTCOME_TIMEOUT_NS)
            .outcomeHandler((outcome) -> outcomes.put(outcome.clientSequence(), outcome.copy())));
    }

    /**
     * Sends a batch without waiting between appends, so that they share the journal's fsyncs. Returns whether all are durable.
     */
    final boolean publish(final BelayClient client, final Market market, final List<Announcement> batch)
    {
        outcomes.clear();
        // The last one is sent alone, so that its entry tells readers that all the others are committed.
        final List<Long> sequences =
            batch.stream().limit(batch.size() - 1L).map((file) -> send(client, market, file.encode())).toList();
        while (client.inFlight() > 0)
        {
            client.await(AWAIT_NS);
        }

        for (int i = 0; i < batch.size(); i++)
        {
            final Announcement file = batch.get(i);
            Outcome outcome = i < sequences.size() ? outcomes.get(sequences.get(i)) : null;
            if (null == outcome || outcome.isRefused())
            {
                final DirectBuffer frame = file.encode();
                outcome = market.appendAndAwait(frame, 0, frame.capacity()); // This retries while there is no quorum.
            }

            if (!outcome.isDurable())
            {
                warn(spec.commandLine().getErr(), "'" + file.name() + "' and the files after it may not have been published: " +
                    outcome + ". It is safe to repeat the command");

                return false;
            }

            print(file.isRemoved() ? "removed" : "added", file);
        }

        return true;
    }

    /** Returns the client sequence, or TRY_LATER if no node currently accepts appends. */
    private static long send(final BelayClient client, final Market market, final DirectBuffer frame)
    {
        long sequence = market.append(frame, 0, frame.capacity());
        while (Market.TRY_LATER == sequence && client.inFlight() > 0)
        {
            client.await(AWAIT_NS);
            sequence = market.append(frame, 0, frame.capacity());
        }

        return sequence;
    }

    final void check(final Manifest manifest, final Announcement next)
    {
        refuseIf(next.name(), manifest.rejectionReason(next));
        manifest.apply(next);
    }

    final void refuseIf(final String name, final String refusal)
    {
        if (null != refusal)
        {
            throw new ParameterException(spec.commandLine(), TerminalText.of("'" + name + "' " + refusal));
        }
    }

    /** {@code belay files add}: publishes files. */
    @Command(
        name = "add",
        header = "Publishes files to all machines.",
        description = "Copies files into belay.files.dir and publishes them, by appending an announcement for each to the " +
            "files market. Every machine then downloads them. Adding a name that is already published replaces its content. It " +
            "is safe to repeat the command.",
        exitCodeListHeading = "%nExit status:%n",
        exitCodeList = {
            "0:all files were published",
            "2:invalid command line, file name or configuration",
            "4:the node is not running",
            "5:not every announcement is durable",
            "6:a file cannot be copied, or changed while it was copied"},
        mixinStandardHelpOptions = true)
    static final class Add extends AnnounceCommand
    {
        /** For the progress estimate, a file costs as much as copying this many bytes. */
        private static final long FILE_COST_BYTES = 16 << 10;

        private final List<Path> emptyDirectories = new ArrayList<>();

        @Parameters(arity = "1..*", paramLabel = "PATH",
            description = "A file, or a directory to add recursively. The published name is the last element of the path or, " +
                "for a path inside belay.files.dir, the path relative to that directory.")
        private List<Path> paths;

        @Option(names = "--as", paramLabel = "NAME",
            description = "Publish a single PATH under this name, such as rates/eur.csv.")
        private String as;

        @Option(names = "--progress", description = "Print progress on standard error even if it is not a terminal.")
        private boolean isProgressShown;

        @Override
        protected int run() throws IOException
        {
            if (null != as && paths.size() > 1)
            {
                throw new ParameterException(spec.commandLine(), "--as requires exactly one PATH, not " + paths.size());
            }

            if (null == config.address())
            {
                throw new ConfigException("other machines cannot download files from this machine: set belay.node." +
                    (config.name().isEmpty() ? "NAME.files, and belay.node=NAME" : config.name() + ".files"));
            }

            folder.requireSameUser();
            final Map<String, FileStager.Source> sources = new LinkedHashMap<>();
            for (final Path path : paths)
            {
                final int before = sources.size();
                collect(path.toRealPath(), null == as ? nameOf(path.toAbsolutePath().normalize()) : as, sources);
                refuseIf(path.toString(), sources.size() > before ? null : "contains no files. Nothing was added");
            }

            checkNames(sources.keySet());
            emptyDirectories.forEach((path) -> warn(spec.commandLine().getErr(), "WARNING skipping the empty directory " + path));
            if (!folder.isLocked())
            {
                warn(spec.commandLine().getErr(), "WARNING other machines cannot download these files until 'belay files run' " +
                    "is started on this machine");
            }

            return add(List.copyOf(sources.values()));
        }

        private void checkNames(final Set<String> names) throws IOException
        {
            final Manifest manifest = manifest();
            final NameConflictDetector spellings = new NameConflictDetector(manifest);
            for (final String name : names)
            {
                check(manifest, new Announcement(name, 0, Sha256.OF_NOTHING, "", false, 0));
                final String conflict = spellings.add(name);
                if (null != conflict)
                {
                    warn(spec.commandLine().getErr(), TerminalText.of("WARNING '" + name + "' " + conflict));
                }
            }
        }

        private int add(final List<FileStager.Source> sources) throws IOException
        {
            final Progress progress = new Progress(isProgressShown || Progress.isTerminal() ? spec.commandLine().getErr() : null,
                System::nanoTime, sources.stream().mapToLong((source) -> source.length() + FILE_COST_BYTES).sum(), "files");
            try (BelayClient client = connect();
                FileStager fileStager =
                    new FileStager(config.directory(), new RateLimiter(config.bytesPerSecond()), config.name()))
            {
                final Market market = client.market(config.market());
                for (final List<FileStager.Source> batch : FileStager.batches(sources))
                {
                    final List<Announcement> staged =
                        fileStager.stage(batch, (files, bytes) -> progress.update(bytes + files * FILE_COST_BYTES, files));
                    progress.end();
                    if (!publish(client, market, staged))
                    {
                        return ExitCodes.NOT_DURABLE;
                    }
                }
            }
            finally
            {
                progress.end();
            }

            return ExitCodes.OK;
        }

        private String nameOf(final Path path)
        {
            final Path filesDirectory = config.directory().toAbsolutePath().normalize();

            return path.startsWith(filesDirectory) ? filesDirectory.relativize(path).toString() :
                Objects.toString(path.getFileName(), "");
        }

        private void collect(final Path path, final String name, final Map<String, FileStager.Source> sources) throws IOException
        {
            if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS))
            {
                final int before = sources.size() + emptyDirectories.size();
                try (Stream<Path> children = Files.list(path))
                {
                    for (final Path each : children.filter((file) -> !file.endsWith(Announcement.STATE_DIRECTORY)).sorted()
                        .toList())
                    {
                        collect(each, (name.isEmpty() ? "" : name + '/') + each.getFileName(), sources);
                    }
                }

                if (before == sources.size() + emptyDirectories.size())
                {
                    emptyDirectories.add(path);
                }
            }
            else if (!Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS) || !Files.isReadable(path))
            {
                throw new IOException(path + " is a symbolic link, is not a regular file, or is not readable. Nothing was added");
            }
            else if (null != sources.put(name, new FileStager.Source(name, path, Files.size(path))))
            {
                throw new ParameterException(spec.commandLine(), "two files would be named '" + name + "': add one with --as");
            }
        }
    }

    /** {@code belay files rm}: deletes published files on all machines. */
    @Command(
        name = "rm",
        header = "Deletes published files on all machines.",
        description = "Deletes published files on every machine, by appending a removal to the files market.",
        exitCodeListHeading = "%nExit status:%n",
        exitCodeList = {
            "0:all removals were published",
            "2:invalid command line, file name or configuration",
            "4:the node is not running",
            "5:not every removal is durable"},
        mixinStandardHelpOptions = true)
    static final class Remove extends AnnounceCommand
    {
        /** The escapes that 'files list' prints. They are unambiguous, because no name contains a backslash. */
        private static final Pattern ESCAPE = Pattern.compile("\\\\(?:\"|u(\\p{XDigit}{4}))");

        @Parameters(arity = "1..*", paramLabel = "NAME",
            description = "A name as 'belay files list' prints it, or a directory. Put -- before names that begin with a dash.")
        private List<String> names;

        @Override
        protected int run() throws IOException
        {
            final boolean isCaughtUp = folder.isLocked() && 1 == folder.state().getOrDefault(FilesDirectory.CAUGHT_UP, 0L);
            final Manifest manifest = manifest();
            final Set<String> distinct = new LinkedHashSet<>();
            for (final String typed : names)
            {
                final String name = unescaped(typed);
                final List<String> exact = null != manifest.get(name) ? List.of(name) : matching(manifest, name, (same) -> same);
                final List<String> found = exact.isEmpty() ? matching(manifest, name, NameConflictDetector::normalized) : exact;
                refuseIf(name, !found.isEmpty() || isCaughtUp ? null : "is not a published file as far as this machine knows, " +
                    "but 'belay files run' is not running here or has not caught up. Try again when 'belay files list' shows it");
                distinct.addAll(found.isEmpty() ? List.of(name) : found);
            }

            final List<Announcement> removals =
                distinct.stream().map((name) -> Announcement.removal(name, config.name())).toList();
            removals.forEach((removal) -> check(manifest, removal));
            try (BelayClient client = connect())
            {
                return publish(client, client.market(config.market()), removals) ? ExitCodes.OK : ExitCodes.NOT_DURABLE;
            }
        }

        private static String unescaped(final String typed)
        {
            return ESCAPE.matcher(typed).replaceAll((escape) -> Matcher.quoteReplacement(
                null == escape.group(1) ? "\"" : Character.toString(HexFormat.fromHexDigits(escape.group(1)))));
        }

        /** Returns the file of that name, or the files in that directory, comparing names in the given form. */
        private static List<String> matching(final Manifest manifest, final String name, final UnaryOperator<String> form)
        {
            final String file = form.apply(name);
            final String directory = file.endsWith("/") ? file : file + '/';

            return manifest.all().stream().map(Announcement::name)
                .filter((each) -> form.apply(each).equals(file) || form.apply(each).startsWith(directory)).toList();
        }
    }
}
