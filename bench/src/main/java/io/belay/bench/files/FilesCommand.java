package io.belay.bench.files;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

import io.belay.bench.load.LoadException;
import io.belay.bench.process.RunDirectories;
import io.belay.bench.process.RunException;
import io.belay.bench.result.Goal;
import io.belay.bench.run.BenchOutput;
import io.belay.bench.run.Duration;
import io.belay.bench.run.Findings;
import io.belay.bench.run.SystemOptions;
import io.belay.bench.system.Site;
import io.belay.node.cli.ExitCodes;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Measures files between peers, and the cold tier.
 */
@Command(
    name = "files",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
        "Measures 'belay files' and 'belay rebuild' beside real pairs of nodes.",
        "pull: one file from a peer, against cp, sync and sha256sum.",
        "acks: 5,000 appends a second while the pair's journal is packed and uploaded and a file is pulled, against none of it.",
        "many: small files are announced, and looked for at the other node. Once.",
        "rebuild: order events from a cold tier, against a copy of its objects and 'belay verify'."},
    footerHeading = "%nExit codes:%n",
    footer = {
        "  0 every `must` was met, 1 one was missed or could not be measured, 2 usage,",
        "  6 cannot run here, 70 a defect."
    })
public final class FilesCommand implements Callable<Integer>
{
    private static final List<String> PARTS = List.of("pull", "acks", "many", "rebuild");
    private static final int HEAP_MEBIBYTES_MIN = 32;

    @Option(names = "--only", split = ",", paramLabel = "PART", description = "pull, acks, many or rebuild. Default: all.")
    private List<String> parts = PARTS;

    @Option(names = "--rounds", paramLabel = "N", defaultValue = "5", description = "Default: ${DEFAULT-VALUE}.")
    private int rounds;

    @Option(names = "--cold", paramLabel = "PLACE",
        description = "s3://bucket/prefix, with keys and endpoint in AWS_* variables, or a folder. A new prefix below it is " +
            "used, and deleted. Default: a folder in --dir.")
    private String cold;

    @Option(names = "--mib", paramLabel = "N", defaultValue = "1024",
        description = "pull: length of the file. Default: ${DEFAULT-VALUE}.")
    private int mebibytes;

    @Option(names = "--rate", paramLabel = "BYTES",
        description = "acks: belay.files.rate, such as 16m, or 0 for no limit. Default: that key's.")
    private String rate;

    @Option(names = "--warmup", paramLabel = "TIME", defaultValue = "20s", converter = Duration.class,
        description = "acks: load at first, so that the JVMs have compiled; half as long before each measurement, " +
            "for which 'belay files' starts anew. Default: ${DEFAULT-VALUE}.")
    private Duration warmup;

    @Option(names = "--duration", paramLabel = "TIME", defaultValue = "4s", converter = Duration.class,
        description = "acks: of each measurement. Default: ${DEFAULT-VALUE}.")
    private Duration duration;

    @Option(names = "--files", paramLabel = "N", defaultValue = "100000",
        description = "many: how many are announced. Default: ${DEFAULT-VALUE}.")
    private int files;

    @Option(names = "--heap-mib", paramLabel = "N", defaultValue = "128",
        description = "many: the most heap of each 'belay files'. Default: ${DEFAULT-VALUE}.")
    private int heapMebibytes;

    @Option(names = "--frames", paramLabel = "N", defaultValue = "10000000",
        description = "rebuild: how many the market has. Default: ${DEFAULT-VALUE}.")
    private int frames;

    @Mixin
    private SystemOptions system;

    @Mixin
    private BenchOutput output;

    @Override
    public Integer call() throws IOException, InterruptedException
    {
        return output.run(false, this::measure);
    }

    private int measure(final Findings found) throws RunException, IOException, InterruptedException
    {
        if (!PARTS.containsAll(parts))
        {
            throw new LoadException("--only knows " + String.join(", ", PARTS) + ", not " + String.join(",", parts));
        }

        if (rounds < 1 || mebibytes < 1 || files < 1 || frames < 1 || 0 == warmup.ns() || 0 == duration.ns() ||
            heapMebibytes < HEAP_MEBIBYTES_MIN)
        {
            throw new LoadException("counts and times must be above 0, and --heap-mib at least " + HEAP_MEBIBYTES_MIN);
        }

        RunDirectories.requireEmpty(found.directory());
        final ColdPlaces places = new ColdPlaces(cold);
        final List<Part> chosen = PARTS.stream().filter(parts::contains).map((name) -> part(name, places)).toList();
        final List<String> failures = new ArrayList<>();
        for (final Part part : chosen)
        {
            try (Site site = new Site(found.directory().resolve(part.name()), false))
            {
                part.measure(new Machines(site, system.settings("wait", 2).advised()), new Notes(found, failures), rounds);
                site.discard();
            }
            catch (final RunException | LoadException ex)
            {
                failures.add(part.name() + ": " + ex.getMessage());
            }
        }

        final List<Goal> goals = chosen.stream().map((part) -> part.goal(found)).toList();
        output.write(found.file(system.profile(), rounds, false, goals));
        found.screen().goals(goals, failures);

        return failures.isEmpty() && goals.stream().allMatch(Goal::isMet) ? ExitCodes.OK : ExitCodes.NEGATIVE;
    }

    private Part part(final String name, final ColdPlaces places)
    {
        return switch (name)
        {
            case "pull" -> new PullPart(mebibytes);
            case "acks" -> new AcksPart(places, rate, warmup.ns(), duration.ns());
            case "many" -> new ManyPart(files, heapMebibytes);
            default -> new RebuildPart(places, frames);
        };
    }
}
