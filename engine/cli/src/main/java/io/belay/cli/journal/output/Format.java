package io.belay.cli.journal.output;

import io.belay.support.text.JsonLine;
import io.belay.support.text.Line;

/**
 * The format of results on standard output.
 */
public enum Format
{
    /** Human-readable lines. */
    TEXT,
    /** One JSON object per line. */
    JSON;

    public Line newLine()
    {
        return TEXT == this ? new TextLine() : new JsonLine();
    }
}
