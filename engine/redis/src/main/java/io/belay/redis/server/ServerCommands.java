package io.belay.redis.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.belay.redis.command.Arguments;
import io.belay.redis.command.GatewayRuntime;
import io.belay.redis.command.RedisStatistic;
import io.belay.redis.command.Syntax;
import io.belay.redis.keys.Glob;
import io.belay.redis.resp.Reply;
import io.belay.redis.store.StoreMonitor;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The commands that describe the gateway. */
final class ServerCommands
{
    /** The release of Redis whose commands the gateway follows. Clients choose their features by this number. */
    static final String REDIS_VERSION = "7.2.0";

    private static final Set<String> ALL_SECTIONS = Set.of("all", "default", "everything");

    private ServerCommands()
    {
    }

    static List<Command> all()
    {
        return List.of(
            new Command.Local(Syntax.of("info", -1), Command.InTransaction.QUEUED, ServerCommands::info),
            new Command.Local(Syntax.of("command", -1), Command.InTransaction.QUEUED, ServerCommands::command),
            new Command.Local(Syntax.of("config", -2), Command.InTransaction.QUEUED, ServerCommands::config),
            new Command.Local(Syntax.of("time", 1), Command.InTransaction.QUEUED, (session, arguments) -> time()),
            new Command.Local(new Syntax("function", -2, true, 0, 0), Command.InTransaction.QUEUED, ServerCommands::function));
    }

    private static Reply time()
    {
        final Instant now = Instant.now();
        return Reply.array(Reply.bulk(Long.toString(now.getEpochSecond())), Reply.bulk(Long.toString(now.getNano() / 1_000)));
    }

    /** Test suites delete all functions together with all keys. There are never any. */
    private static Reply function(final Session session, final Arguments arguments)
    {
        if (!"flush".equals(arguments.word(1)))
        {
            throw arguments.unknownSubcommand("no functions");
        }

        return Reply.OK;
    }

    private static Reply info(final Session session, final Arguments arguments)
    {
        final Set<String> wanted = IntStream.range(1, arguments.count()).mapToObj(arguments::word).collect(Collectors.toSet());
        final boolean wantsAll = wanted.isEmpty() || !Collections.disjoint(wanted, ALL_SECTIONS);
        return Reply.verbatim(sections(session.server).entrySet().stream()
            .filter((section) -> wantsAll || wanted.contains(section.getKey().toLowerCase(Locale.ROOT)))
            .map((section) -> "# " + section.getKey() + "\r\n" + String.join("\r\n", section.getValue()) + "\r\n")
            .collect(Collectors.joining("\r\n")));
    }

    private static Map<String, List<String>> sections(final Server server)
    {
        final GatewayRuntime runtime = server.runtime;
        final Map<String, List<String>> sections = new LinkedHashMap<>();
        sections.put("Server", List.of(
            "redis_version:" + REDIS_VERSION, "server_name:belay", "belay_version:" + server.settings.version(),
            "redis_mode:standalone", "arch_bits:64", "process_id:" + ProcessHandle.current().pid(),
            "tcp_port:" + server.address().getPort(),
            "uptime_in_seconds:" + TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - server.startNs)));
        sections.put("Clients", List.of(
            "connected_clients:" + runtime.get(RedisStatistic.CONNECTIONS),
            "maxclients:" + runtime.get(RedisStatistic.CONNECTIONS_MAX),
            "blocked_clients:" + runtime.get(RedisStatistic.BLOCKED_CONNECTIONS)));
        final StoreMonitor.Size size = null == server.store ? null : server.store.monitor().size();
        sections.put("Memory", List.of(
            "used_memory:" + (runtime.get(RedisStatistic.MEMORY_BYTES) + (null == size ? 0 : size.usedBytes())),
            "mem_clients_normal:" + runtime.get(RedisStatistic.MEMORY_BYTES), "maxmemory_policy:noeviction"));
        sections.put("Persistence", List.of("loading:0"));
        sections.put("Stats", List.of(
            "total_connections_received:" + runtime.get(RedisStatistic.ACCEPTED_CONNECTIONS),
            "total_commands_processed:" + runtime.get(RedisStatistic.COMMANDS),
            "total_net_input_bytes:" + runtime.get(RedisStatistic.RECEIVED_BYTES),
            "total_net_output_bytes:" + runtime.get(RedisStatistic.SENT_BYTES),
            "rejected_connections:" + runtime.get(RedisStatistic.REJECTED_CONNECTIONS),
            "evicted_clients:" + runtime.get(RedisStatistic.EVICTED_CONNECTIONS),
            "total_error_replies:" + runtime.get(RedisStatistic.ERROR_REPLIES)));
        sections.put("Replication", List.of("role:master"));
        sections.put("Cluster", List.of("cluster_enabled:0"));
        if (null != size)
        {
            // The store does not count the keys with a TTL, but monitoring tools ignore a line without those fields.
            sections.put("Keyspace", List.of("db0:keys=" + size.keys() + ",expires=0,avg_ttl=0"));
        }

