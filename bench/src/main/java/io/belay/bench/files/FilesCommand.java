package io.belay.bench.files;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.belay.bench.compare.Baseline;
import io.belay.bench.load.LoadException;
import io.belay.bench.process.RunException;
import io.belay.bench.run.Duration;
import io.belay.bench.run.Findings;
import io.belay.bench.run.Part;
import io.belay.bench.run.PartsBenchmark;
import io.belay.bench.run.QuickDefault;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The {@code belay bench files} command: measures file distribution and the cold tier.
 */
@Command(
    name = "files",
    description = {
        "Measures 'belay files' and 'belay rebuild' beside real pairs of nodes.",
        "pull: one file from a peer, against cp, sync and sha256sum.",
        "acks: 5,000 appends a second while the pair's journal is packed and uploaded and a file is pulled, against none of it.",
        "many: small files are announced, and looked for at the other node. Once.",
        "add: 'belay files add' of small files, against the build that --baseline names. Only with that option.",
        "rebuild: order events from a cold tier, against a copy of its objects and 'belay verify'.",
        "check: time and heap of 'belay files check' of a local folder, against one with a tenth of the objects. " +
            "With --quick, only if --only names it."})
public final class FilesCommand extends PartsBenchmark
{
    private static final int HEAP_MEBIBYTES_MIN = 32;
    private static final int OBJECTS_MIN = 100;

    @Option(names = "--baseline", paramLabel = "DIR",
        description = "add: another build of Belay to compare with. In a git clone, scripts/baseline builds the last release.")
    private Path baseline;

    @Option(names = "--cold", paramLabel = "PLACE",
        description = "s3://bucket/prefix, with keys and endpoint in AWS_* variables, or a folder. A new prefix below it is " +
            "used, and deleted. Default: a folder in --dir.")
    private String cold;

    @QuickDefault("16")
    @Option(names = "--mib", paramLabel = "N", defaultValue = "1024",
        description = "pull: length of the file. Default: ${DEFAULT-VALUE}.")
    private int mebibytes;

    @QuickDefault("16m")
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

    @QuickDefault("200")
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

    @QuickDefault("20000")
    @Option(names = "--frames", paramLabel = "N", defaultValue = "10000000",
        description = "rebuild: how many the market has. Default: ${DEFAULT-VALUE}.")
    private int frames;

    @QuickDefault("1000")
    @Option(names = "--objects", paramLabel = "N", defaultValue = "100000",
        description = "check: how many the larger cold tier has; at least 100. Default: ${DEFAULT-VALUE}.")
    private int objects;

    @Override
    protected int measure(final Findings found) throws RunException, IOException, InterruptedException
    {
        if (mebibytes < 1 || files < 1 || added < 1 || frames < 1 || 0 == warmup.ns() || 0 == duration.ns() ||
            heapMebibytes < HEAP_MEBIBYTES_MIN || objects < OBJECTS_MIN)
        {
            throw new LoadException("counts and times must be above 0, --heap-mib at least " + HEAP_MEBIBYTES_MIN +
                ", and --objects at least " + OBJECTS_MIN);
        }

        if (null == baseline && isNamed("add"))
        {
            throw new LoadException("--only: 'add' needs --baseline DIR");
        }

        final ColdPlaces places = new ColdPlaces(cold);
        final List<Part<Machines>> parts = new ArrayList<>(List.of(
            new PullPart(mebibytes), new AcksPart(places, rate, warmup.ns(), duration.ns()), new ManyPart(files, heapMebibytes)));
        if (null != baseline)
        {
            parts.add(new AddPart(added, Baseline.in(baseline).nodes()));
        }

        parts.add(new RebuildPart(places, frames));
        if (!found.isQuick() || isNamed("check")) // The search for the minimum heap starts a dozen JVMs, whatever the size.
        {
            parts.add(new CheckPart(objects));
        }

        return measureParts(found, parts, (site, settings) -> new Machines(site, settings.advised()));
    }
}
