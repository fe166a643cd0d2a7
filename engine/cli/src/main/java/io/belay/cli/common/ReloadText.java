package io.belay.cli.common;

import io.belay.client.ReloadReport;
import io.belay.support.text.JsonLine;

import java.util.ArrayList;
import java.util.List;

/** Formats the result of a reload. */
public final class ReloadText
{
    private ReloadText()
    {
    }

    public static List<String> lines(final String node, final boolean isDryRun, final ReloadReport report)
    {
        final List<String> lines = new ArrayList<>();
        final boolean isSame = report.applied().isEmpty() && report.needsRestart().isEmpty();
        lines.add("reload " + node + (isDryRun ? " (dry run): " : ": ") + report.ending() +
            (!report.isDone() ? "; " + report.text() : isSame ? "; no setting has changed" : ""));
        report.applied().forEach((change) -> lines.add((isDryRun ? "  would apply: " : "  applied: ") + change));
        report.needsRestart().forEach((change) -> lines.add("  needs a restart: " + change));
        report.warnings().forEach((warning) -> lines.add("  WARNING " + warning));

        return lines;
    }

    public static String json(final String node, final boolean isDryRun, final ReloadReport report)
    {
        final JsonLine line = new JsonLine();
        line.text("node", node);
        line.flag("dryRun", isDryRun);
        line.text("ending", report.ending().name());
        line.text("text", report.text());
        line.texts("applied", report.applied());
        line.texts("needsRestart", report.needsRestart());
        line.texts("warnings", report.warnings());

        return line.take();
    }
}
