package io.belay.bench.files;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;

import io.belay.bench.compare.Baseline;
import io.belay.bench.load.LoadException;
import io.belay.bench.process.RunException;
import io.belay.bench.run.Duration;
import io.belay.bench.run.Findings;
import io.belay.bench.run.Part;
import io.belay.bench.run.Parts;
import io.belay.bench.run.QuickDefault;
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
        "add: 'belay files add' of small files, against the build that --baseline names.",
        "rebuild: order events from a cold tier, against a copy of its objects and 'belay verify'.",
        "check: time and heap of 'belay files check' of a local folder, against one with a tenth of the objects."},
    footerHeading = "%nExit codes:%n",
    footer = {
        "  0 every `must` was met, 1 one was missed or could not be measured, 2 usage,",
        "  6 cannot run here, 70 a defect."
    })
public final class FilesCommand implements Callable<Integer>
{
    private static final List<String> PARTS = List.of("pull", "acks", "many", "add", "rebuild", "check");
    private static final int HEAP_MEBIBYTES_MIN = 32;
    private static final int OBJECTS_MIN = 100;

    @Option(names = "--only", split = ",", paramLabel = "PART",
        description = "pull, acks, many, add, rebuild or check. Default: all, but add only with --baseline.")
    private List<String> only;

    @Option(names = "--baseline", paramLabel = "DIR",
        description = "add: another build of Belay to compare with. In a git clone, scripts/baseline builds the last release.")
    private Path baseline;

    @Option(names = "--cold", paramLabel = "PLACE",
        description = "s3://bucket/prefix, with keys and endpoint in AWS_* variables, or a folder. A new prefix below it is " +
            "used, and deleted. Default: a folder in --dir.")
    private String cold;

    @QuickDefault("32")
    @Option(names = "--mib", paramLabel = "N", defaultValue = "1024",
        description = "pull: length of the file. Default: ${DEFAULT-VALUE}.")
    private int mebibytes;

    @Option(names = "--rate", paramLabel = "BYTES",
        description = "acks: belay.files.rate, such as 16m, or 0 for no limit. Default: that key's.")
    private String rate;

    @QuickDefault("2s")
    @Option(names = "--warmup", paramLabel = "TIME", defaultValue = "20s", converter = Duration.class,
        description = "acks: load at first, so that the JVMs have compiled; half as long before each measurement, " +
            "for which 'belay files' starts anew. Default: ${DEFAULT-VALUE}.")
    private Duration warmup;

    @QuickDefault("1s")
    @Option(names = "--duration", paramLabel = "TIME", defaultValue = "4s", converter = Duration.class,
        description = "acks: of each measurement. Default: ${DEFAULT-VALUE}.")
    private Duration duration;

    @QuickDefault("500")
    @Option(names = "--files", paramLabel = "N", defaultValue = "100000",
        description = "many: how many are announced. Default: ${DEFAULT-VALUE}.")
    private int files;

    @Option(names = "--heap-mib", paramLabel = "N", defaultValue = "128",
        description = "many: the most heap of each 'belay files'. Default: ${DEFAULT-VALUE}.")
    private int heapMebibytes;

    @QuickDefault("200")
    @Option(names = "--added", paramLabel = "N", defaultValue = "5000",
        description = "add: how many files are added. Default: ${DEFAULT-VALUE}.")
    private int added;

    @QuickDefault("100000")
    @Option(names = "--frames", paramLabel = "N", defaultValue = "10000000",
        description = "rebuild: how many the market has. Default: ${DEFAULT-VALUE}.")
    private int frames;

    @QuickDefault("1000")
    @Option(names = "--objects", paramLabel = "N", defaultValue = "100000",
        description = "check: how many the larger cold tier has; at least 100. Default: ${DEFAULT-VALUE}.")
    private int objects;

    @Mixin
    private Parts parts;

    @Override
    public Integer call() throws IOException, InterruptedException
    {
        return parts.run(this::measure);
    }

    private int measure(final Findings found) throws RunException, IOException, InterruptedException
    {
        if (mebibytes < 1 || files < 1 || added < 1 || frames < 1 || 0 == warmup.ns() || 0 == duration.ns() ||
            heapMebibytes < HEAP_MEBIBYTES_MIN || objects < OBJECTS_MIN)
        {
            throw new LoadException("counts and times must be above 0, --heap-mib at least " + HEAP_MEBIBYTES_MIN +
                ", and --objects at least " + OBJECTS_MIN);
        }

        final ColdPlaces places = new ColdPlaces(cold);
        final List<String> named =
            null != only ? only : PARTS.stream().filter((name) -> null != baseline || !"add".equals(name)).toList();
        if (null == baseline && named.contains("add"))
        {
            throw new LoadException("--only: 'add' needs --baseline DIR");
        }

        return parts.measure(found, Parts.chosen(PARTS, named).stream().map((name) -> part(name, places)).toList(),
            (site, settings) -> new Machines(site, settings.advised()));
    }

    private Part<Machines> part(final String name, final ColdPlaces places)
    {
        return switch (name)
        {
            case "pull" -> new PullPart(mebibytes);
            case "acks" -> new AcksPart(places, rate, warmup.ns(), duration.ns());
            case "many" -> new ManyPart(files, heapMebibytes);
            case "add" -> new AddPart(added, Baseline.in(baseline).nodes());
            case "check" -> new CheckPart(objects);
            default -> new RebuildPart(places, frames);
        };
    }
}
