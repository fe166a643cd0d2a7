package io.belay.site;

import io.belay.bench.command.SiteCommand;
import io.belay.bench.result.BenchJson;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Prints the outcome of each check, and writes the HTML report, which needs no other file. */
final class SiteReport
{
    private SiteReport()
    {
    }

    static void print(final Timeline timeline, final PrintWriter out)
    {
        out.println();
        for (final Check check : timeline.checks())
        {
            final String coverage = timeline.coverage(check);
            out.printf("%-16s %s%s%n", timeline.outcome(check).text(), check.claim,
                coverage.isEmpty() ? "" : " (" + coverage + ")");
        }
    }

    static String html(final SiteCommand.Plan plan, final Timeline timeline) throws IOException
    {
        final List<Timeline.Step> steps = timeline.steps();
        final List<Object> rows = new ArrayList<>();
        for (int i = 0; i < steps.size(); i++)
        {
            final Timeline.Step step = steps.get(i);
            final double end = i + 1 < steps.size() ? steps.get(i + 1).time() : timeline.now();
            final List<Sample> samples = timeline.samplesSince(step.time()).stream().filter((each) -> each.time() < end).toList();
            rows.add(BenchJson.object("time", step.time(), "end", end, "name", step.name(), "text", step.text(),
                "pauses", HealthCheck.longestPauses(samples, (sample) -> true)));
        }

        return resource("report.html").replace("\"the run\"", BenchJson.script(BenchJson.object(
            "command", "belay bench site --duration " + plan.seconds() + "s --seed " + plan.seed() +
                (plan.hasFollowers() ? " --followers" : " --nodes " + plan.nodes()) +
                (plan.only().isEmpty() ? "" : " --only " + String.join(",", plan.only())),
            "cores", Runtime.getRuntime().availableProcessors(),
            "javaOptions", Shell.JAVA_OPTIONS,
            "hasPassed", timeline.hasPassed(),
            "checks", timeline.checks().stream()
                .map((check) -> List.of(timeline.outcome(check).text(), check.claim, timeline.coverage(check))).toList(),
            "failures", timeline.failures(),
            "steps", rows,
            "samples", timeline.samplesSince(0),
            "resources", Stream.of(Usage.Resource.values()).map((each) -> List.of(each.name(), each.text)).toList(),
            "usages", timeline.usagesSince(0))));
    }

    static String resource(final String name) throws IOException
    {
        try (InputStream in = SiteReport.class.getResourceAsStream(name))
        {
            return new String(in.readAllBytes(), UTF_8);
        }
    }
}
