package io.belay.bench.load;

import java.util.List;
import java.util.Map;

import io.belay.bench.result.BenchFile;

/**
 * What a process that loaded one system knows at its end.
 *
 * @param settings of the system, as it was run, for people who want to know.
 * @param figures  that are not times of requests.
 */
public record ChildResult(Map<String, String> settings, List<BenchFile.Figure> figures)
{
}
