/**
 * The {@code belay demo} command. It starts real processes, sends order events through them, and checks both journals against the
 * acknowledgements. Begin with {@link io.belay.bench.demo.DemoCommand}.
 */
package io.belay.bench.demo;
