package io.belay.bench.build;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Extracts the examples from a Markdown page.
 * <p>
 * A {@code console} block contains commands, each after a {@code $} prompt and followed by its output. A block of another
 * language is a file if the text before it ends with "Save this as `NAME`:" or "Save it as `NAME`:".
 */
final class ManualPage
{
    private static final Pattern BLOCK = Pattern.compile("^ *```(\\w*)\n(.*?)^ *```$", Pattern.DOTALL | Pattern.MULTILINE);
    private static final Pattern FILE_NAME = Pattern.compile("[Ss]ave\\s+(?:this|it)\\s+as\\s+`([\\w.]+)`:\\s*\\z");
    private static final Pattern UNFENCED_CODE = Pattern.compile("^( {4}|\t|\\$ |.*```|.*~~~).*", Pattern.MULTILINE);
    private static final String PROMPT = "$ ";

    /** One part of an example. */
    sealed interface Step permits SavedFile, Command, Unrunnable
    {
    }

    /** A file that the reader is told to save. */
    record SavedFile(String name, String content) implements Step
    {
    }

    /** A command line, and the output that the page shows for it. */
    record Command(String line, String output) implements Step
    {
    }

    /** Code that is neither a command nor a file. */
    record Unrunnable(String text) implements Step
    {
    }

    private ManualPage()
    {
    }

    /** Returns the steps of the page at a path relative to the repository's root. */
    static List<Step> read(final String path) throws IOException
    {
        return parse(Files.readString(Repository.root().resolve(path)));
    }

    /** Returns the steps of a page, in order. Diagrams are omitted. */
    static List<Step> parse(final String markdown)
    {
        final List<Step> steps = new ArrayList<>();
        int proseStart = 0;
        for (final Matcher block = BLOCK.matcher(markdown); block.find(); proseStart = block.end())
        {
            final String prose = markdown.substring(proseStart, block.start());
            addUnfencedCode(prose, steps);

            final String language = block.group(1);
            final String content = block.group(2);
            final Matcher fileName = FILE_NAME.matcher(prose);
            if ("console".equals(language) && content.startsWith(PROMPT))
            {
                addCommands(content, steps);
            }
            else if (fileName.find())
            {
                steps.add(new SavedFile(fileName.group(1), content));
            }
            else if (!"text".equals(language) || !content.contains("┌"))
            {
                steps.add(new Unrunnable(content));
            }
        }

        addUnfencedCode(markdown.substring(proseStart), steps);

        return steps;
    }

    private static void addCommands(final String console, final List<Step> steps)
    {
        for (final String command : console.substring(PROMPT.length()).split("(?m)^\\$ ", -1))
        {
            final int lineEnd = command.indexOf('\n');
            steps.add(new Command(command.substring(0, lineEnd), command.substring(lineEnd + 1)));
        }
    }

    private static void addUnfencedCode(final String prose, final List<Step> steps)
    {
        UNFENCED_CODE.matcher(prose).results().forEach((code) -> steps.add(new Unrunnable(code.group())));
    }
}
