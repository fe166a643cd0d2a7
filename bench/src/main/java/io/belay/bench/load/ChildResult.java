package io.belay.bench.load;

import java.util.List;
import java.util.Map;

import io.belay.bench.result.BenchFile;

/**
 * The final result of a child process that generated load for one system.
 *
 * @param settings the settings with which the system ran, for the report.
 * @param figures  metrics other than request latencies.
 */
public record ChildResult(Map<String, String> settings, List<BenchFile.Figure> figures)
{
}
