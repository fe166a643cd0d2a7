package io.belay.bench.report;

import java.util.List;
import java.util.Locale;

/** Draws results as horizontal bars in SVG. The scale is linear and starts at zero, and Belay's bars have their own colour. */
final class BarChart
{
    private static final int WIDTH = 720;
    private static final int LABEL_WIDTH = 230;
    private static final int BAR_WIDTH_MAX = 380;
    private static final int TITLE_HEIGHT = 48;
    private static final int ROW_HEIGHT = 32;

    private BarChart()
    {
    }

    static String svg(final String title, final List<PublishedFigure> bars)
    {
        final double largest = bars.stream().mapToDouble(PublishedFigure::value).max().orElseThrow();
        final int height = TITLE_HEIGHT + ROW_HEIGHT * bars.size() + 8;
        // The white background keeps the text legible on dark pages.
        final StringBuilder svg = new StringBuilder(String.format(Locale.ROOT, """
            <svg xmlns="http://www.w3.org/2000/svg" width="%1$d" height="%2$d" viewBox="0 0 %1$d %2$d" role="img"
                font-family="Helvetica, Arial, sans-serif" font-size="14" fill="#1f2328">
            <title>%3$s</title>
            <rect width="%1$d" height="%2$d" rx="6" fill="#ffffff"/>
            <text x="16" y="28" font-size="15" font-weight="bold">%3$s</text>
            """, WIDTH, height, escape(title)));
        int top = TITLE_HEIGHT;
        for (final PublishedFigure bar : bars)
        {
            final long length = Math.round(BAR_WIDTH_MAX * bar.value() / largest);
            svg.append(String.format(Locale.ROOT, """
                <text x="%1$d" y="%2$d" text-anchor="end">%3$s</text>
                <rect x="%4$d" y="%5$d" width="%6$d" height="22" fill="%7$s"/>
                <text x="%8$d" y="%2$d">%9$s</text>
                """, LABEL_WIDTH - 10, top + 16, escape(bar.label()), LABEL_WIDTH, top, length,
                bar.label().startsWith("Belay") ? "#0969da" : "#8c959f", LABEL_WIDTH + length + 8, escape(bar.valueText())));
            top += ROW_HEIGHT;
        }

        return svg.append("</svg>\n").toString();
    }

    private static String escape(final String text)
    {
        return text.replace("&", "&amp;").replace("<", "&lt;");
    }
}
