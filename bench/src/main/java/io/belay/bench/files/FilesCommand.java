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
        "Measures 'belay files' and 'belay rebuild' with real pairs of nodes.",
        "pull: downloads one file from a peer, compared with cp, sync and sha256sum.",
        "acks: append latency at 5,000/s while the journal is packed and uploaded and a file is downloaded, compared with no " +
            "such background work.",
        "many: publishes many small files and verifies that all reach the other node. Runs once.",
        "add: 'belay files add' of small files, compared with another build. Runs only with --baseline.",
        "rebuild: restores order events from a cold tier, compared with copying its objects and running 'belay verify'.",
        "check: time and heap of 'belay files check' on a local directory, compared with one that has a tenth of the objects. " +
            "--quick skips it unless --only names it."})
public final class FilesCommand extends PartsBenchmark
{
    private static final int HEAP_MEBIBYTES_MIN = 32;
    private static final int OBJECTS_MIN = 100;

    @Option(names = "--baseline", paramLabel = "DIR",
        description = "add: another build of Belay to compare with. In a git clone, scripts/baseline builds the last release.")
    private Path baseline;

    @Option(names = "--cold", paramLabel = "PLACE",
        description = "Location of the cold tier: a directory, or s3://bucket/prefix with credentials and endpoint in the " +
            "AWS_* variables. The benchmark creates a new prefix there and deletes it afterwards. Default: a directory in --dir.")
    private String cold;

    @QuickDefault("16")
    @Option(names = "--mib", paramLabel = "N", defaultValue = "1024",
        description = "pull: file size in MiB. Default: ${DEFAULT-VALUE}.")
    private int mebibytes;

    @QuickDefault("16m")
    @Option(names = "--rate", paramLabel = "BYTES",
        description = "acks: value of belay.files.rate, such as 16m, or 0 for no limit. Default: that setting's default.")
    private String rate;

    @QuickDefault("2s")
    @Option(names = "--warmup", paramLabel = "TIME", defaultValue = "20s", converter = Duration.class,
        description = "acks: duration of the initial JIT warm-up. Each measurement restarts 'belay files' and warms up for " +
            "half as long. Default: ${DEFAULT-VALUE}.")
    private Duration warmup;

    @QuickDefault("3s")
    @Option(names = "--duration", paramLabel = "TIME", defaultValue = "4s", converter = Duration.class,
        description = "acks: duration of each measurement. Default: ${DEFAULT-VALUE}.")
    private Duration duration;

    @QuickDefault("200")
    @Option(names = "--files", paramLabel = "N", defaultValue = "100000",
        description = "many: number of files to publish. Default: ${DEFAULT-VALUE}.")
    private int files;

    @Option(names = "--heap-mib", paramLabel = "N", defaultValue = "128",
        description = "many: maximum heap of each 'belay files' process, in MiB. Default: ${DEFAULT-VALUE}.")
    private int heapMebibytes;

    @QuickDefault("200")
    @Option(names = "--added", paramLabel = "N", defaultValue = "5000",
        description = "add: number of files to add. Default: ${DEFAULT-VALUE}.")
    private int added;

    @QuickDefault("20000")
    @Option(names = "--frames", paramLabel = "N", defaultValue = "10000000",
        description = "rebuild: number of frames in the market. Default: ${DEFAULT-VALUE}.")
    private int frames;

    @QuickDefault("1000")
    @Option(names = "--objects", paramLabel = "N", defaultValue = "100000",
        description = "check: number of objects in the larger cold tier; at least 100. Default: ${DEFAULT-VALUE}.")
    private int objects;

    @Override
    protected int measure(final Findings found) throws RunException, IOException, InterruptedException
    {
        if (mebibytes < 1 || files < 1 || added < 1 || frames < 1 || 0 == warmup.ns() || 0 == duration.ns() ||
            heapMebibytes < HEAP_MEBIBYTES_MIN || objects < OBJECTS_MIN)
        {
            throw new LoadException("counts and durations must be greater than 0, --heap-mib at least " + HEAP_MEBIBYTES_MIN +
                ", and --objects at least " + OBJECTS_MIN);
        }

        if (null == baseline && isNamed("add"))
        {
            throw new LoadException("--only: 'add' needs --baseline DIR");
        }

        final TemporaryColdTiers coldTiers = new TemporaryColdTiers(cold);
        final List<Part<FilesFixture>> parts = new ArrayList<>(List.of(
            new PullPart(mebibytes), new AcksPart(coldTiers, rate, warmup.ns(), duration.ns()),
            new ManyPart(files, heapMebibytes)));
        if (null != baseline)
        {
            parts.add(new AddPart(added, Baseline.in(baseline)));
        }

        parts.add(new RebuildPart(coldTiers, frames));
        if (!found.isQuick() || isNamed("check")) // The search for the minimum heap starts a dozen JVMs, whatever the size.
        {
            parts.add(new CheckPart(objects));
        }

        return measureParts(found, parts, (site, settings) -> new FilesFixture(site, settings.advised()));
    }
}