        sections.put("Belay", Arrays.stream(RedisStatistic.values())
            .map((statistic) -> "belay_" + statistic.name().toLowerCase(Locale.ROOT) + ':' + runtime.get(statistic)).toList());
        return sections;
    }

    private static Reply config(final Session session, final Arguments arguments)
    {
        if (!"get".equals(arguments.word(1)))
        {
            throw arguments.unknownSubcommand("CONFIG GET");
        }

        arguments.requireSubcommandCount(3, Integer.MAX_VALUE);
        final Map<String, String> unmatched = new TreeMap<>(Map.of(
            "appendonly", "yes", "appendfsync", "always", "save", "", "databases", "1", "maxmemory-policy", "noeviction",
            "timeout", "0", "maxclients", Long.toString(session.server.runtime.get(RedisStatistic.CONNECTIONS_MAX))));
        final List<Reply> found = new ArrayList<>();
        for (int i = 2; i < arguments.count(); i++)
        {
            final Glob pattern = new Glob(arguments.word(i).getBytes(ISO_8859_1));
            for (final String name : List.copyOf(unmatched.keySet()))
            {
                if (pattern.matches(name.getBytes(ISO_8859_1)))
                {
                    found.addAll(List.of(Reply.bulk(name), Reply.bulk(unmatched.remove(name))));
                }
            }
        }

        return Reply.map(found);
    }

    /** {@code COMMAND DOCS} is refused, because {@code redis-cli} then shows its own help. */
    private static Reply command(final Session session, final Arguments arguments)
    {
        final CommandTable table = session.server.commands;
        final String subcommand = 1 == arguments.count() ? "info" : arguments.word(1);
        if (Set.of("count", "list").contains(subcommand))
        {
            arguments.requireSubcommandCount(2, 2);
        }

        return switch (subcommand)
        {
            case "count" -> Reply.integer(table.syntaxes().size());
            case "list" -> Reply.array(table.syntaxes().stream().map((syntax) -> Reply.bulk(syntax.name())).toList());
            case "info" -> Reply.array(arguments.count() <= 2 ? table.syntaxes().stream().map(ServerCommands::describe).toList() :
                describe(table, arguments));
            default -> throw arguments.unknownSubcommand("COMMAND COUNT, INFO and LIST");
        };
    }

    private static List<Reply> describe(final CommandTable table, final Arguments names)
    {
        final Map<String, Reply> described = new HashMap<>();
        return IntStream.range(2, names.count()).mapToObj((i) -> table.get(names.word(i))).map((command) -> null == command ?
            Reply.NULL : described.computeIfAbsent(command.syntax().name(), (name) -> describe(command.syntax()))).toList();
    }

    private static Reply describe(final Syntax syntax)
    {
        final boolean hasKeys = 0 != syntax.lastKey();
        final Reply none = Reply.set(List.of());
        return Reply.array(
            Reply.bulk(syntax.name()), Reply.integer(syntax.arity()),
            syntax.isWrite() || hasKeys ? Reply.set(List.of(Reply.status(syntax.isWrite() ? "write" : "readonly"))) : none,
            Reply.integer(hasKeys ? 1 : 0), Reply.integer(syntax.lastKey()), Reply.integer(syntax.keyStep()),
            none, none, none, none);
    }
}
