/**
 * The sample trading process used by the demo and the crash harness. It records its appends and their outcomes in a
 * {@link io.belay.bench.audit.History}.
 */
package io.belay.bench.trade;
