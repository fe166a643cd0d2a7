package io.belay.bench.demo;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;

import io.belay.bench.latency.Stage;
import io.belay.bench.latency.StageTimes;
import io.belay.bench.result.BenchJson;
import io.belay.driver.DriverProfile;

/**
 * Builds the main demo's {@code summary.json}.
 */
final class Summary
{
    private Summary()
    {
    }

    static Map<String, Object> of(
        final DemoConfig config,
        final DemoChecks checks,
        final FaultReport faultReport,
        final StageTimes latencies,
        final long elapsedMs)
    {
        final TraderResult trader = checks.trader();
        final HexFormat hex = HexFormat.of();
        final Map<String, Object> summary = BenchJson.object(
            "schema", "belay-demo/1",
            "passed", checks.isPassed(),
            "acked", trader.acked(),
            "ownerEntries", checks.owner().entries(),
            "standbyEntries", checks.standby().entries(),
            "lost", checks.lost(),
            "duplicated", checks.duplicated(),
            "gaps", checks.gaps(),
            "unacknowledged", checks.unacknowledged(),
            "unknown", trader.unknown(),
            "refusedAttempts", trader.refused(),
            "outcomesOutOfOrder", trader.disordered(),
            "payloadsEqual", checks.arePayloadsEqual(),
            "stateHashEqual", checks.isStateHashEqual(),
            "stateHash", BenchJson.object(
                "trader", hex.toHexDigits(trader.stateHash()),
                "owner", hex.toHexDigits(checks.owner().stateHash()),
                "standby", hex.toHexDigits(checks.standby().stateHash())),
            "restingOrders", trader.resting(),
            "readers", config.readers(),
            "readersWhole", checks.areReadersWhole(),
            "sealed", config.sealed());
        if (Fault.NONE != faultReport.fault())
        {
            summary.put("accident", faultReport.json(checks));
        }

        final Map<String, Object> stages = new LinkedHashMap<>();
        for (final Stage stage : Stage.values())
        {
            stages.put(stage.key(), LatencyTable.json(latencies, stage));
        }

        summary.put("latencyNs", stages.remove(Stage.TOTAL.key()));
        summary.put("stagesNs", stages);
        summary.put("run", run(config, trader, elapsedMs));
        summary.put("environment", environment(config.out()));

        return summary;
    }

    private static Map<String, Object> run(final DemoConfig config, final TraderResult trader, final long elapsedMs)
    {
        final Map<String, Object> run = BenchJson.object(
            "count", config.count(),
            "warmup", config.warmup(),
            "markets", config.markets().size(),
            "orders", null == config.orders() ? "generated" : config.orders().toString(),
            "pace", config.paceText(),
            "targetRate", Math.round(config.targetRate()),
            "achievedRate", Math.round(trader.sentRate()),
            "rateReached", !config.isRateMissed(trader.sentRate()),
            "flowMs", trader.elapsedNs() / 1_000_000,
            "elapsedMs", elapsedMs);
        run.putAll(null == config.orders() ? BenchJson.object("seed", config.seed()) :
            BenchJson.object("ordersEvents", config.events(), "ordersRepeated", config.rounds()));

        return run;
    }

    private static Map<String, Object> environment(final Path out)
    {
        return BenchJson.object(
            "java", System.getProperty("java.version"),
            "vm", System.getProperty("java.vm.name"),
            "os", System.getProperty("os.name") + " " + System.getProperty("os.version"),
            "arch", System.getProperty("os.arch"),
            "cpus", Runtime.getRuntime().availableProcessors(),
            "heapBytesMax", Runtime.getRuntime().maxMemory(),
            "driverProfile", DriverProfile.ofMachine().profileName(),
            "journalFileSystem", fileSystem(out));
    }

    private static String fileSystem(final Path path)
    {
        try
        {
            return Files.getFileStore(path).type();
        }
        catch (final IOException ex)
        {
            return "unknown"; // For example, in a chroot whose mount table does not list the path.
        }
    }
}
