/** Benchmarks of replicated state machines. Start reading at {@link io.belay.bench.engine.EngineCommand}. */
package io.belay.bench.engine;
