package io.belay.bench.report;

import java.util.ArrayList;
import java.util.List;

/**
 * The tables and charts that {@code scripts/figures.txt} describes. That file also documents its syntax.
 *
 * @param blocks the tables and charts, in the order of the file.
 */
record FigurePlan(List<Block> blocks)
{
    enum Kind
    {
        RUN, TABLE, CHART
    }

    /**
     * One table or chart.
     *
     * @param kind what it is.
     * @param name its name in the manual, and that of its run.
     * @param text the arguments of the run, or the title of the chart.
     * @param rows its rows or bars.
     */
    record Block(Kind kind, String name, String text, List<Row> rows)
    {
    }

    /**
     * One row or bar.
     *
     * @param label  its text in the manual.
     * @param run    the run that measures it.
     * @param source its name in that run's results.
     * @param isPeer whether it is a ratio to another product.
     */
    record Row(String label, String run, String source, boolean isPeer)
    {
    }

    /** Parses the lines of a plan. An {@link IllegalArgumentException} names the first invalid line. */
    static FigurePlan parse(final List<String> lines)
    {
        final List<Block> blocks = new ArrayList<>();
        for (int i = 0; i < lines.size(); i++)
        {
            final String line = lines.get(i).strip();
            final String[] words = line.split(" ", 3);
            final String[] cells = line.split(" \\| ", -1);
            if (line.isEmpty() || line.startsWith("#"))
            {
                continue;
            }

            if (line.matches("(run|chart) [a-z-]+ [^|]+|table [a-z-]+"))
            {
                final Kind kind = "run".equals(words[0]) ? Kind.RUN : "chart".equals(words[0]) ? Kind.CHART : Kind.TABLE;
                blocks.add(new Block(kind, words[1], Kind.TABLE == kind ? "" : words[2], new ArrayList<>()));
            }
            else if (!blocks.isEmpty() && (2 == cells.length || (3 == cells.length && "peer".equals(cells[2]))))
            {
                final Block block = blocks.get(blocks.size() - 1);
                final String[] source = cells[1].matches("[a-z-]+: .*") ? cells[1].split(": ", 2) :
                    new String[] {block.name(), cells[1]};
                block.rows().add(new Row(cells[0], source[0], source[1], 3 == cells.length));
            }
            else
            {
                throw new IllegalArgumentException("line " + (i + 1) + " is not a valid run, table, chart or row");
            }
        }

        return new FigurePlan(blocks);
    }

    List<Block> of(final Kind kind)
    {
        return blocks.stream().filter((block) -> kind == block.kind()).toList();
    }
}
