package io.belay.cli.common;

import io.belay.support.text.JsonLine;
import io.belay.support.text.Paragraph;

/**
 * How a change would probably end.
 *
 * @param change  that is asked for, in the words of the real command.
 * @param owner   of the market then; empty when it would be refused.
 * @param standby then; empty for none.
 * @param w       then; 0 when it would be refused.
 * @param how     it would come about, or why not.
 * @param loss    of acknowledged appends that there might be; empty for none.
 * @param unknown what it depends on that the node does not show; may be empty.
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

    /** Its ending is that of the dry run of 'rebalance', so that no script takes it for done. */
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
