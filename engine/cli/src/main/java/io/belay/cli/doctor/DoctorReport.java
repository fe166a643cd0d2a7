package io.belay.cli.doctor;

import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.belay.driver.Check;
import io.belay.support.text.JsonLine;
import io.belay.support.text.Paragraph;
import io.belay.support.text.TerminalText;
import io.belay.support.text.TextTable;

/** Formats the results of {@code belay doctor} as text or as one JSON object. */
final class DoctorReport
{
    /** Together with the RESULT column and the gaps, these widths add up to 80 columns. */
    private static final int TITLE_MAX = 24;
    private static final int ACTUAL_MAX = 21;
    private static final int EXPECTED_MAX = 22;

    private DoctorReport()
    {
    }

    static void print(final List<Check> checks, final PrintWriter out)
    {
        final TextTable<Check> table = new TextTable<>(checks);
        table.left("CHECK", (check) -> abbreviate(check.title(), TITLE_MAX));
        table.left("IS", (check) -> abbreviate(check.actual(), ACTUAL_MAX));
        table.left("WANTED", (check) -> abbreviate(check.expected(), EXPECTED_MAX));
        table.left("RESULT", DoctorReport::result);
        table.print(out);
        for (final Check.Result result : List.of(Check.Result.FAILURE, Check.Result.WARNING, Check.Result.UNKNOWN))
        {
            checks.stream().filter((check) -> result == check.result()).forEach((check) -> explain(check, out));
        }

        out.println();
        out.println(Stream.of(Check.Result.values())
            .map((result) -> result + " " + checks.stream().filter((check) -> result == check.result()).count())
            .collect(Collectors.joining(", ")));
    }

    private static String result(final Check check)
    {
        return check.isProblem() ? check.result().toString().toUpperCase(Locale.ROOT) : check.result().toString();
    }

    private static void explain(final Check check, final PrintWriter out)
    {
        out.println();
        Paragraph.print(out, String.format("%-8s", result(check)), check.title() + ": " + check.reason());
        if (!check.fix().isEmpty())
        {
            Paragraph.print(out, "  fix:  ", check.fix());
        }
    }

    private static String abbreviate(final String text, final int lengthMax)
    {
        final String printable = TerminalText.of(text).replaceAll("\\s", " ");

        return printable.length() <= lengthMax ? printable : printable.substring(0, lengthMax - 1) + "…";
    }

    static String json(final List<Check> checks, final boolean hasPassed)
    {
        final JsonLine line = new JsonLine();
        line.flag("ok", hasPassed);
        line.objects("checks", checks, (check) ->
        {
            line.text("check", check.name());
            line.lead("node", check.subject().isEmpty() ? null : check.subject());
            line.text("is", check.actual());
            line.text("wanted", check.expected());
            line.text("result", check.result().toString());
            line.lead("why", check.reason().isEmpty() ? null : check.reason());
            line.lead("mend", check.fix().isEmpty() ? null : check.fix());
        });

        return line.take();
    }
}
