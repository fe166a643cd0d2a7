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
 * @param explanation     how the change would be made, or why it would be refused.
 * @param loss    the acknowledged appends that might be lost; empty if none.
 * @param unknown conditions that affect the result but are not visible in the node's status; may be empty.
 */
public record DryRunResult(String change, String owner, String standby, int w, String explanation, String loss, String unknown)
{
    static DryRunResult refused(final String change, final String why)
    {
        return new DryRunResult(change, "", "", 0, why, "", "");
    }

    static DryRunResult done(final String change, final String owner, final String standby, final String explanation)
    {
        return new DryRunResult(change, owner, standby, standby.isEmpty() ? 1 : 2, explanation, "", "");
    }

    DryRunResult withLoss(final String what)
    {
        return new DryRunResult(change, owner, standby, w, explanation, what, unknown);
    }

    DryRunResult withUnknown(final String what)
    {
        return new DryRunResult(change, owner, standby, w, explanation, loss, unknown.isEmpty() ? what : unknown + "; " + what);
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
            Paragraph.of(isDone() ? "  how:       " : "  why:       ", explanation),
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
        line.text("text", explanation);
        line.flag("mayLose", !loss.isEmpty());
        line.text("loss", loss);
        line.text("unknown", unknown);

        return line.take();
    }
}
