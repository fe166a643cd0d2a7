package io.belay.cli.watch;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.belay.node.MarketBackup;
import io.belay.support.text.TerminalText;

/**
 * A group of markets whose backups are unhealthy for the same reason.
 *
 * @param state   the state of the backups.
 * @param reason  the reported reason.
 * @param markets the names of the markets with this state and reason; never empty.
 */
public record BackupProblem(MarketBackup.State state, String reason, List<String> markets)
{
    /** The maximum number of problems to list. Each of thousands of markets could have a different reason. */
    static final int LISTED_MAX = 10;

    private static final int NAMES_MAX = 2;

    /** Groups the unhealthy backups by state and reason, worst state first. */
    static List<BackupProblem> in(final Map<String, MarketBackup> backups)
    {
        final Map<String, BackupProblem> problems = new LinkedHashMap<>();
        backups.forEach((name, backup) ->
        {
            if (!backup.isOk())
            {
                problems.computeIfAbsent(backup.state() + " " + backup.reason(),
                    (key) -> new BackupProblem(backup.state(), backup.reason(), new ArrayList<>())).markets.add(name);
            }
        });

        return problems.values().stream().sorted(Comparator.comparing(BackupProblem::state).reversed()).toList();
    }

    /** Returns one line for each of the worst problems, escaped for printing on a terminal. */
    public static List<String> messages(final Map<String, MarketBackup> backups)
    {
        final List<BackupProblem> problems = in(backups);
        final int others = problems.stream().skip(LISTED_MAX).mapToInt((problem) -> problem.markets.size()).sum();

        return Stream.concat(problems.stream().limit(LISTED_MAX).map(BackupProblem::message), 0 == others ? Stream.empty() :
            Stream.of("other markets whose backup is not OK: " + others + "; --format json lists every reason")).toList();
    }

    private String message()
    {
        final String names = markets.size() > NAMES_MAX ? markets.size() + " markets" : String.join(", ", markets);

        return TerminalText.of(names + ": backup " + state + ": " + reason).replace('\n', ' ').replace('\t', ' ');
    }
}
