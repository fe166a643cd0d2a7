/**
 * A sample matching engine as a replicated state machine, which {@code belay demo --engine} runs. Start reading at
 * {@link io.belay.bench.matching.MatchingEngine}. The code is written to be read, and allocates for every request.
 */
package io.belay.bench.matching;
