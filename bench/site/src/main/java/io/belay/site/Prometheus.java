package io.belay.site;

import io.belay.bench.process.RunProcesses;
import io.belay.bench.result.BenchJson;

import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.net.URLConnection;
import java.net.URLEncoder;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import static java.nio.charset.StandardCharsets.UTF_8;

/** A Prometheus server with Belay's alert rules, in which a minute is a second. */
final class Prometheus
{
    private static final String ADDRESS = "127.0.0.1:9090";
    private static final int TIMEOUT_MS = 10_000;
    private static final int INTERVAL_S = 2;
    private static final Pattern DURATION = Pattern.compile("(for: |offset |\\[|(?<=\\d[smhd]):)(\\d+)([smhd])\\b");
    private static final Map<String, Integer> SECONDS = Map.of("s", 1, "m", 60, "h", 3600, "d", 86_400);

    private Prometheus()
    {
    }

    static void start(final Site site) throws IOException
    {
        final Shell office = site.office();
        office.writeConfigFile("alerts.yml", shorten(office.installation().alertRules()));
        office.writeConfigFile("prometheus.yml", BenchJson.line(Map.of(
            "global", Map.of("scrape_interval", INTERVAL_S + "s", "evaluation_interval", INTERVAL_S + "s"),
            "rule_files", List.of("alerts.yml"),
            "scrape_configs", List.of(Map.of("job_name", "belay",
                "static_configs", List.of(Map.of("targets", Site.addresses(site.machines(), SiteSetup.METRICS_PORT))))))));
        office.start("prometheus", List.of("prometheus", "--config.file=" + office.configFile("prometheus.yml"),
            "--storage.tsdb.path=" + office.home().resolve("prometheus"), "--web.listen-address=" + ADDRESS, "--log.level=warn"),
            RunProcesses.IGNORE);
    }

    /** Divides the durations in rules by 60. A range still has three samples, and an alert with a delay still needs three. */
    static String shorten(final String rules)
    {
        return DURATION.matcher(rules).replaceAll((match) ->
        {
            final int seconds = Integer.parseInt(match.group(2)) * SECONDS.get(match.group(3));
            final int intervalsMin = switch (match.group(1))
            {
                case "[" -> 3;
                case ":" -> 1;
                default -> 2;
            };

            return match.group(1) + (0 == seconds ? 0 : Math.max(intervalsMin * INTERVAL_S, seconds / 60)) + "s";
        });
    }

    /** Returns the names of the firing alerts. The caller must be in the office's network. */
    static Set<String> firingAlerts() throws IOException
    {
        final Set<String> names = new TreeSet<>();
        for (final Group group : get("rules").groups())
        {
            for (final Rule rule : group.rules())
            {
                if (!"ok".equals(rule.health()))
                {
                    throw new IOException("the rule " + rule.name() + " has not been evaluated: " + rule.lastError());
                }

                if ("firing".equals(rule.state()))
                {
                    names.add(rule.name());
                }
            }
        }

        return names;
    }

    /** Returns the current values of an expression, by their labels. The caller must be in the office's network. */
    static Map<Map<String, String>, Double> query(final String expression) throws IOException
    {
        return get("query?query=" + URLEncoder.encode(expression, UTF_8)).result().stream()
            .collect(Collectors.toMap(Series::metric, (series) -> Double.valueOf(series.value().get(1).toString())));
    }

    private static Data get(final String request) throws IOException
    {
        final URLConnection connection =
            URI.create("http://" + ADDRESS + "/api/v1/" + request).toURL().openConnection(Proxy.NO_PROXY);
        connection.setConnectTimeout(TIMEOUT_MS);
        connection.setReadTimeout(TIMEOUT_MS);
        try (InputStream in = connection.getInputStream())
        {
            return BenchJson.ofLine(new String(in.readAllBytes(), UTF_8), Response.class).data();
        }
    }

    private record Response(Data data)
    {
    }

    private record Data(List<Group> groups, List<Series> result)
    {
    }

    /** The list has a time and a value. */
    private record Series(Map<String, String> metric, List<Object> value)
    {
    }

    private record Group(List<Rule> rules)
    {
    }

    private record Rule(String name, String state, String health, String lastError)
    {
    }
}
