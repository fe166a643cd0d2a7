/**
 * Compares the outcomes that trading processes received with the contents of a journal. The demo and the crash harness use this
 * audit to detect lost, duplicated, reordered and altered frames. Begin with {@link io.belay.bench.audit.JournalAudit}.
 */
package io.belay.bench.audit;
