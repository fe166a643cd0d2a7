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
 * One reason why backups are not healthy.
 *
 * @param state   of those backups.
 * @param reason  as reported.
 * @param markets that have this state and reason; at least one.
 */
public record BackupProblem(MarketBackup.State state, String reason, List<String> markets)
{
    /** So many are listed, since each of thousands of markets may have its own reason. */
    static final int LISTED_MAX = 10;

    private static final int NAMES_MAX = 2;

    /** Returns the worst first. */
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

    /** Returns a line for each of the worst problems, safe to print on a terminal. */
    public static List<String> sentences(final Map<String, MarketBackup> backups)
    {
        final List<BackupProblem> problems = in(backups);
        final int others = problems.stream().skip(LISTED_MAX).mapToInt((problem) -> problem.markets.size()).sum();

        return Stream.concat(problems.stream().limit(LISTED_MAX).map(BackupProblem::sentence), 0 == others ? Stream.empty() :
            Stream.of("other markets whose backup is not OK: " + others + "; --format json has every reason")).toList();
    }

    private String sentence()
    {
        final String names = markets.size() > NAMES_MAX ? markets.size() + " markets" : String.join(", ", markets);

        return TerminalText.of(names + ": backup " + state + ": " + reason).replace('\n', ' ').replace('\t', ' ');
    }
}
