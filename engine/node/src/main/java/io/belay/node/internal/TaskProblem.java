package io.belay.node.internal;

import io.belay.support.text.JsonLine;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The reason why a background task of a node makes no progress.
 *
 * @param task      the name of the task: lower-case words, joined by hyphens.
 * @param isBlocked true if the node is unhealthy because of it; false for a wait that normally ends without an operator.
 * @param reason    the cause and the remedy, on one line.
 */
public record TaskProblem(String task, boolean isBlocked, String reason)
{
    private static final int REASON_LENGTH_MAX = 1_000;
    private static final String BLOCKED = "BLOCKED";
    private static final String WAITING = "WAITING";
    private static final Pattern LINE = Pattern.compile("([a-z-]+) ([A-Z]+) (.*)");

    public TaskProblem
    {
        reason = reason.substring(0, Math.min(reason.length(), REASON_LENGTH_MAX)).replaceAll("[\\p{Cc}\\p{Zl}\\p{Zp}]", " ");
    }

    /** Formats problems for {@link #parse}, one per line. */
    public static String format(final List<TaskProblem> problems)
    {
        return problems.stream().map((each) -> each.task + ' ' + each.state() + ' ' + each.reason + '\n')
            .collect(Collectors.joining());
    }

    /**
     * Parses a list of problems, and skips malformed lines.
     *
     * @param blockedCount the node's counter of blocked tasks. If it is positive, so is the number of them in the result.
     */
    public static List<TaskProblem> parse(final String text, final long blockedCount)
    {
        final List<TaskProblem> problems = new ArrayList<>();
        text.lines().map(LINE::matcher).filter(Matcher::matches)
            .forEach((line) -> problems.add(new TaskProblem(line.group(1), !WAITING.equals(line.group(2)), line.group(3))));
        if (blockedCount > 0 && problems.stream().noneMatch(TaskProblem::isBlocked))
        {
            problems.add(new TaskProblem("unknown", true, "the list of tasks cannot be read; see the node's log"));
        }

        return problems;
    }

    /** Writes the JSON list {@code tasks}, unless it would be empty. */
    public static void writeAll(final List<TaskProblem> problems, final JsonLine line)
    {
        if (!problems.isEmpty())
        {
            line.objects("tasks", problems, (problem) ->
            {
                line.text("task", problem.task);
                line.text("state", problem.state());
                line.text("reason", problem.reason);
            });
        }
    }

    private String state()
    {
        return isBlocked ? BLOCKED : WAITING;
    }

    /** Returns the line for status output and logs. */
    public String message()
    {
        return "task " + task + " " + state() + ": " + reason;
    }
}
