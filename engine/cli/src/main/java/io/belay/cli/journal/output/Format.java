package io.belay.cli.journal.output;

import io.belay.support.text.JsonLine;
import io.belay.support.text.Line;

/**
 * How results are written to standard output.
 */
public enum Format
{
    /** A line for people. */
    TEXT,
    /** One JSON object per line. */
    JSON;

    public Line newLine()
    {
        return TEXT == this ? new TextLine() : new JsonLine();
    }
}
