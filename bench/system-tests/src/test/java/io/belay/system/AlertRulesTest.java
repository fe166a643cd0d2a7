package io.belay.system;

import static io.belay.system.Programs.MONITORING;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.belay.fixture.Child;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The shipped alert rules, and the completeness of their cases in {@code alerts-test.yml}. */
@Tag("slow")
class AlertRulesTest
{
    private static final Path CASES = Path.of("src/test/resources/alerts-test.yml");
    private static final Path MANUAL = Path.of("../../engine/docs");
    private static final String RUNBOOK = "\n +runbook: \"/usr/share/doc/belay/manual/(runbooks/[^\"]+)\"";
    private static final Pattern HEADING = Pattern.compile("(?m)^(#+) (.+)$");
    private static final String METRIC = "\\b(belay_\\w+|up(?=[{ \\[]))";
    /** The cases need about 25 s of CPU time, and share the cores with the other system tests. */
    private static final long PROMTOOL_TIMEOUT_MS = 600_000;

    private static List<String> matches(final String text, final String pattern)
    {
        return Pattern.compile(pattern).matcher(text).results().map((match) -> match.group(1)).toList();
    }

    private static String rules() throws IOException
    {
        return Files.readString(MONITORING.resolve("belay-alerts.yml"));
    }

    /** A case in which an alert must not fire counts only if it supplies one of the alert's metrics. */
    private static List<String> missingCases(final String rules, final String tests)
    {
        final List<String> missing = new ArrayList<>();
        final List<String> cases = List.of(tests.split("\n  - ", -1));
        for (final String rule : matches(rules, "(?s)- alert: (.*?)\n +for: "))
        {
            final String name = rule.lines().findFirst().orElseThrow();
            final String check = Pattern.quote("count(ALERTS{alertname=\"" + name + "\",alertstate=\"firing\"})") +
                "\n +eval_time: \\w+";
            if (matches(tests, "(" + check + ")\n +exp_samples: \\[\\{ value: [1-9]").isEmpty())
            {
                missing.add(name + " fires");
            }

            if (cases.stream().noneMatch((each) -> !matches(each, "(" + check + ")\\b(?!\n +exp_samples)").isEmpty() &&
                !Collections.disjoint(matches(each, METRIC), matches(rule, METRIC))))
            {
                missing.add(name + " does not fire");
            }
        }

        return missing;
    }

    /** Returns the alerts whose runbook page or section does not exist, or does not name the alert. */
    private static List<String> alertsWithoutRunbook(final String rules) throws IOException
    {
        final List<String> missing = new ArrayList<>();
        for (final String rule : matches(rules, "(?s)- alert: (.*?)(?=- alert: |\\z)"))
        {
            final String name = rule.lines().findFirst().orElseThrow();
            final List<String> links = matches(rule, RUNBOOK);
            if (1 != links.size() || !textAt(links.get(0)).contains("`" + name + "`"))
            {
                missing.add(name);
            }
        }

        return missing;
    }

    /** Returns the page or section of the manual that a link points to, without code blocks; empty if it does not exist. */
    private static String textAt(final String link) throws IOException
    {
        final String[] parts = link.split("#", 2);
        final Path file = MANUAL.resolve(parts[0]);
        final String page = Files.isRegularFile(file) ? Files.readString(file).replaceAll("(?s)```.*?```", "") : "";

        return 1 == parts.length ? page : section(page, parts[1]);
    }

    /** Returns the text from the heading with the given anchor to the next heading of the same or a higher level. */
    private static String section(final String page, final String anchor)
    {
        MatchResult start = null;
        for (final MatchResult heading : HEADING.matcher(page).results().toList())
        {
            if (null != start && heading.group(1).length() <= start.group(1).length())
            {
                return page.substring(start.end(), heading.start());
            }

            if (anchor.equals(heading.group(2).toLowerCase(Locale.ROOT).replaceAll("[^\\w -]", "").replace(' ', '-')))
            {
                start = heading;
            }
        }

        return null == start ? "" : page.substring(start.end());
    }

    private static void promtool(final String... args)
    {
        try (Child child = Child.start(
            new ProcessBuilder(Stream.concat(Stream.of("promtool"), Stream.of(args)).toList()).redirectErrorStream(true)))
        {
            assertEquals(0, child.awaitExit(PROMTOOL_TIMEOUT_MS), child::output);
        }
    }

    @Test
    void shouldNoticeARuleThatLacksACase() throws IOException
    {
        final String cases = Files.readString(CASES);

        assertEquals(List.of("BelayNew fires", "BelayNew does not fire"),
            missingCases(rules().replace("alert: BelayFailover", "alert: BelayNew"), cases));
        assertEquals(List.of("BelayStandbyLags does not fire"),
            missingCases(rules(), cases.replace("belay_market_standby_lag_seconds", "belay_other")));
    }

    @Test
    void shouldHaveForEachRuleACaseThatFiresAndOneThatDoesNot() throws IOException
    {
        assertEquals(matches(rules(), "- (alert): ").size(), matches(rules(), "\n +(for): ").size(), "each rule needs 'for'");
        assertEquals(List.of(), missingCases(rules(), Files.readString(CASES)));
    }

    @Test
    void shouldLinkEachRuleToARunbookThatNamesIt() throws IOException
    {
        assertEquals(List.of(), alertsWithoutRunbook(rules()));
    }

    @Test
    void shouldNoticeAWrongRunbookLink() throws IOException
    {
        assertEquals(List.of("BelayNodeStalled"), alertsWithoutRunbook(rules().replace("disk-stalled.md", "none.md")));
        assertEquals(List.of("BelayFailover"), alertsWithoutRunbook(rules().replace("#after-a-failover", "#none")));
        assertEquals(List.of("BelayFailover"), alertsWithoutRunbook(rules().replace("#after-a-failover", "#symptoms")));
    }

    @Test
    void shouldListEachRuleInTheManualWithItsRunbook() throws IOException
    {
        final String page = Files.readString(MANUAL.resolve("reference/alerts.md"));

        assertEquals(matches(rules(), "alert: (\\w+)"), matches(page, "\n\\| `(Belay\\w+)` \\|"));
        assertEquals(matches(rules(), RUNBOOK), matches(page, "\n\\| `Belay\\w+` \\|.*\\(\\.\\./(runbooks/[^)]+)\\) \\|"));
    }

    @Test
    void shouldScrapeThePodsUnderTheJobNameThatTheRulesExpect() throws IOException
    {
        final String monitor = Files.readString(MONITORING.resolve("belay-podmonitor.yaml"));
        final String pods = Files.readString(MONITORING.resolve("../kubernetes/node.yaml"));

        assertEquals(matches(rules(), "absent\\(up\\{job=\"(\\w+)"), matches(monitor, "targetLabel: job, replacement: (\\w+)"));
        assertTrue(pods.contains("{name: " + matches(monitor, "- port: (\\w+)").get(0) + ", containerPort: 9464}"));
        assertTrue(pods.contains(" labels: {" + matches(monitor, "matchLabels: \\{(.*)}").get(0) + ','));
    }

    @Test
    void shouldPassAllCasesInPromtool()
    {
        Programs.assumeInstalled("promtool");
        promtool("check", "config", MONITORING.resolve("prometheus.yml").toString());
        promtool("test", "rules", CASES.toString());
    }
}
