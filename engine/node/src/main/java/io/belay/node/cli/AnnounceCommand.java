package io.belay.node.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.belay.client.BelayClient;
import io.belay.client.Market;
import io.belay.client.Outcome;
import io.belay.files.pull.Announcement;
import io.belay.files.pull.Manifest;
import io.belay.journal.Sha256;
import io.belay.journal.tools.base.TerminalText;
import io.belay.node.ConfigException;
import org.agrona.DirectBuffer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** Appends announcements to the market of files. All are checked before the first one goes out. */
abstract class AnnounceCommand extends FilesAction
{
    private static final long OUTCOME_NS = TimeUnit.SECONDS.toNanos(10);

    /** Makes an announcement when its turn has come. */
    @FunctionalInterface
    interface Maker
    {
        Announcement make(String name) throws IOException;
    }

    final int announce(final Collection<String> names, final Maker maker) throws IOException
    {
        try (BelayClient client =
            settings.connect(new BelayClient.Context().clientName("belay-files").outcomeTimeoutNs(OUTCOME_NS)))
        {
            final Market market = client.market(config.market());
            for (final String name : names)
            {
                final Announcement file = maker.make(name);
                final DirectBuffer frame = file.encode();
                final Outcome outcome = market.appendAndAwait(frame, 0, frame.capacity());
                if (!outcome.isDurable())
                {
                    warn(spec.commandLine().getErr(), "'" + name + "' and those behind it may not be announced: " + outcome +
                        ". Try again; twice does no harm");

                    return ExitCodes.NOT_DURABLE;
                }

                print(file.isRemoved() ? "removed" : "added", file);
            }
        }

        return ExitCodes.OK;
    }

    final void check(final Manifest manifest, final Announcement next)
    {
        final String refusal = manifest.refusalOf(next);
        if (null != refusal)
        {
            throw new ParameterException(spec.commandLine(), TerminalText.of("'" + next.name() + "' " + refusal));
        }

        manifest.apply(next);
    }

    /** Announces files. */
    @Command(
        name = "add",
        description = "Copies files into belay.files.dir, and announces them: then each machine pulls them. A name that is " +
            "announced already gets the new bytes.",
        footer = {"Exit codes: 0 announced, 2 wrong command line, name or configuration, 4 no",
            "node there, 5 not every announcement is durable, 6 a file cannot be copied."},
        mixinStandardHelpOptions = true)
    static final class Add extends AnnounceCommand
    {
        @Parameters(arity = "1..*", paramLabel = "PATH",
            description = "A file, or a folder with all files below it. Its last part is the name; within belay.files.dir, its " +
                "path there.")
        private List<Path> paths;

        @Option(names = "--as", paramLabel = "NAME", description = "Another name for one PATH, such as rates/eur.csv.")
        private String as;

        @Override
        int run() throws IOException
        {
            if (null != as && paths.size() > 1)
            {
                throw new ParameterException(spec.commandLine(), "--as names one PATH, and there are " + paths.size());
            }

            if (null == config.address())
            {
                throw new ConfigException("nobody could pull a file from here: set belay.node." +
                    (config.name().isEmpty() ? "NAME.files, and belay.node=NAME" : config.name() + ".files"));
            }

            folder.requireOwn();
            final Map<String, Path> sources = new LinkedHashMap<>();
            for (final Path path : paths)
            {
                collect(path.toRealPath(), null == as ? nameOf(path.toAbsolutePath().normalize()) : as, sources);
            }

            final Manifest manifest = manifest();
            sources.keySet().forEach((name) -> check(manifest, new Announcement(name, 0, Sha256.OF_NOTHING, "", false, 0)));
            if (!folder.isTaken())
            {
                warn(spec.commandLine().getErr(), "WARNING nobody gets these files until 'belay files run' runs here");
            }

            return announce(sources.keySet(), (name) -> shelf.stage(sources.get(name), name, config.name()));
        }

        private String nameOf(final Path path)
        {
            final Path own = config.folder().toAbsolutePath().normalize();

            return path.startsWith(own) ? own.relativize(path).toString() : Objects.toString(path.getFileName(), "");
        }

        private void collect(final Path path, final String name, final Map<String, Path> sources) throws IOException
        {
            if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS))
            {
                try (Stream<Path> below = Files.list(path))
                {
                    for (final Path each : below.filter((file) -> !file.endsWith(Announcement.OWN_FOLDER)).sorted().toList())
                    {
                        collect(each, (name.isEmpty() ? "" : name + '/') + each.getFileName(), sources);
                    }
                }
            }
            else if (!Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS) || !Files.isReadable(path))
            {
                throw new IOException(path + " is a link, no ordinary file, or not to be read. Nothing was added");
            }
            else if (null != sources.put(name, path))
            {
                throw new ParameterException(spec.commandLine(), "two files would be named '" + name + "': add one with --as");
            }
        }
    }

    /** Takes announcements back. */
    @Command(
        name = "rm",
        description = "Has each machine delete announced files.",
        footer = {"Exit codes: 0 announced, 2 wrong command line, name or configuration, 4 no",
            "node there, 5 not every announcement is durable."},
        mixinStandardHelpOptions = true)
    static final class Remove extends AnnounceCommand
    {
        @Parameters(arity = "1..*", paramLabel = "NAME", description = "As 'belay files list' shows it, or a folder of such.")
        private List<String> names;

        @Override
        int run() throws IOException
        {
            final Manifest manifest = manifest();
            final Set<String> distinct = new LinkedHashSet<>();
            for (final String name : names)
            {
                final List<String> below = null != manifest.get(name) ? List.of() : manifest.all().stream()
                    .map(Announcement::name).filter((each) -> each.startsWith(name.endsWith("/") ? name : name + '/')).toList();
                distinct.addAll(below.isEmpty() ? List.of(name) : below);
            }

            distinct.forEach((name) -> check(manifest, Announcement.removal(name, config.name())));

            return announce(distinct, (name) -> Announcement.removal(name, config.name()));
        }
    }
}
