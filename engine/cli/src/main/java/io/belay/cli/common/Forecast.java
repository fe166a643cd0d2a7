package io.belay.cli.common;

import io.belay.support.text.JsonLine;
import io.belay.support.text.Paragraph;

/**
 * The predicted result of an operator command, as printed by {@code --dry-run}.
 *
 * @param change  the description of the change, worded as the real command prints it.
 * @param owner   the resulting owner; empty if the command would be refused.
 * @param standby the resulting standby; empty if there would be none.
 * @param w       the resulting W; 0 if the command would be refused.
 * @param how     how the change would be made, or why it would be refused.
 * @param loss    the acknowledged appends that might be lost; empty if none.
 * @param unknown conditions that affect the result but are not visible in the node's status; may be empty.
 */
public record Forecast(String change, String owner, String standby, int w, String how, String loss, String unknown)
{
    static Forecast refused(final String change, final String why)
    {
        return new Forecast(change, "", "", 0, why, "", "");
    }

    static Forecast done(final String change, final String owner, final String standby, final String how)
    {
        return new Forecast(change, owner, standby, standby.isEmpty() ? 1 : 2, how, "", "");
    }

    Forecast losing(final String what)
    {
        return new Forecast(change, owner, standby, w, how, what, unknown);
    }

    Forecast notKnowing(final String what)
    {
        return new Forecast(change, owner, standby, w, how, loss, unknown.isEmpty() ? what : unknown + "; " + what);
    }

    boolean isDone()
    {
        return w > 0;
    }

    String text()
    {
        final String end = !isDone() ? "REFUSED" :
            "DONE, owner " + owner + (standby.isEmpty() ? "" : ", standby " + standby) + ", W=" + w;

        return String.join(System.lineSeparator(),
            Paragraph.of("", change + ": would be " + end),
            Paragraph.of(isDone() ? "  how:       " : "  why:       ", how),
            Paragraph.of("  lost:      ", loss.isEmpty() ? "nothing" : loss)) +
            (unknown.isEmpty() ? "" : System.lineSeparator() + Paragraph.of("  not known: ", unknown));
    }

    /**
     * Formats the result as JSON. As for {@code rebalance --dry-run}, {@code ending} is PLANNED, so that no script mistakes it
     * for a completed change.
     */
    String json()
    {
        final JsonLine line = new JsonLine();
        line.text("change", change);
        line.text("ending", "PLANNED");
        line.text("expected", isDone() ? "DONE" : "REFUSED");
        line.text("owner", owner);
        line.text("standby", standby);
        line.number("w", w);
        line.text("text", how);
        line.flag("mayLose", !loss.isEmpty());
        line.text("loss", loss);
        line.text("unknown", unknown);

        return line.take();
    }
}
